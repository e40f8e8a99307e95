package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.damage.Damage;
import io.tidemark.pipeline.catalog.expiry.RemovalDecision.Verdict;
import io.tidemark.pipeline.catalog.expiry.Tombstone;
import io.tidemark.pipeline.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.needs.DatedBackup;
import io.tidemark.pipeline.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.catalog.needs.WalStretch;
import io.tidemark.pipeline.catalog.production.LocalSystem;
import io.tidemark.pipeline.catalog.production.Production;
import io.tidemark.pipeline.maintenance.change.Deletion;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.pipeline.maintenance.retention.RetentionDecision;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a cluster's retention policy to one repository. A backup that no rule keeps is only marked at first. It is deleted by the first
 * run after its grace period, because a running recovery leaves no trace in a repository: only the grace period protects it. Without a
 * policy nothing is deleted.
 *
 * <p>A run may be killed at any moment, and several may run at once. One put decides each step, and the next run continues.
 */
public final class Expiry {
    private final Repository repository;
    private final RootInfo info;
    private final RetentionPolicy policy;
    private final MarkWriter writer;
    private final Deletion deletion;
    private final Instant now;
    private final GraceClock clock;

    /** A backup whose deadline was before this time counts as interrupted. */
    private final Instant over;

    private final Map<BackupLabel, Found> complete = new HashMap<>();
    private final Set<SystemIdentifier> unreadable = new HashSet<>();

    /**
     * Systems that have a backup which is kept although no rule keeps it. The policy's decision does not include the WAL that a recovery
     * from such a backup needs, so no WAL of these systems is deleted.
     */
    private final Set<SystemIdentifier> guarded = new HashSet<>();

    private final List<Outcome> outcomes = new ArrayList<>();
    private final Remarks problems = new Remarks();

    /** A complete backup, with its system and manifest. */
    private record Found(Inventory system, Backup backup, Header header) {
        DatedBackup dated() {
            return DatedBackup.of(header, backup.held());
        }

        void confirm() {
            system.heads().confirm(system.objects(), backup.label());
        }

        Optional<Damage> damage() {
            return Optional.ofNullable(system.damage().backups().get(backup.label()));
        }

        Outcome is(Fate fate, List<String> reasons, @Nullable Instant until) {
            return new Outcome(backup.label(), system.system(), fate, reasons, until);
        }
    }

    private Expiry(Repository repository, RootInfo info, RetentionPolicy policy, MarkWriter writer, RunMode mode) {
        this.repository = repository;
        this.info = info;
        this.policy = policy;
        this.writer = writer;
        this.deletion = new Deletion(repository, mode);
        this.now = writer.clock().instant();
        this.clock = new GraceClock(
                now,
                info.systems().stream()
                        .flatMap(system -> system.backups().stream())
                        .filter(Backup::isKept)
                        .map(Backup::header)
                        .filter(Objects::nonNull)
                        .map(header -> header.stop().time())
                        .toList());
        this.over = clock.cautious().minus(policy.grace());
    }

    /** Returns what was decided and done. Objects that the store refuses to delete are counted; other errors of the store end the run. */
    public static ExpiryReport run(
            Repository repository,
            Supplier<RootInfo> listing,
            @Nullable LocalSystem local,
            RetentionPolicy policy,
            MarkWriter writer,
            RunMode mode) {
        if (!policy.isSet()) {
            return new ExpiryReport(
                    repository.name(), mode.isDryRun(), List.of(), 0, 0, 0, 0, List.of(), List.of(), List.of(), 0);
        }
        RootInfo info = listing.get();
        KnownTimelines known = KnownTimelines.of(repository, info, local);
        return new Expiry(repository, info, policy.endingOn(known.latest()), writer, mode).run(known);
    }

    private ExpiryReport run(KnownTimelines known) {
        info.systems().forEach(this::sortBackups);
        List<KnownTimeline> lines = known.lines();
        RetentionDecision decision = decide(known);
        Map<Inventory, Sweep> sweeps = new LinkedHashMap<>();
        for (Inventory system : info.systems()) {
            Sweep sweep = new Sweep(repository, system, deletion, over);
            sweep.giveUpInterrupted(writer, clock.cautious());
            sweeps.put(system, sweep);
        }
        Map<KnownTimeline, Optional<DatedBackup>> newestOfLines = new HashMap<>();
        lines.forEach(line -> newestOfLines.put(line, newestWhole(decision, line::isReachedFrom)));
        Optional<DatedBackup> newest = newestWhole(decision, any -> true);
        for (RetentionDecision.Verdict verdict : decision.verdicts()) {
            DatedBackup own = verdict.backup();
            boolean replaced = isNewer(newest, own)
                    && newestOfLines.entrySet().stream()
                            .allMatch(line -> !line.getKey().isReachedFrom(own) || isNewer(line.getValue(), own));
            outcomes.add(judge(found(own.label()), verdict, replaced));
        }
        WalExpiry wal = new WalExpiry(repository, writer, deletion, policy.grace(), clock);
        sweeps.forEach((system, sweep) -> {
            wal.deleteArchivedPieces(system);
            if (newest.isEmpty() || unreadable.contains(system.system())) {
                return;
            }
            sweep.delete(labels(system, Fate.REMOVED));
            sweep.forgetOldRecords();
            if (guarded.contains(system.system())) {
                wal.leave(system, "backups that no rule keeps are not removed");
            } else {
                wal.expire(
                        system,
                        decision,
                        labels(system, Fate.EXPIRED).stream()
                                .map(label -> found(label).header)
                                .toList(),
                        sweep::running);
            }
        });
        return new ExpiryReport(
                repository.name(),
                isDryRun(),
                outcomes,
                wal.expiredSegments(),
                deletion.objects(),
                deletion.bytes(),
                wal.deletedSegments(),
                wal.left(),
                problems.named(),
                deletion.refused().named(),
                deletion.refused().count());
    }

    /** A damaged backup does not push a sound one out: the policy also keeps what it would keep without the damaged ones. */
    private RetentionDecision decide(KnownTimelines known) {
        List<DatedBackup> all = complete.values().stream().map(Found::dated).toList();
        List<DatedBackup> sound = complete.values().stream()
                .filter(found -> found.damage().isEmpty())
                .map(Found::dated)
                .toList();
        RetentionDecision ofAll = policy.decide(all, known.all(), known.lines(), now);
        RetentionDecision decision = sound.size() == all.size() || sound.isEmpty()
                ? ofAll
                : ofAll.andOfSound(policy.decide(sound, known.all(), known.lines(), now));
        // These backups decide where the kept WAL begins, so the index alone must not speak for them.
        decision.wal().stream()
                .filter(stretch -> stretch.to() == null)
                .map(WalStretch::backup)
                .filter(Objects::nonNull)
                .distinct()
                .forEach(label -> found(label).confirm());
        Production production = known.production();
        boolean isUnprotected = production.systems().size() > 1
                && newestWhole(decision, backup -> production.is(backup.system()))
                        .isEmpty();
        return production
                .problem()
                .or(() -> Optional.of("production has no backup with all that it needs")
                        .filter(why -> isUnprotected))
                .map(why -> RetentionDecision.keepingAll(all, why))
                .orElse(decision);
    }

    private void sortBackups(Inventory system) {
        for (Backup backup : system.backups()) {
            Header header = backup.header();
            if (backup.state() == State.UNREADABLE) {
                unreadable.add(system.system());
                problem(
                        "system " + system.system(),
                        "what backup " + backup.label() + " needs is not known: " + backup.problem());
            } else if (backup.state() == State.COMPLETE && header != null) {
                complete.put(backup.label(), new Found(system, backup, header));
            }
        }
    }

    private void problem(String what, String why) {
        if (!problems.named().contains(what + ": " + why)) {
            problems.add(what, why);
        }
    }

    private Found found(BackupLabel label) {
        return Objects.requireNonNull(complete.get(label));
    }

    private List<BackupLabel> labels(Inventory system, Fate fate) {
        return outcomes.stream()
                .filter(outcome -> outcome.fate() == fate && outcome.system().equals(system.system()))
                .map(Outcome::label)
                .toList();
    }

    /** Returns the newest backup that is kept and has everything that it needs. Only older backups may be removed. */
    private Optional<DatedBackup> newestWhole(RetentionDecision decision, Predicate<DatedBackup> among) {
        List<DatedBackup> newestFirst = decision.verdicts().stream()
                .filter(RetentionDecision.Verdict::kept)
                .map(RetentionDecision.Verdict::backup)
                .filter(among)
                .sorted(Comparator.comparing(DatedBackup::stopped).reversed())
                .toList();
        for (DatedBackup backup : newestFirst) {
            if (found(backup.label()).damage().isPresent()) {
                // This is no problem of this run: the damage is known, and the policy has kept other backups instead.
                continue;
            }
            Optional<String> fault = fault(found(backup.label()));
            if (fault.isEmpty()) {
                return Optional.of(backup);
            }
            problem("what is older than backup " + backup.label(), "that backup " + fault.get());
        }
        return Optional.empty();
    }

    /** Returns why a backup cannot replace an older one. Pages that are damaged in it may be intact in the older one. */
    private Optional<String> fault(Found found) {
        long badBlocks = await(
                        repository.objects().facts(ObjectNames.manifest(found.system.system(), found.backup.label())))
                .whole("badBlocks")
                .orElse(0);
        return badBlocks > 0
                ? Optional.of("has " + badBlocks + " damaged blocks")
                : new BackupClosure(repository, found.system, found.backup)
                        .missing().stream().findFirst().map(missing -> "lacks " + missing);
    }

    private static boolean isNewer(Optional<DatedBackup> backup, DatedBackup than) {
        return backup.isPresent() && backup.get().stopped().isAfter(than.stopped());
    }

    /** @param replaced whether each line of history that the backup leads to has a newer backup with all that it needs */
    private Outcome judge(Found found, RetentionDecision.Verdict verdict, boolean replaced) {
        Tombstone tombstone = found.backup.expiring();
        List<String> reasons = verdict.reasons();
        if (verdict.kept()) {
            return tombstone == null
                    ? found.is(Fate.KEPT, reasons, null)
                    : decide(found, tombstone, Verdict.UNDO, reasons);
        }
        boolean isUnknown = unreadable.contains(found.system.system());
        if (isUnknown || !replaced) {
            guarded.add(found.system.system());
            return found.is(
                    Fate.KEPT,
                    List.of(
                            isUnknown
                                    ? "the manifest of another backup cannot be decrypted"
                                    : "no newer backup has all that it needs"),
                    null);
        }
        if (tombstone != null) {
            boolean waits = tombstone.until().isAfter(tombstone.marked()) && !clock.isOver(tombstone.until());
            return waits ? found.is(Fate.EXPIRED, reasons, tombstone.until()) : remove(found, tombstone, reasons);
        }
        Tombstone fresh = isDryRun()
                ? new Tombstone(found.backup.label(), 1, now, now.plus(policy.grace()), "")
                : removal(found).mark(policy.grace(), reasons.get(0)).tombstone();
        if (fresh == null) {
            return found.is(Fate.KEPT, List.of("it is held"), null);
        }
        return policy.grace().isZero() ? remove(found, fresh, reasons) : found.is(Fate.EXPIRED, reasons, fresh.until());
    }

    /**
     * Decides the removal of a marked backup. A running backup may want to build on this one. It puts its intent first and then looks for a
     * mark; here the mark exists before intents are listed. So at least one of the two sees the other.
     */
    private Outcome remove(Found found, Tombstone tombstone, List<String> reasons) {
        found.confirm();
        UnfinishedBackups running = Sweep.running(found.system, over);
        if (removal(found).isHeld()) {
            return decide(found, tombstone, Verdict.UNDO, List.of("it is held"));
        }
        BackupLabel user = running.userOf(found.backup.label());
        return user == null
                ? decide(found, tombstone, Verdict.REMOVE, reasons)
                : found.is(
                        Fate.EXPIRED, List.of("backup " + user + " is running and may build on it"), tombstone.until());
    }

    /** Another process may have decided first, and then its decision counts. */
    private Outcome decide(Found found, Tombstone tombstone, Verdict wanted, List<String> reasons) {
        Verdict decided = isDryRun() ? wanted : removal(found).decide(tombstone.round(), wanted);
        Fate undone = wanted == Verdict.UNDO ? Fate.BROUGHT_BACK : Fate.KEPT;
        return found.is(decided == Verdict.REMOVE ? Fate.REMOVED : undone, reasons, null);
    }

    private BackupRemoval removal(Found found) {
        return new BackupRemoval(repository, found.system.system(), found.backup.label(), writer);
    }

    private boolean isDryRun() {
        return deletion.mode().isDryRun();
    }
}
