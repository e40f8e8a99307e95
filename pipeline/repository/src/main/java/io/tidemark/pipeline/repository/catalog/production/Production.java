package io.tidemark.pipeline.repository.catalog.production;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which of a cluster's systems is in use. That is the one with the latest sign of use. It is in doubt if another one was used
 * after it had begun, as after an upgrade that was rolled back. This class does no I/O and reads no clock.
 *
 * @param systems ordered by their last sign of use
 * @param current null if there is no system
 * @param rivals other systems that may be production instead
 */
public record Production(List<SystemLife> systems, @Nullable SystemLife current, List<SystemLife> rivals) {
    public static final Production NONE = new Production(List.of(), null, List.of());

    /** A system is no longer a rival if the other one has gone on alone for so long, with two backups. */
    private static final Duration ALONE = Duration.ofDays(7);

    public Production {
        systems = List.copyOf(systems);
        rivals = List.copyOf(rivals);
    }

    /** @param lives of one or more repositories, in any order */
    public static Production of(Collection<SystemLife> lives, @Nullable LocalSystem local) {
        Map<SystemIdentifier, SystemLife> joined = new TreeMap<>();
        lives.forEach(life -> joined.merge(life.system(), life, SystemLife::and));
        List<SystemLife> all = new ArrayList<>(joined.values());
        all.sort(Comparator.comparing(SystemLife::lastSign));
        SystemLife latest = all.isEmpty() ? null : all.get(all.size() - 1);
        // These have expired, or were admitted and never used.
        all.removeIf(life -> life.stored() == null && !life.equals(latest));
        SystemLife here = local == null ? null : joined.get(local.system());
        if (local != null && (here == null || here.stored() == null)) {
            all.remove(here);
            all.add(SystemLife.unused(local.system(), local.postgres(), here == null ? List.of() : here.confirmed()));
            return new Production(all, all.get(all.size() - 1), List.of());
        }
        if (latest == null) {
            return NONE;
        }
        if (local != null
                && !latest.equals(here)
                && local.lastRun().isAfter(latest.firstSign())
                && !latest.isConfirmedAfter(local.lastRun())) {
            return new Production(all, here, List.of(latest));
        }
        return new Production(
                all,
                latest,
                all.stream()
                        .filter(other -> !other.equals(latest) && !hasReplaced(latest, other))
                        .toList());
    }

    /**
     * Does the same, but ignores a data directory that no repository knows, unless pg_upgrade may have made it. On a new host, a
     * package may have made an empty cluster there, and that must not stop a restore.
     */
    public static Production ignoringStranger(Collection<SystemLife> lives, @Nullable LocalSystem local) {
        Production stored = of(lives, null);
        SystemLife latest = stored.current();
        return local != null
                        && latest != null
                        && (lives.stream().anyMatch(life -> life.system().equals(local.system()))
                                || local.mayBeUpgradeOf(latest))
                ? of(lives, local)
                : stored;
    }

    private static boolean hasReplaced(SystemLife later, SystemLife earlier) {
        Instant ended = earlier.lastSign();
        return ended.isBefore(later.firstSign())
                || later.isConfirmedAfter(ended)
                || later.lastSign().isAfter(ended.plus(ALONE))
                        && later.backedUp().stream().filter(ended::isBefore).count() >= 2;
    }

    public boolean is(SystemIdentifier system) {
        return current != null && current.system().equals(system);
    }

    public boolean isInDoubt() {
        return !rivals.isEmpty();
    }

    /** Returns the inventory of production; empty if the repository has nothing of it. */
    public Optional<Inventory> among(List<Inventory> inventories) {
        return inventories.stream().filter(one -> is(one.system())).findFirst();
    }

    public Optional<SystemLife> life(SystemIdentifier system) {
        return systems.stream().filter(life -> life.system().equals(system)).findFirst();
    }

    /** Returns a system's identifier with its version and dates. */
    public String describe(SystemIdentifier system) {
        return life(system).map(SystemLife::toString).orElse(system + " (nothing stored)");
    }

    /** Returns the systems with backups that had ended before production began, the latest first. */
    public List<SystemLife> predecessors() {
        return systems.stream()
                .filter(life ->
                        current != null && life.backups() > 0 && life.lastSign().isBefore(current.firstSign()))
                .sorted(Comparator.comparing(SystemLife::lastSign).reversed())
                .toList();
    }

    /** Returns the systems that may have been in use at a time. For a time before all of them, that is the first one. */
    public List<SystemLife> at(Instant time) {
        List<SystemLife> begun = systems.stream()
                .filter(life -> life.stored() != null && !life.firstSign().isAfter(time))
                .toList();
        if (begun.isEmpty()) {
            return systems.stream()
                    .filter(life -> life.stored() != null)
                    .min(Comparator.comparing(SystemLife::firstSign))
                    .stream()
                    .toList();
        }
        SystemLife last = begun.get(begun.size() - 1);
        return begun.stream()
                .filter(other -> other.equals(last) || !hasReplacedBy(time, last, other))
                .toList();
    }

    /** After a rollback, the other system may have stayed in use without commits until there is proof of this one. */
    private static boolean hasReplacedBy(Instant time, SystemLife later, SystemLife earlier) {
        Instant ended = earlier.lastSign();
        return ended.isBefore(later.firstSign())
                || hasReplaced(later, earlier)
                        && Stream.concat(later.confirmed().stream(), later.backedUp().stream())
                                .anyMatch(proof -> proof.isAfter(ended) && !proof.isAfter(time));
    }

    /** Returns why the latest state cannot be restored although other systems can. Empty for a cluster with one system. */
    public Optional<String> problem() {
        if (isInDoubt()) {
            return Optional.of("it is not certain which system is production: " + current + " or "
                    + rivals.stream().map(SystemLife::toString).collect(Collectors.joining(" or ")));
        }
        return Optional.ofNullable(current)
                .filter(life -> life.backups() == 0 && systems.size() > 1)
                .map(life -> "production has no backup: it is the new system " + life);
    }

    /** Returns what ends the {@link #problem}. */
    public String remedy() {
        if (isInDoubt()) {
            return "stop the server that is not production, set data-directory to the one that is, and run `tidemark init --new-system`";
        }
        return current != null
                        && current.stored() == null
                        && current.confirmed().isEmpty()
                ? "after a major upgrade, run `tidemark setup --new-system`; or, if data-directory names the new cluster,"
                        + " `tidemark init --new-system` and `tidemark backup`"
                : "run `tidemark backup`";
    }

    /** Returns the problem and its remedy in one line. */
    public Optional<String> warning() {
        return problem().map(problem -> problem + "; " + remedy());
    }

    /** Fails if there is a {@link #problem}. */
    public void requireRestorable() {
        problem().ifPresent(problem -> {
            throw isInDoubt()
                    ? new UsageError(
                            problem, choices(), "choose one with --system-identifier. To decide for good, " + remedy())
                    : new RefusedForSafety(
                            problem,
                            choices(),
                            remedy()
                                    + ". If production is lost, --system-identifier restores an earlier system, without what was written after it");
        });
    }

    /** Returns one line with the option for each system that has backups. */
    public List<String> choices() {
        return systems.stream()
                .filter(life -> life.backups() > 0)
                .map(life -> "--system-identifier " + life)
                .toList();
    }

    /** Whether a rehearsal says something about production. Earlier versions did not record the system, so the time of the backup decides. */
    public boolean isSubjectOf(Rehearsal rehearsal) {
        BackupLabel backup = rehearsal.backup();
        return current == null
                || (rehearsal.system() != null
                        ? is(rehearsal.system())
                        : backup == null
                                || systems.stream()
                                        .noneMatch(other -> !other.equals(current)
                                                && !backup.time().isAfter(other.lastSign())));
    }

    /** Whether another system was in use after production had begun. */
    public boolean wasInterrupted() {
        return systems.stream()
                .anyMatch(other -> current != null
                        && !other.equals(current)
                        && !other.lastSign().isBefore(current.firstSign()));
    }
}
