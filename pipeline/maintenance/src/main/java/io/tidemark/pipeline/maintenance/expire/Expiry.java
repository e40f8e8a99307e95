package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.maintenance.change.Deletion;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.Reserve;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.pipeline.maintenance.retention.Objection;
import io.tidemark.pipeline.maintenance.retention.RetentionDecision;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision.Verdict;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Carries an {@link ExpiryPlan} out in one repository. A backup that is not kept is only marked at first. It is deleted by the first
 * run after its grace period, because a running recovery leaves no trace in a repository: only the grace period protects it.
 *
 * <p>A run may be killed at any moment, and several may run at once. One put decides each step, and the next run continues.
 */
final class Expiry {
    /** One part of the reserve has room for the records about so many backups. */
    private static final int FEW = 8;

    private static final int AT_ONCE = 8;

    private static final String RACE = "another expiry is removing a backup that this one counts on";

    private final Repository repository;
    private final @Nullable LocalSystem local;
    private final RetentionPolicy policy;
    private final MarkWriter writer;
    private final Deletion deletion;
    private final Instant now;
    private final Map<BackupLabel, Outcome> outcomes = new LinkedHashMap<>();
    private long deletedSegments;
    private Consumer<List<WalView>> beforeMarks = views -> {};

    /** For one run. */
    Expiry(
            Repository repository,
            @Nullable LocalSystem local,
            RetentionPolicy policy,
            MarkWriter writer,
            RunMode mode) {
        this.repository = repository;
        this.local = local;
        this.policy = policy;
        this.writer = writer;
        this.deletion = new Deletion(repository, mode);
        this.now = writer.clock().instant();
    }

    /** Lets a step run while the backups that expire now still count. A full store has no space for it until the first ones are removed. */
    Expiry beforeMarks(Consumer<List<WalView>> step) {
        beforeMarks = step;
        return this;
    }

    /** Whether a run has something to do even without rules: there is an extra backup, or a person has expired one by its label. */
    static boolean isAskedFor(RootInfo info) {
        return CompleteBackup.all(info).stream().anyMatch(one -> one.isExpiredByLabel() || one.isExtra());
    }

    /**
     * Returns what was decided and done. Objects that the store refuses to delete are counted; other errors of the store end the run. In a full
     * store it begins with a few backups and the WAL, whose space then takes the records about the others.
     *
     * @param named the one backup that a person wants to remove; null to apply the rules
     */
    ExpiryReport run(RootInfo info, @Nullable BackupLabel named) {
        if (named == null && !policy.isSet() && !isAskedFor(info)) {
            return new ExpiryReport(
                    repository.name(), isDryRun(), List.of(), 0, 0, 0, 0, List.of(), List.of(), List.of(), 0);
        }
        return new Reserve(repository).spending(() -> pass(info, named, Integer.MAX_VALUE), () -> {
            pass(RootInfo.withPacks(repository), named, FEW);
            return pass(RootInfo.withPacks(repository), named, Integer.MAX_VALUE);
        });
    }

    /** @param most how many backups may be marked or removed */
    private ExpiryReport pass(RootInfo info, @Nullable BackupLabel named, int most) {
        ExpiryPlan plan = new ExpiryPlan(repository, info, local, policy, named, now);
        GraceClock clock = new GraceClock(
                now,
                CompleteBackup.all(info).stream()
                        .filter(one -> one.backup().isKept())
                        .map(one -> one.header().stop().time())
                        .toList());
        // A backup whose deadline was before this time counts as interrupted.
        Instant over = clock.cautious().minus(policy.grace());
        Map<Inventory, Sweep> sweeps = new LinkedHashMap<>();
        info.systems().forEach(system -> sweeps.put(system, new Sweep(repository, system, deletion, over)));
        if (named == null && policy.isSet()) {
            sweeps.values().forEach(sweep -> sweep.giveUpInterrupted(writer, clock.cautious()));
        }
        if (!isDryRun() && most != FEW && expiresNow(plan)) {
            beforeMarks.accept(plan.views());
        }
        Map<BackupLabel, Tombstone> marks = mark(plan, most);
        // Each run puts its marks before it looks for those of others. So of two runs, at least one sees the other.
        boolean isAlone = isDryRun() || areUnmarked(plan.reliedOn());
        marks.forEach((label, tombstone) -> {
            CompleteBackup backup = plan.backup(label);
            if (!isAlone && backup.backup().isKept()) {
                outcomes.put(label, decide(backup, tombstone, Verdict.UNDO, List.of(RACE)));
            } else if (isAlone
                    && (policy.grace().isZero()
                            || !tombstone.until().isAfter(tombstone.marked())
                            || clock.isOver(tombstone.until()))) {
                outcomes.put(label, remove(backup, tombstone, over));
            }
        });
        WalExpiry wal = new WalExpiry(repository, writer, deletion, policy.grace(), clock);
        sweeps.forEach((system, sweep) -> {
            if (named == null && policy.isSet()) {
                wal.deleteArchivedPieces(system);
            }
            if (!isAlone) {
                wal.leave(system, RACE);
            } else if (plan.mayDeleteFrom(system) || isRemoved(system, named)) {
                sweep.delete(labels(system, Fate.REMOVED));
                sweep.forgetOldRecords();
                Optional.ofNullable(plan.wal())
                        .ifPresent(decision -> wal.expire(
                                system,
                                decision,
                                labels(system, Fate.EXPIRED).stream()
                                        .map(label -> plan.backup(label).header())
                                        .toList(),
                                sweep::running));
            }
        });
        deletedSegments += wal.deletedSegments();
        return new ExpiryReport(
                repository.name(),
                isDryRun(),
                List.copyOf(outcomes.values()),
                wal.expiredSegments(),
                deletion.objects(),
                deletion.bytes(),
                deletedSegments,
                wal.left(),
                plan.problems(),
                deletion.refused().named(),
                deletion.refused().count());
    }

    private static boolean expiresNow(ExpiryPlan plan) {
        return plan.verdicts().stream()
                .filter(verdict -> !verdict.kept())
                .map(verdict -> plan.backup(verdict.backup().label()))
                .anyMatch(one -> !one.isExtra() && one.backup().expiring() == null);
    }

    private boolean areUnmarked(List<CompleteBackup> backups) {
        return await(Flux.fromIterable(backups)
                .transform(sideBySide(
                        one -> RemovalMarks.of(
                                repository.objects(), one.system().system(), one.label()),
                        AT_ONCE,
                        1))
                .all(removal -> removal.phase() == RemovalMarks.Phase.KEPT));
    }

    /** Whether an earlier run has decided the removal of the named backup. It may have been killed before it deleted everything. */
    private boolean isRemoved(Inventory system, @Nullable BackupLabel named) {
        if (named == null
                || system.backups().stream().anyMatch(one -> one.state() == State.UNREADABLE)
                || new BackupRemoval(repository, system.system(), named, writer)
                                .state()
                                .phase()
                        != RemovalMarks.Phase.REMOVED) {
            return false;
        }
        outcomes.putIfAbsent(
                named, new Outcome(named, system.system(), Fate.REMOVED, List.of("it was removed before"), null, null));
        return true;
    }

    /** Marks the backups that are not kept, and brings the others back. Returns the marks. */
    private Map<BackupLabel, Tombstone> mark(ExpiryPlan plan, int most) {
        outcomes.values().removeIf(earlier -> earlier.fate() != Fate.REMOVED);
        Map<BackupLabel, Tombstone> marks = new LinkedHashMap<>();
        for (RetentionDecision.Verdict verdict : plan.verdicts()) {
            CompleteBackup backup = plan.backup(verdict.backup().label());
            Tombstone tombstone = backup.backup().expiring();
            List<String> reasons = verdict.reasons();
            if (verdict.kept()) {
                outcomes.put(
                        backup.label(),
                        (tombstone == null
                                        ? backup.is(Fate.KEPT, reasons, null)
                                        : decide(backup, tombstone, Verdict.UNDO, reasons))
                                .because(verdict.objection()));
            } else if (marks.size() == most) {
                outcomes.put(backup.label(), backup.is(Fate.EXPIRED, reasons, null));
            } else {
                Tombstone mark = tombstone != null
                        ? tombstone
                        : isDryRun()
                                ? new Tombstone(backup.label(), 1, now, now.plus(policy.grace()), "")
                                : removal(backup)
                                        .mark(policy.grace(), reasons.get(0))
                                        .tombstone();
                outcomes.put(
                        backup.label(),
                        mark == null
                                ? backup.is(Fate.KEPT, List.of(Objection.HELD.text()), null)
                                        .because(Objection.HELD)
                                : backup.is(Fate.EXPIRED, reasons, mark.until()));
                if (mark != null) {
                    marks.put(backup.label(), mark);
                }
            }
        }
        return marks;
    }

    private List<BackupLabel> labels(Inventory system, Fate fate) {
        return outcomes.values().stream()
                .filter(outcome -> outcome.fate() == fate && outcome.system().equals(system.system()))
                .map(Outcome::label)
                .toList();
    }

    /**
     * Decides the removal of a marked backup. A running backup may want to build on this one. It puts its intent first and then looks for a
     * mark; here the mark exists before intents are listed. So at least one of the two sees the other.
     */
    private Outcome remove(CompleteBackup backup, Tombstone tombstone, Instant over) {
        backup.confirm();
        UnfinishedBackups running = Sweep.running(backup.system(), over);
        Objection keeper = removal(backup).keeper().orElse(null);
        if (keeper != null) {
            return decide(backup, tombstone, Verdict.UNDO, List.of(keeper.text()))
                    .because(keeper);
        }
        BackupLabel user = running.userOf(backup.label());
        return user == null
                ? decide(
                        backup,
                        tombstone,
                        Verdict.REMOVE,
                        requireNonNull(outcomes.get(backup.label())).reasons())
                : backup.is(
                        Fate.EXPIRED, List.of("backup " + user + " is running and may build on it"), tombstone.until());
    }

    /** Another process may have decided first, and then its decision counts. */
    private Outcome decide(CompleteBackup backup, Tombstone tombstone, Verdict wanted, List<String> reasons) {
        Verdict decided = isDryRun() ? wanted : removal(backup).decide(tombstone.round(), wanted);
        Fate undone = wanted == Verdict.UNDO ? Fate.BROUGHT_BACK : Fate.KEPT;
        return backup.is(decided == Verdict.REMOVE ? Fate.REMOVED : undone, reasons, null);
    }

    private BackupRemoval removal(CompleteBackup backup) {
        return new BackupRemoval(repository, backup.system().system(), backup.label(), writer);
    }

    private boolean isDryRun() {
        return deletion.mode().isDryRun();
    }
}
