package io.tidemark.pipeline.catalog.names;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.wal.WalRecord;
import io.tidemark.pipeline.wal.heap.CatalogChanges;
import io.tidemark.pipeline.wal.log.ChangedFiles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Says which tables are partitions or children of others, from rows of {@code pg_inherits}. Rows are only added, so a partition that was
 * detached can still count. A search then shows too much, but misses nothing. For one thread.
 */
public final class Inheritance {

    private final Map<TableNames.Id, Set<TableNames.Id>> children = new HashMap<>();

    /** The files of {@code pg_inherits} after VACUUM FULL. */
    private final Set<TableNames.Id> moved = new HashSet<>();

    /** @param row the columns of a row of {@code pg_inherits}, lent */
    void add(long database, ByteBuffer row) {
        ByteBuffer in = row.slice().order(ByteOrder.LITTLE_ENDIAN);
        if (in.limit() >= 2 * Integer.BYTES) {
            children.computeIfAbsent(
                            new TableNames.Id(database, Integer.toUnsignedLong(in.getInt(Integer.BYTES))),
                            parent -> new HashSet<>())
                    .add(new TableNames.Id(database, Integer.toUnsignedLong(in.getInt(0))));
        }
    }

    /** Notes a file that {@code pg_inherits} has at some time. */
    public void addFile(TableNames.Id file) {
        moved.add(file);
    }

    /** Returns the numbers of the files whose records {@link #take} needs with their block bytes. */
    public Set<Long> files() {
        Set<Long> files = new HashSet<>(Set.of(ChangedFiles.INHERITS));
        moved.forEach(file -> files.add(file.number()));
        return files;
    }

    /** Takes the next record, and returns whether it has given a table a parent. */
    public boolean take(WalRecord record) {
        if (!record.blockBytes().hasRemaining()) {
            return false;
        }
        RelFileLocator file = record.blocks().get(0).relation();
        if (file.relation() != ChangedFiles.INHERITS
                && !moved.contains(new TableNames.Id(file.database(), file.relation()))) {
            return false;
        }
        Optional<ByteBuffer> row = CatalogChanges.insertedRow(record);
        row.ifPresent(columns -> add(file.database(), columns));
        return row.isPresent();
    }

    /** Returns the tables together with their partitions and children, on all levels. */
    public Set<TableNames.Id> withChildren(Set<TableNames.Id> tables) {
        Set<TableNames.Id> all = new HashSet<>(tables);
        Deque<TableNames.Id> open = new ArrayDeque<>(tables);
        while (!open.isEmpty()) {
            for (TableNames.Id child : children.getOrDefault(open.pop(), Set.of())) {
                if (all.add(child)) {
                    open.push(child);
                }
            }
        }
        return all;
    }
}
