package io.tidemark.pipeline.restore.log;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.log.TransactionEnd;
import io.tidemark.pipeline.catalog.log.TransactionEnd.End;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.host.ShellWord;
import io.tidemark.pipeline.restore.RecoveryTarget;
import io.tidemark.pipeline.restore.time.TargetTime;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.rmgr.MainData;
import io.tidemark.pipeline.wal.rmgr.XlogData;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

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
     * Emits where the record begins. Empty if there is none; {@link #refusal} then says more. Fails with {@link
     * RefusedForSafety} if recovery would give another result than the user expects.
     */
    public Mono<Lsn> find(RecoveryTarget target) {
        if (target instanceof RecoveryTarget.Transaction transaction) {
            return end(transaction.xid())
                    .switchIfEmpty(Mono.defer(() -> endAsSubtransaction(transaction.xid())))
                    .map(TargetSearch::requireCommitted);
        }
        return target instanceof RecoveryTarget.Name name ? restorePoint(name.name()) : Mono.empty();
    }

    /** Searches from the newest backup on first, because transaction numbers repeat after four billion. */
    private Mono<End> end(long xid) {
        return Flux.range(0, redos.size())
                .transform(inTurn(i -> end(xid, redos.get(i), i == 0 ? end : redos.get(i - 1)), 1))
                .next();
    }

    private Mono<End> end(long xid, Lsn from, Lsn until) {
        return Mono.defer(() -> {
            TransactionEnd ends = new TransactionEnd(xid);
            return log.search(from, until, LogSpan.Order.OLDEST_FIRST, facts -> mayHaveEnded(xid, facts))
                    .transform(
                            inTurn(found -> log.records(found.segment(), ends).then(Mono.fromSupplier(ends::own)), 1))
                    .next()
                    .doOnTerminate(() -> {
                        wrote = wrote == null ? ends.wrote() : wrote;
                        nearest = nearest == null ? ends.nearest() : nearest;
                    });
        });
    }

    /**
     * Finds the commit of a subtransaction. PostgreSQL gives a number of its own to what is written after a savepoint. This
     * number appears only in the commit of the whole transaction, which may come much later.
     */
    private Mono<End> endAsSubtransaction(long xid) {
        Lsn from = wrote;
        if (from == null) {
            return Mono.empty();
        }
        TransactionEnd ends = new TransactionEnd(xid);
        return log.search(
                        from,
                        end,
                        LogSpan.Order.OLDEST_FIRST,
                        facts -> facts.ends() != null || facts.isCut(LogFacts.Part.ENDS))
                .take(MOST_READ)
                .transform(inTurn(found -> log.records(found.segment(), ends).then(Mono.fromSupplier(ends::own)), 1))
                .next();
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
                                + ", behind a savepoint or in an exception block: PostgreSQL would not see its end",
                        "--xid " + found.xid() + ", which was committed at " + when);
        };
    }

    private Mono<Lsn> restorePoint(String name) {
        return points(LogSpan.Order.OLDEST_FIRST, name)
                .filter(point -> point.name().equals(name))
                .collectList()
                .flatMap(found -> switch (found.size()) {
                    case 0 -> Mono.empty();
                    case 1 -> Mono.just(found.get(0).lsn());
                    default -> Mono.error(several(name, found));
                });
    }

    /**
     * @param name the name to find. Null for the known restore points of all names; segments whose facts are not complete are
     *     not read then
     */
    private Flux<LogFacts.RestorePoint> points(LogSpan.Order order, @Nullable String name) {
        return log.search(
                        first(),
                        end,
                        order,
                        facts -> name == null
                                ? !facts.restorePoints().isEmpty()
                                : facts.isCut(LogFacts.Part.RESTORE_POINTS)
                                        || facts.restorePoints().stream()
                                                .anyMatch(point -> point.name().equals(name)))
                .transform(inTurn(
                        found -> name != null && found.facts().isCut(LogFacts.Part.RESTORE_POINTS)
                                ? read(found)
                                : Flux.fromIterable(found.facts().restorePoints()),
                        1));
    }

    private Flux<LogFacts.RestorePoint> read(ReplayedLog.Found segment) {
        return Flux.defer(() -> {
            List<LogFacts.RestorePoint> points = new ArrayList<>();
            return log.records(segment.segment(), record -> {
                        if (MainData.of(record) instanceof XlogData.RestorePoint point) {
                            points.add(new LogFacts.RestorePoint(record.start().lsn(), point.time(), point.name()));
                        }
                    })
                    .thenMany(Flux.fromIterable(points));
        });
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
                "say which: "
                        + told.stream()
                                .map(point -> "--lsn " + point.lsn() + " (" + TargetTime.setting(point.time()) + ")")
                                .collect(Collectors.joining(" or ")));
    }

    /** Fails with the reason why {@link #find} found nothing, and with targets that can be reached. */
    public Mono<Lsn> refusal(RecoveryTarget target) {
        return Mono.defer(() -> {
            Throwable unread = log.unread().orElse(null);
            if (unread != null) {
                return Mono.error(unread);
            }
            return target instanceof RecoveryTarget.Transaction transaction
                    ? noEnd(transaction.xid()).flatMap(Mono::error)
                    : noPoint(target).flatMap(Mono::error);
        });
    }

    private Mono<RefusedForSafety> noEnd(long xid) {
        String message = "transaction " + xid
                + (wrote != null
                        ? " has no end in the archived WAL: it was still open, or the server crashed"
                        : " is not in the archived WAL from " + first() + " to " + end);
        return Mono.justOrEmpty(nearest)
                .switchIfEmpty(Mono.defer(() -> before(xid)))
                .map(near -> new RefusedForSafety(
                        message,
                        "the nearest before it: --xid " + near.xid() + ", which was committed at "
                                + TargetTime.setting(near.time())))
                .defaultIfEmpty(new RefusedForSafety(message, "--latest restores all that there is"));
    }

    /** Returns the last commit with a lower number, if no segment has numbers as high as this. */
    private Mono<End> before(long xid) {
        return log.search(
                        first(),
                        end,
                        LogSpan.Order.NEWEST_FIRST,
                        facts -> facts.ends() != null
                                && facts.ends().commits() > 0
                                && facts.xids() != null
                                && facts.xids().least() < xid)
                .next()
                .flatMap(found -> {
                    TransactionEnd ends = new TransactionEnd(xid);
                    return log.records(found.segment(), ends).then(Mono.fromSupplier(ends::nearest));
                });
    }

    private Mono<RefusedForSafety> noPoint(RecoveryTarget target) {
        return points(LogSpan.Order.NEWEST_FIRST, null)
                .take(MOST_TOLD)
                .map(point -> "--name " + ShellWord.of(point.name()) + " (" + TargetTime.setting(point.time()) + ")")
                .collectList()
                .map(others -> new RefusedForSafety(
                        target.describe(ZoneOffset.UTC) + " is not in the archived WAL from " + first() + " to " + end,
                        others.isEmpty()
                                ? "there is no restore point at all: give a --time, or restore all that there is: --latest"
                                : "the last ones are: " + String.join(", ", others)));
    }
}
