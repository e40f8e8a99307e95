package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Removal;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.ObjectData;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.TableNames.Id;
import io.tidemark.pipeline.search.names.Truncations.Truncation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the truncations of partitioned tables, which have no file. Such a table counts as truncated if a transaction has locked it exclusively, and
 * has truncated one of its partitions. Blocks. For one thread.
 */
final class TruncatedParents {
    private final ArchivedLog log;
    private final List<LogSpan> way;
    private final NameSources.Stretch stretch;
    private final NameSources.Names names;
    private final Function<Removal, List<Truncation>> ofFiles;
    private final Set<Id> partitioned = new HashSet<>();

    /** By the position of each commit, the wanted tables above those that it has truncated. Null until it is needed. */
    private @Nullable Map<Lsn, Map<Long, Truncation>> above;

    TruncatedParents(
            ArchivedLog log,
            List<LogSpan> way,
            NameSources.Stretch stretch,
            NameSources.Names names,
            WantedName wanted,
            Function<Removal, List<Truncation>> ofFiles) {
        this.log = log;
        this.way = way;
        this.stretch = stretch;
        this.names = names;
        this.ofFiles = ofFiles;
        names.versions().objects().forEach((key, all) -> {
            if (key.catalog() == NamingCatalog.RELATION
                    && all.get(0).relation().kind() == RelationKind.PARTITIONED_TABLE
                    && (wanted.what() == WantedName.What.ANYTHING
                            || all.stream()
                                    .anyMatch(one -> ServerEncoding.mayBeGuessedAs(
                                            wanted.name(), one.row().name())))) {
                partitioned.add(new Id(key.database(), key.oid()));
            }
        });
    }

    List<Truncation> of(Removal removal) {
        if (partitioned.stream().noneMatch(table -> table.database() == removal.database())) {
            return List.of();
        }
        above = above == null ? followPartitions() : above;
        Map<Long, Truncation> found = new HashMap<>(above.getOrDefault(removal.lsn(), Map.of()));
        if (!new HashSet<>(removal.locked()).containsAll(found.keySet())) {
            found.keySet().retainAll(allLocks(removal));
        }
        return List.copyOf(found.values());
    }

    /** Reads the segments that change {@code pg_inherits}, and looks at the parents when it passes each commit. */
    private Map<Lsn, Map<Long, Truncation>> followPartitions() {
        NavigableMap<Lsn, Removal> waiting = new TreeMap<>();
        names.segments().stream()
                .flatMap(segment -> segment.facts().removals().stream())
                .filter(removal -> !ofFiles.apply(removal).isEmpty())
                .forEach(removal -> waiting.put(removal.lsn(), removal));
        Inheritance inheritance =
                new TableNames(names.versions(), names.links(), names.backedUp()).inheritance(stretch);
        Set<Long> files = inheritance.files();
        Map<Lsn, Map<Long, Truncation>> found = new HashMap<>();
        Consumer<Lsn> answerBefore = end -> {
            Map<Lsn, Removal> passed = waiting.headMap(end);
            passed.forEach((at, removal) -> found.put(at, parents(removal, inheritance)));
            passed.clear();
        };
        List<LogSpan> spans =
                LogSpan.between(way, stretch.namesFrom(), waiting.lastKey().plus(1), log.segmentSize());
        awaitEach(log.forwards(spans, facts -> facts.xids() != null), segment -> {
            if (Stream.of(RowChange.Kind.values())
                            .anyMatch(kind -> segment.facts().changed().mayChange(kind, files))
                    || LoggedOutcomes.mayEndIn(segment.facts(), inheritance.openTransactions())) {
                awaitDone(log.recordsIfReadable(
                        segment.segment(), record -> take(record, inheritance, answerBefore), files::contains));
            }
        });
        answerBefore.accept(LogSpan.END);
        return found;
    }

    private static void take(WalRecord record, Inheritance inheritance, Consumer<Lsn> answerBefore) {
        RowChange change = RowChange.of(record);
        if (change != null) {
            inheritance.take(record, change.file(), (parent, child) -> {});
        }
        EndRecord.of(record).ifPresent(end -> {
            answerBefore.accept(end.lsn());
            if (end.isCommit()) {
                inheritance.commit(
                        record, end.xids(), () -> answerBefore.accept(end.lsn().plus(1)));
            } else {
                inheritance.rollBack(end.xids());
            }
        });
    }

    private Map<Long, Truncation> parents(Removal removal, Inheritance inheritance) {
        Map<Long, Truncation> found = new HashMap<>();
        for (Truncation one : ofFiles.apply(removal)) {
            Id table = new Id(removal.database(), one.table());
            inheritance.everAbove(table).stream()
                    .filter(partitioned::contains)
                    .filter(parent -> inheritance.isBelow(table, Set.of(parent), one.at()) != Inheritance.Below.NO)
                    .forEach(parent -> found.put(parent.number(), new Truncation(parent.number(), one.at())));
        }
        return found;
    }

    /** The metadata of a commit has only the locks that its own segment records. */
    private Set<Long> allLocks(Removal removal) {

        List<WalSegmentName> segments = Await.awaitList(log.backwards(
                        LogSpan.between(way, stretch.namesFrom(), removal.lsn().plus(1), log.segmentSize()),
                        facts -> mayHaveLocks(facts, removal.xid()))
                .map(SegmentLog::segment));
        Set<Long> locked = new HashSet<>(removal.locked());
        Set<Long> xids = new HashSet<>();
        List<ObjectData.ExclusiveLock> locks = new ArrayList<>();
        for (WalSegmentName segment : segments.size() > 1 ? segments : List.<WalSegmentName>of()) {
            awaitDone(log.records(segment, record -> {
                if (record.start().lsn().equals(removal.lsn())) {
                    EndRecord.commit(record).ifPresent(commit -> xids.addAll(commit.xids()));
                } else if (record.resourceManager().equals(RmgrId.STANDBY)
                        && MainData.of(record) instanceof ObjectData.ExclusiveLocks taken) {
                    locks.addAll(taken.locks());
                }
            }));
            locks.stream().filter(lock -> xids.contains(lock.xid())).forEach(lock -> locked.add(lock.relation()));
            locks.clear();
        }
        return locked;
    }

    /** The checkpoint of the stretch's backup records the earlier locks again, in a segment that may have no transaction. */
    private boolean mayHaveLocks(LogFacts facts, long xid) {
        return (facts.xids() != null && facts.xids().greatest() >= xid)
                || facts.checkpoints().stream().anyMatch(one -> one.redo().equals(stretch.namesFrom()));
    }
}
