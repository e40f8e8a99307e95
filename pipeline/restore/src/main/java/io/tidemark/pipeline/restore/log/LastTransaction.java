package io.tidemark.pipeline.restore.log;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the last transaction in the archived WAL.
 *
 * <p>PostgreSQL sees that a time was reached only when a later transaction has ended. If there is none, it replays everything
 * and ends with an error. A restore then uses the position of the last transaction as its target, which gives the same result.
 * Source: PostgreSQL 17, {@code recoveryStopsBefore} (xlogrecovery.c).
 */
public final class LastTransaction {
    private final ReplayedLog log;
    private final Header backup;
    private final Lsn end;
    private final Mono<End> last;

    /** @param end the end of the WAL that is there */
    public LastTransaction(ReplayedLog log, Header backup, Lsn end) {
        this.log = log;
        this.backup = backup;
        this.end = end;
        this.last = Mono.defer(this::search).cache();
    }

    /**
     * The end of a transaction.
     *
     * @param lsn where its record begins; the redo position of the backup if no transaction has ended since
     */
    public record End(Lsn lsn, Instant time) {
        /**
         * Returns the request with this transaction as its target. If the transaction lies before the end of the backup,
         * recovery ends as soon as the backup is consistent, because PostgreSQL refuses earlier targets.
         */
        public RecoveryGoal asTargetOf(RecoveryGoal goal, Header backup) {
            RecoveryTarget target = lsn.isBefore(backup.stop().lsn())
                    ? new RecoveryTarget.Immediate()
                    : new RecoveryTarget.Position(lsn);
            return goal.withInclusion(RecoveryGoal.Inclusion.INCLUSIVE).withTarget(target);
        }

        /** Returns whether the target is a time that no later transaction shows to be reached. */
        public boolean replacesTargetOf(RecoveryGoal goal) {
            return goal.target() instanceof RecoveryTarget.Time target
                    && (goal.inclusion() == RecoveryGoal.Inclusion.INCLUSIVE
                            ? !time.isAfter(target.time())
                            : time.isBefore(target.time()));
        }

        public String note() {
            return "the archive has no transaction after the target's time, and PostgreSQL needs one to see that it has reached the"
                    + " target: recovery stops after the last transaction before it, of " + TargetTime.setting(time);
        }
    }

    /** Returns the last transaction since the backup began, or else the position and time of the backup. The WAL is searched only once. */
    public End find() {
        return await(last);
    }

    private Mono<End> search() {
        return log.search(
                        backup.redo(),
                        end,
                        LogSpan.Order.NEWEST_FIRST,
                        facts -> facts.ends() != null || facts.mayLackAnEnd())
                .transform(inTurn(found -> last(found.segment(), found.facts()), 1))
                .next()
                .defaultIfEmpty(new End(backup.redo(), backup.stop().time()));
    }

    /** Returns the last transaction. Empty if none has ended since the backup, or if the WAL cannot be read. */
    public Optional<End> known() {
        return ifReadable().filter(found -> !found.lsn().equals(backup.redo()));
    }

    private Optional<End> ifReadable() {
        return backup.redo().isBefore(end)
                ? awaitOptional(last.onErrorComplete(Unreadable::isFromRepository))
                : Optional.empty();
    }

    /**
     * Emits the last transaction of a segment. If its metadata may lack one, the records are read: a target before that transaction
     * would lose its rows.
     */
    private Mono<End> last(WalSegmentName segment, LogFacts facts) {
        if (!facts.mayLackAnEnd()) {
            return Mono.justOrEmpty(facts.ends()).map(ends -> new End(ends.last(), ends.to()));
        }
        return Mono.defer(() -> {
            Latest latest = new Latest();
            return log.records(segment, latest::take).then(Mono.fromSupplier(() -> latest.end));
        });
    }

    /**
     * Keeps the last transaction of all records that it is given, with the latest time of all. Transactions that end at the
     * same moment may be recorded in another order than their times.
     */
    public static final class Latest {
        private @Nullable End end;

        @Nullable
        public End end() {
            return end;
        }

        public void take(WalRecord record) {
            EndRecord.of(record)
                    .ifPresent(found -> end = new End(
                            found.lsn(), end != null && end.time().isAfter(found.time()) ? end.time() : found.time()));
        }
    }

    /** Returns the latest time in the WAL. All that was committed before this time is in the WAL. Empty if no record has a time. */
    public Optional<Instant> knownUntil() {
        Flux<Instant> times = log.search(
                        backup.redo(),
                        end,
                        LogSpan.Order.NEWEST_FIRST,
                        facts -> facts.latestTime().isPresent())
                .map(found -> found.facts().latestTime().orElseThrow());
        // A checkpoint has only whole seconds, so an earlier segment may have a later time in the same second.
        return awaitOptional(times.next()
                .flatMap(newest -> newest.getNano() != 0
                        ? Mono.just(newest)
                        : times.takeWhile(time -> time.getEpochSecond() == newest.getEpochSecond())
                                .reduce(newest, BinaryOperator.maxBy(Instant::compareTo))));
    }

    /**
     * Returns a time up to which the WAL has every commit. The records are asked only if the target is later than that.
     *
     * @param known such a time that is known from the last segment; null if there is none
     */
    public @Nullable Instant completeUntil(RecoveryTarget target, @Nullable Instant known) {
        if (!backup.redo().isBefore(end) || !(target instanceof RecoveryTarget.Time time)) {
            return known;
        }
        Instant first = known == null || known.isBefore(backup.stop().time())
                ? backup.stop().time()
                : known;
        return time.time().isAfter(first) ? knownUntil().filter(first::isBefore).orElse(first) : first;
    }

    /** Returns the last transaction if the target's time is later than the time up to which the WAL is complete. Null otherwise. */
    public @Nullable End nearest(RecoveryTarget target, @Nullable Instant complete) {
        return complete != null
                        && target instanceof RecoveryTarget.Time time
                        && time.time().isAfter(complete)
                ? find()
                : null;
    }

    /** Returns the transaction that replaces the target's time. Empty if a later transaction ends recovery, or if this is not known. */
    public Optional<End> replacementFor(RecoveryGoal goal) {
        return goal.target() instanceof RecoveryTarget.Time
                ? ifReadable().filter(found -> log.unread().isEmpty() && found.replacesTargetOf(goal))
                : Optional.empty();
    }

    /**
     * Returns whether recovery to a time stops within this WAL, and has every commit up to that time. Either a later transaction stops it, or the
     * last one replaces the target. In that case a record or the backup must show that the time had passed. The end of a standby's backup does
     * not, because a standby may lag.
     */
    public boolean reaches(RecoveryGoal goal) {
        if (!(goal.target() instanceof RecoveryTarget.Time target)) {
            return false;
        }
        if (replacementFor(goal).isEmpty()) {
            return known().filter(found -> !found.replacesTargetOf(goal)).isPresent();
        }
        return backup.origin() != BackupOrigin.STANDBY
                        && !target.time().isAfter(backup.stop().time())
                || knownUntil().filter(until -> !target.time().isAfter(until)).isPresent();
    }
}
