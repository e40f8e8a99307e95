package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.production.Production;
import io.tidemark.pipeline.catalog.production.SystemLife;
import io.tidemark.pipeline.catalog.production.SystemLives;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.event.Plural;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds repositories that lack newer WAL or backups which another repository has. */
public record LagProbe(List<CheckedRepository> repositories) implements Probe {

    @Override
    public void examine(ProbeReport report) {
        List<Look> looks = new ArrayList<>();
        repositories.forEach(repository ->
                Probe.known(repository.inventory()).ifPresent(info -> looks.add(new Look(repository, info))));
        if (looks.size() < 2) {
            report.skip("fewer than two repositories could be read: there is nothing to compare");
            return;
        }

        // Repositories may keep an earlier system for different times.
        Set<SystemIdentifier> earlier = earlierSystems(looks);
        looks.replaceAll(look -> look.without(earlier));
        newestWal(looks).forEach((system, newest) -> looks.forEach(look -> wal(look, system, newest, looks, report)));
        newestBackups(looks)
                .forEach(
                        label -> looks.stream()
                                .filter(look -> look.backups()
                                        .noneMatch(backup -> backup.label().equals(label)))
                                .forEach(
                                        look -> report.warn(
                                                look.repository + " lacks backup " + label
                                                        + ", the newest of its system",
                                                "was it unreachable during the backup? tidemark backup takes the next one into every repository")));
        if (report.isEmpty()) {
            report.ok("all " + looks.size() + " repositories have the same newest WAL and backup");
        }
    }

    private static Set<SystemIdentifier> earlierSystems(List<Look> looks) {
        Set<SystemIdentifier> systems = new HashSet<>();
        looks.forEach(look -> look.info.systems().forEach(system -> systems.add(system.system())));
        Production production = systems.size() < 2 ? Production.NONE : production(looks);
        systems.removeIf(system -> production.current() == null || production.isInDoubt() || production.is(system));
        return systems;
    }

    private static Production production(List<Look> looks) {
        List<SystemLife> lives = new ArrayList<>();
        for (Look look : looks) {
            try (Repository opened = await(look.repository.opening())) {
                lives.addAll(new SystemLives(
                                opened.objects(),
                                look.info.systems().stream()
                                        .map(one -> one.through(opened.objects()))
                                        .toList())
                        .read());
            }
        }
        return Production.of(lives, null);
    }

    private void wal(Look look, SystemIdentifier system, WalSegmentName newest, List<Look> all, ProbeReport report) {
        Inventory here = look.system(system).orElse(null);
        WalSegmentName last = here == null ? null : here.lastSegment();
        long behind = here == null ? -1 : here.segmentsBehind(newest);
        // One segment may be on its way at this moment.
        if (newest.equals(last) || behind == 1) {
            return;
        }
        report.warn(
                look.repository + " has WAL of system " + production(all).describe(system)
                        + (last == null ? " not at all" : " up to " + last)
                        + ", another repository up to " + newest
                        + (behind < 0 ? "" : " (" + Plural.of(behind, "segment") + " behind)"),
                "required repositories catch up with the next segment pushed; an optional one that was unreachable keeps the"
                        + " gap, and a restore uses the other repository");
    }

    private static Map<SystemIdentifier, WalSegmentName> newestWal(List<Look> looks) {
        Map<SystemIdentifier, WalSegmentName> newest = new TreeMap<>();
        for (Look look : looks) {
            for (Inventory system : look.info.systems()) {
                WalSegmentName last = system.lastSegment();
                if (last != null) {
                    newest.merge(system.system(), last, (a, b) -> a.compareTo(b) >= 0 ? a : b);
                }
            }
        }
        return newest;
    }

    /**
     * Returns the newest backup of each system. Labels begin with the time of the backup, so comparing labels is exact enough
     * here.
     */
    private static TreeSet<BackupLabel> newestBackups(List<Look> looks) {
        Map<SystemIdentifier, BackupLabel> newest = new TreeMap<>();
        for (Look look : looks) {
            for (Inventory system : look.info.systems()) {
                Look.complete(system)
                        .forEach(backup ->
                                newest.merge(system.system(), backup.label(), (a, b) -> a.compareTo(b) >= 0 ? a : b));
            }
        }
        return new TreeSet<>(newest.values());
    }

    private record Look(CheckedRepository repository, RootInfo info) {
        Look without(Set<SystemIdentifier> some) {
            return new Look(
                    repository,
                    new RootInfo(
                            info.cluster(),
                            info.repository(),
                            info.generation(),
                            info.systems().stream()
                                    .filter(system -> !some.contains(system.system()))
                                    .toList()));
        }

        Optional<Inventory> system(SystemIdentifier wanted) {
            return info.systems().stream()
                    .filter(system -> system.system().equals(wanted))
                    .findFirst();
        }

        Stream<Backup> backups() {
            return info.systems().stream().flatMap(Look::complete);
        }

        static Stream<Backup> complete(Inventory system) {
            return system.backups().stream().filter(backup -> backup.state() == State.COMPLETE);
        }
    }
}
