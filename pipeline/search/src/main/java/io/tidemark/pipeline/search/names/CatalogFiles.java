package io.tidemark.pipeline.search.names;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Follows the catalogs with names, and their indexes, into the files that VACUUM FULL, CLUSTER and REINDEX give them. A WAL record
 * has only the number of its file, so after that it looks like a record of any table. For one thread.
 *
 * <p>Source: PostgreSQL 15 to 19, utils/relmapper.h, xl_relmap_update.
 */
public final class CatalogFiles {

    /** Database, tablespace and length come before the map. */
    private static final int MAP_AT = 12;

    private final Set<NamingCatalog> followed;
    /** By file and then by database: the OID of the catalog or index. */
    private final Map<Long, Map<Long, Long>> moved = new HashMap<>();

    private final Set<Long> backedUp = new HashSet<>();

    public CatalogFiles(Set<NamingCatalog> followed) {
        this.followed = Set.copyOf(followed);
    }

    /** Takes a row from a backup. */
    public void addStored(CatalogChange row) {
        backedUp.add(row.database());
        add(row);
    }

    /** Takes a new row of a catalog. It matters only if it gives one of these catalogs a file. */
    public void add(CatalogChange change) {
        CatalogRow.Relation relation = change.row().relation();
        if (relation != null) {
            add(change.database(), change.row().oid(), relation.file());
        }
    }

    /** @param map content of {@link NamingCatalog#MAP}, lent */
    public void addMap(long database, ByteBuffer map) {
        NamingCatalog.filesIn(map).forEach((oid, file) -> add(database, oid, file));
    }

    private void add(long database, long oid, long file) {
        if (file != 0 && file != oid && isFirstFile(oid)) {
            moved.computeIfAbsent(file, any -> new HashMap<>()).put(database, oid);
        }
    }

    /** Whether one of the catalogs or indexes has this file until it is rewritten for the first time. */
    public boolean isFirstFile(long file) {
        return followed.stream().anyMatch(catalog -> catalog.has(file));
    }

    public boolean hasMoved() {
        return !moved.isEmpty();
    }

    /** Whether a catalog of any database has been moved into a file of this number. */
    public boolean isMoved(long file) {
        return moved.containsKey(file);
    }

    /** Returns the number that a catalog's file had at first. Other files keep their number. */
    public long firstNumber(RelFileLocator file) {
        Map<Long, Long> catalogs = moved.getOrDefault(file.relation(), Map.of());
        Long own = catalogs.get(file.database());
        if (own != null) {
            return own;
        }
        // A database that is newer than the backup has the file numbers of its template.
        return catalogs.isEmpty() || backedUp.contains(file.database())
                ? file.relation()
                : catalogs.values().iterator().next();
    }

    /** Takes the next record, and returns it as it would be if no catalog had been moved. */
    public WalRecord take(WalRecord record) {
        ByteBuffer main = record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN);
        if (record.resourceManager().equals(RmgrId.RELATION_MAP) && main.limit() > MAP_AT) {
            addMap(Integer.toUnsignedLong(main.getInt(0)), main.slice(MAP_AT, main.limit() - MAP_AT));
        }
        if (!record.blockBytes().hasRemaining()) {
            return record;
        }
        return new WalRecord(
                record.postgresMajor(),
                record.start(),
                record.end(),
                record.previous(),
                record.totalLength(),
                record.xid(),
                record.resourceManager(),
                record.info(),
                record.blocks().stream().map(this::inFirstFile).toList(),
                record.origin(),
                record.topLevelXid(),
                record.mainDataLength(),
                record.mainData(),
                record.blockBytes(),
                null);
    }

    private BlockReference inFirstFile(BlockReference block) {
        RelFileLocator file = block.relation();
        return new BlockReference(
                block.id(),
                new RelFileLocator(file.tablespace(), file.database(), firstNumber(file)),
                block.fork(),
                block.block(),
                block.initialization(),
                block.dataLength(),
                block.image());
    }
}
