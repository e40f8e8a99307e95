package io.tidemark.pipeline.check.store;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds repositories that lack newer WAL or backups which another repository has. */
public final class LagProbe implements Probe.Independent {
    private final List<CheckedRepository> repositories;

    public LagProbe(List<CheckedRepository> repositories) {
        this.repositories = List.copyOf(repositories);
    }

    @Override
    public String name() {
        return "lag";
    }

    @Override
    public Flux<Finding> findings() {
        return Flux.fromIterable(repositories)
                .transform(inTurn(
                        repository -> repository
                                .inventory()
                                .map(info -> new Look(repository, info))
                                .onErrorResume(notThere -> Mono.empty()),
                        1))
                .collectList()
                .flatMapIterable(this::compared);
    }

    private List<Finding> compared(List<Look> looks) {
        if (looks.size() < 2) {
            return List.of(
                    Finding.skipped(name(), "fewer than two repositories could be read: there is nothing to compare"));
        }
        List<Finding> findings = new ArrayList<>();
        newestWal(looks).forEach((system, newest) -> looks.forEach(look -> wal(look, system, newest, findings)));
        newestBackups(looks)
                .forEach(
                        label -> looks.stream()
                                .filter(look -> look.backups()
                                        .noneMatch(backup -> backup.label().equals(label)))
                                .forEach(
                                        look -> findings.add(
                                                Finding.warning(
                                                        name(),
                                                        look.repository + " lacks backup " + label
                                                                + ", the newest of its system",
                                                        "was it away during the backup? tidemark backup takes the next one into every repository"))));
        if (findings.isEmpty()) {
            findings.add(
                    Finding.ok(name(), "all " + looks.size() + " repositories have the same newest WAL and backup"));
        }
        return findings;
    }

    private void wal(Look look, SystemIdentifier system, WalSegmentName newest, List<Finding> findings) {
        Inventory here = look.system(system).orElse(null);
        WalSegmentName last = here == null ? null : here.lastSegment();
        long behind = here == null ? -1 : here.segmentsBehind(newest);
        // One segment may be on its way at this moment.
        if (newest.equals(last) || behind == 1) {
            return;
        }
        findings.add(Finding.warning(
                name(),
                look.repository + " has WAL of system " + system + (last == null ? " not at all" : " up to " + last)
                        + ", another repository up to " + newest
                        + (behind < 0 ? "" : " (" + behind + " segments behind)"),
                "required repositories catch up with the next segment pushed; an optional one that was away keeps the "
                        + "gap, and a restore takes the other repository"));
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
