package io.tidemark.pipeline.restore.log;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.TransactionEnd;
import io.tidemark.pipeline.postgres.wal.log.TransactionEnd.End;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Finds the WAL record at which recovery stops, if the target is a transaction or a restore point. Only the WAL tells where
 * these lie. One search at a time.
 */
public final class TargetSearch {
    /** How many restore points a message names. */
    private static final int MOST_TOLD = 5;

    /** In how many segments the commit is searched for a transaction that was part of another one. */
    private static final int MOST_READ = 64;

    private final ReplayedLog log;
    private final List<Lsn> redos;
    private final Lsn end;
    private @Nullable End nearest;
    private @Nullable Lsn wrote;

    /**
     * @param backups the redo positions of the backups on the way. WAL before all of them is not searched
     * @param end the end of the WAL that is there
     */
    public TargetSearch(ReplayedLog log, Collection<Lsn> backups, Lsn end) {
        this.log = log;
        this.redos = backups.stream().sorted(Comparator.reverseOrder()).toList();
        this.end = end;
    }

    public static boolean isNeededFor(RecoveryTarget target) {
        return switch (target.kind()) {
            case XID, NAME -> true;
            case LATEST, IMMEDIATE, TIME, LSN -> false;
        };
    }

    /**
     * Returns where the record begins. Empty if there is none; {@link #refusal} then says more.
     *
     * @throws RefusedForSafety if recovery would give another result than the user expects
     */
    public Optional<Lsn> find(RecoveryTarget target) {
        if (target instanceof RecoveryTarget.Transaction transaction) {
            return end(transaction.xid())
                    .or(() -> endAsSubtransaction(transaction.xid()))
                    .map(TargetSearch::requireCommitted);
        }
        return target instanceof RecoveryTarget.Name name ? restorePoint(name.name()) : Optional.empty();
    }

    /** Searches from the newest backup on first, because transaction numbers repeat after four billion. */
    private Optional<End> end(long xid) {
        Lsn until = end;
        for (Lsn redo : redos) {
            TransactionEnd ends = new TransactionEnd(xid);
            Optional<End> own = log.readUntil(
                    log.search(redo, until, LogSpan.Order.OLDEST_FIRST, facts -> mayHaveEnded(xid, facts)),
                    ends,
                    ends::own);
            wrote = wrote == null ? ends.wrote() : wrote;
            nearest = nearest == null ? ends.nearest() : nearest;
            if (own.isPresent()) {
                return own;
            }
            until = redo;
        }
        return Optional.empty();
    }

    /**
     * Finds the commit of a subtransaction. PostgreSQL gives a number of its own to what is written after a savepoint. This
     * number appears only in the commit of the whole transaction, which may come much later.
     */
    private Optional<End> endAsSubtransaction(long xid) {
        if (wrote == null) {
            return Optional.empty();
        }
        Flux<ReplayedLog.Found> segments = log.search(
                wrote, end, LogSpan.Order.OLDEST_FIRST, facts -> facts.ends() != null || facts.mayLackAnEnd());
        TransactionEnd ends = new TransactionEnd(xid);
        return log.readUntil(segments.take(MOST_READ), ends, ends::own);
    }

    private static boolean mayHaveEnded(long xid, LogFacts facts) {
        return facts.isCut(LogFacts.Part.ENDS)
                || facts.xids() != null && facts.xids().contains(xid);
    }

    private static Lsn requireCommitted(End found) {
        String when = TargetTime.setting(found.time());
        return switch (found.how()) {
            case COMMITTED -> found.lsn();
            case ROLLED_BACK ->
                throw new RefusedForSafety(
                        "transaction " + found.xid() + " was rolled back, at " + when
                                + ": recovery would stop there, without anything that it did",
                        "if that moment is meant: --lsn " + found.lsn());
            case SUBTRANSACTION ->
                throw new RefusedForSafety(
                        "the target is a part of transaction " + found.xid()
                                + ", after a savepoint or in an exception block: PostgreSQL would not see its end",
                        "--xid " + found.xid() + ", which was committed at " + when);
        };
    }

    private Optional<Lsn> restorePoint(String name) {
        List<LogFacts.RestorePoint> points = new ArrayList<>();
        LogQuestion named = facts -> facts.isCut(LogFacts.Part.RESTORE_POINTS)
                || facts.restorePoints().stream().anyMatch(point -> point.name().equals(name));
        awaitEach(log.search(first(), end, LogSpan.Order.OLDEST_FIRST, named), found -> {
            if (!found.facts().isCut(LogFacts.Part.RESTORE_POINTS)) {
                points.addAll(found.facts().restorePoints());
                return;
            }
            awaitDone(log.records(found.segment(), record -> {
                if (MainData.of(record) instanceof XlogData.RestorePoint point) {
                    points.add(new LogFacts.RestorePoint(record.start().lsn(), point.time(), point.name()));
                }
            }));
        });
        points.removeIf(point -> !point.name().equals(name));
        if (points.size() > 1) {
            throw several(name, points);
        }
        return points.stream().map(LogFacts.RestorePoint::lsn).findFirst();
    }

    private Lsn first() {
        return redos.get(redos.size() - 1);
    }

    private static RefusedForSafety several(String name, List<LogFacts.RestorePoint> all) {
        List<LogFacts.RestorePoint> told = all.subList(Math.max(0, all.size() - MOST_TOLD), all.size());
        return new RefusedForSafety(
                "restore point \"" + name + "\" was made " + all.size() + " times: "
                        + (told.size() < all.size() ? "last " : "")
                        + told.stream()
                                .map(point -> TargetTime.setting(point.time()))
                                .collect(Collectors.joining(", ")),
                "choose one: "
                        + told.stream()
                                .map(point -> "--lsn " + point.lsn() + " (" + TargetTime.setting(point.time()) + ")")
                                .collect(Collectors.joining(" or ")));
    }

    /** Returns the reason why {@link #find} found nothing, with targets that can be reached. Fails if a segment could not be read. */
    public RefusedForSafety refusal(RecoveryTarget target) {
        log.requireAllRead();
        return target instanceof RecoveryTarget.Transaction transaction ? noEnd(transaction.xid()) : noPoint(target);
    }

    private RefusedForSafety noEnd(long xid) {
        String message = "transaction " + xid
                + (wrote != null
                        ? " has no end in the archived WAL: it was still open, or the server crashed"
                        : " is not in the archived WAL from " + first() + " to " + end);
        return new RefusedForSafety(
                message,
                Optional.ofNullable(nearest)
                        .or(() -> before(xid))
                        .map(near -> "the nearest before it: --xid " + near.xid() + ", which was committed at "
                                + TargetTime.setting(near.time()))
                        .orElse("--latest restores all archived WAL"));
    }

    /** Returns the last commit with a lower number, if no segment has numbers as high as this. */
    private Optional<End> before(long xid) {
        LogQuestion lower = facts -> facts.ends() != null
                && facts.ends().commits() > 0
                && facts.xids() != null
                && facts.xids().least() < xid;
        TransactionEnd ends = new TransactionEnd(xid);
        return log.readUntil(
                log.search(first(), end, LogSpan.Order.NEWEST_FIRST, lower).next(), ends, ends::nearest);
    }

    /** Names only the restore points that the facts have: no segment is read for a hint. */
    private RefusedForSafety noPoint(RecoveryTarget target) {
        List<String> others = awaitList(log.search(
                        first(),
                        end,
                        LogSpan.Order.NEWEST_FIRST,
                        facts -> !facts.restorePoints().isEmpty())
                .concatMapIterable(found -> found.facts().restorePoints(), 1)
                .take(MOST_TOLD)
                .map(point -> "--name " + ShellWord.of(point.name()) + " (" + TargetTime.setting(point.time()) + ")"));
        return new RefusedForSafety(
                target.describe(ZoneId.systemDefault()) + " is not in the archived WAL from " + first() + " to " + end,
                others.isEmpty()
                        ? "there is no restore point at all: give a --time, or restore all archived WAL: --latest"
                        : "the last ones are: " + String.join(", ", others));
    }
}
