package io.tidemark.pipeline.search.before;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.ParallelTimelines;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.view.Branches;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.runtime.server.ServerAnswer;
import io.tidemark.pipeline.search.find.ArchivedPath;
import io.tidemark.pipeline.search.find.SearchEnd;
import io.tidemark.pipeline.search.find.TransactionSearch;
import io.tidemark.pipeline.search.find.WrittenTransaction;
import io.tidemark.pipeline.search.names.DropSearch;
import io.tidemark.pipeline.search.names.RemovedObjects;
import io.tidemark.pipeline.search.rows.RowSearch;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Searches one repository for the transactions that may have run a statement. If there are several, or there is a doubt, a person
 * chooses. Searches along one timeline: the one that the user names, or the one that a restore to the newest moment follows.
 */
public final class TurningPointSearch {

    private final String repository;
    private final ArchivedLog log;
    private final ArchivedPath path;
    private final Inventory inventory;
    private final RemovalSearch removals;
    private final RowSearch rows;
    private final SearchEnd end;

    private TurningPointSearch(
            String repository,
            ArchivedLog log,
            ArchivedPath path,
            Inventory inventory,
            ServerAnswer server,
            Scheduler cpu) {
        this.end = SearchEnd.of(log, path, server);
        this.repository = repository;
        this.log = log;
        this.path = path;
        this.inventory = inventory;
        this.rows = new RowSearch(log, inventory, path.spans(), cpu);
        this.removals = new RemovalSearch(repository, log, path, new DropSearch(log, inventory, cpu), rows);
    }

    /**
     * Returns the position before the statement. Fails with {@link StatementAbsent} if no transaction matches; its message
     * names similar objects.
     *
     * @param systems where to search, in this order; empty if the repository has only one. A DELETE or an UPDATE is searched only in the first
     * @param choice is asked if it is not certain which transaction ran the statement
     */
    public static TurningPoint find(
            Repository repository,
            List<SystemIdentifier> systems,
            Along asked,
            UndoneStatement statement,
            Candidates.Choice choice,
            Scheduler cpu) {
        TurningPointSearch search = null;
        try {
            search = in(repository, systems.isEmpty() ? null : systems.get(0), asked, cpu);
            return search.find(statement, choice);
        } catch (StatementAbsent absent) {
            if (systems.size() < 2 || statement.rows().isPresent()) {
                throw absent;
            }
            TurningPoint earlier;
            try {
                earlier = find(repository, systems.subList(1, systems.size()), asked, statement, choice, cpu);
            } catch (StatementAbsent neither) {
                absent.refusal().addSuppressed(neither.refusal());
                throw absent;
            }
            if (search != null) {
                search.requireNoLaterOne(
                        statement,
                        "--system-identifier " + earlier.system()
                                + " searches only the WAL from before the major upgrade, which has the one that was found");
            }
            return earlier;
        }
    }

    /** Finds the transactions of a period, in the first of the systems. Fails with {@link StatementAbsent} if there are none. */
    public static UndonePeriod.Found find(
            Repository repository, List<SystemIdentifier> systems, Along asked, UndonePeriod period, Scheduler cpu) {
        TurningPointSearch search = in(repository, systems.isEmpty() ? null : systems.get(0), asked, cpu);
        Header oldest = search.inventory.keptBackups().stream()
                .filter(search.path::contains)
                .min(Comparator.comparing(backup -> backup.stop().lsn()))
                .orElse(null);
        UndonePeriod.Found found = period.find(search.log, search.path, search.rows, search.end, oldest);
        search.requireOneBranchFrom(found.commits().first());
        return found;
    }

    /**
     * Returns what the transaction has written that commits at a position, in the first of the systems. Fails with {@link StatementAbsent} if there is none.
     *
     * @param xid without its epoch
     */
    public static WrittenTransaction find(
            Repository repository, List<SystemIdentifier> systems, Along asked, long xid, Lsn commit, Scheduler cpu) {
        TurningPointSearch search = in(repository, systems.isEmpty() ? null : systems.get(0), asked, cpu);
        return new TransactionSearch(search.log, search.path, search.rows)
                .of(xid).stream()
                        .filter(found -> found.last().lsn().equals(commit))
                        .findFirst()
                        .orElseThrow(() -> new StatementAbsent(new RefusedForSafety(
                                repository + " has no commit of transaction " + xid + " at " + commit
                                        + ", so its DDL is not known",
                                "`tidemark wal find --xid N` shows what the archive has of a transaction")));
    }

    /**
     * The timeline that is searched.
     *
     * @param timeline null for the newest one
     * @param chosen whether the user has asked for it, so that it does not matter if another one was in use beside it
     * @param server has said where its own WAL ends
     */
    public record Along(@Nullable TimelineId timeline, boolean chosen, ServerAnswer server) {}

    private static TurningPointSearch in(
            Repository repository, @Nullable SystemIdentifier system, Along asked, Scheduler cpu) {
        Supplier<StatementAbsent> noWal = () -> new StatementAbsent(new RefusedForSafety(
                repository + " has no WAL" + (asked.timeline() == null ? "" : " of that timeline")
                        + ", so the statement cannot be found",
                "`tidemark info` shows what the repository has"));
        ArchivedLog log = awaitOptional(ArchivedLog.of(repository, system)).orElseThrow(noWal);
        List<LogSpan> spans = new WalEnds(log).spans(asked.timeline());
        if (spans.size() > 1 && !asked.chosen()) {
            TimelinesInUse inUse = new WalView(new Inventory(repository, log.system())).inUse();
            if (inUse.isUndecided()) {
                throw ParallelTimelines.undecided(inUse.newest().orElseThrow(), inUse.parallel(), List.of());
            }
        }
        return of(repository.name(), log, spans, asked.timeline(), asked.server(), cpu)
                .orElseThrow(noWal);
    }

    /**
     * Returns the search; empty if there is no WAL.
     *
     * @param timeline null for the newest one that is not abandoned
     */
    static Optional<TurningPointSearch> of(
            String repository,
            ArchivedLog log,
            List<LogSpan> spans,
            @Nullable TimelineId timeline,
            ServerAnswer server,
            Scheduler cpu) {
        Inventory inventory = new Inventory(log.objects(), log.system());
        return ArchivedPath.all(
                        log,
                        inventory,
                        spans.stream()
                                .filter(span ->
                                        timeline == null || span.timeline().compareTo(timeline) <= 0)
                                .toList())
                .stream()
                .filter(path -> timeline == null || path.timeline().equals(timeline))
                .findFirst()
                .map(path -> new TurningPointSearch(
                        repository, log.withLongPrepared(List.of(path.spans())), path, inventory, server, cpu));
    }

    TurningPoint find(UndoneStatement statement, Candidates.Choice choice) {
        try {
            return search(statement, choice);
        } catch (StatementAbsent absent) {
            throw new StatementAbsent(withEnd(absent.refusal()));
        } catch (RefusedForSafety refused) {
            throw withEnd(refused);
        }
    }

    private RefusedForSafety withEnd(RefusedForSafety refused) {
        return end.caveat() == null
                ? refused
                : new RefusedForSafety(
                        String.valueOf(refused.getMessage()),
                        Stream.concat(refused.details().stream(), Stream.of("searched " + end.words()))
                                .toList(),
                        refused.hint().orElseThrow(() -> refused));
    }

    private TurningPoint search(UndoneStatement statement, Candidates.Choice choice) {
        Candidates candidates = statement
                .rows()
                .map(kind -> new CandidateSearch(repository, log, path, rows).find(statement, kind))
                .orElseGet(() -> removals.find(statement));
        // The list must not offer the positions of another branch.
        candidates.listed().stream()
                .map(candidates.position())
                .max(Lsn::compareTo)
                .ifPresent(this::requireOneBranchFrom);
        RemovedObjects chosen = candidates.isCertain() ? candidates.listed().get(0) : choice.of(candidates);
        return withLaterCommits(
                chosen,
                candidates.position().apply(chosen),
                candidates.listed().stream()
                        .filter(other ->
                                statement.rows().isEmpty() && other.lsn().isBefore(chosen.lsn()))
                        .map(other -> new TurningPoint.Other(
                                other, candidates.position().apply(other)))
                        .toList());
    }

    /** Fails if this system's WAL, in which the statement was not found, has a gap or removes something whose name is not known. */
    private void requireNoLaterOne(UndoneStatement statement, String hint) {
        removals.doubts(statement, Lsn.INVALID, Lsn.INVALID).stream()
                .findFirst()
                .ifPresent(doubt -> {
                    throw new RefusedForSafety(
                            "a " + statement + " was found, but there may be a later one: " + doubt, hint);
                });
    }

    /** The search reads the segments that were stored first. Their positions mean nothing on another branch, which may have a later statement too. */
    private void requireOneBranchFrom(Lsn position) {
        Branches.firstInDoubt(inventory, TimelinePath.of(path.history()), position, path.size())
                .ifPresent(conflict -> {
                    throw new RefusedForSafety(
                            "a statement was found at " + position
                                    + ", but WAL from there on was written more than once, and only the"
                                    + " branch that was stored first was searched",
                            "name the moment with --time instead"
                                    + (conflict.isDecided() || conflict.stored() == null
                                            ? ""
                                            : ". If that branch is production: "
                                                    + ShownCommand.of("timeline", "--keep-branch", conflict.stored())));
                });
    }

    /** Counts the transactions that were committed after a position, without the one that removed the object. */
    private TurningPoint withLaterCommits(RemovedObjects removed, Lsn position, List<TurningPoint.Other> others) {
        requireOneBranchFrom(position);
        AtomicLong later = new AtomicLong();
        AtomicReference<@Nullable Instant> until = new AtomicReference<>();
        BiConsumer<Long, Instant> add = (commits, last) -> {
            later.addAndGet(commits);
            until.updateAndGet(known -> known == null || last.isAfter(known) ? last : known);
        };
        awaitEach(log.forwards(path.between(position, LogSpan.END), facts -> facts.ends() != null), found -> {
            LogFacts.Ends ends = requireNonNull(found.facts().ends());
            // The records around the removal are read one by one. The commit of a DROP DATABASE can be in the next
            // segment.
            if (!found.segment().start(path.size()).isAfter(removed.segment().end(path.size()))) {
                awaitDone(log.records(found.segment(), record -> {
                    if (!record.start().lsn().isBefore(position)
                            && !record.start().lsn().equals(removed.lsn())
                            && record.xid() != removed.xid()) {
                        EndRecord.commit(record).ifPresent(commit -> add.accept(1L, commit.time()));
                    }
                }));
            } else if (ends.commits() > 0) {
                add.accept(ends.commits(), ends.to());
            }
        });
        return new TurningPoint(
                repository, log.system(), removed, position, path.timeline(), later.get(), until.get(), others, end);
    }
}
