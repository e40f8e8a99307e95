package io.tidemark.pipeline.postgres.wal.heap;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The system catalogs with the names of objects. The numbers are those of their files, until VACUUM FULL or REINDEX gives them
 * new ones.
 */
public enum NamingCatalog {
    /** {@code pg_database}, which all databases share. */
    DATABASE(1262, 2672, 2671, 0),
    /** {@code pg_namespace}. */
    SCHEMA(2615, 2685, 2684, 0),
    /** {@code pg_class}. */
    RELATION(1259, 2662, 2663, 3455);

    /**
     * The relation map, which says in which files the most basic catalogs are. There is one in {@code global} and one in the
     * directory of each database.
     *
     * <p>Source: PostgreSQL 15 to 19, utils/cache/relmapper.c.
     */
    public static final String MAP = "pg_filenode.map";

    private static final int MAP_MAGIC = 0x592717;

    private final long table;
    private final long indexOfOids;
    private final long indexOfNames;
    private final long indexOfFiles;

    NamingCatalog(long table, long indexOfOids, long indexOfNames, long indexOfFiles) {
        this.table = table;
        this.indexOfOids = indexOfOids;
        this.indexOfNames = indexOfNames;
        this.indexOfFiles = indexOfFiles;
    }

    /** Returns the catalog's OID, which is also the number of its first file. */
    public long table() {
        return table;
    }

    long indexOfOids() {
        return indexOfOids;
    }

    long indexOfNames() {
        return indexOfNames;
    }

    long indexOfFiles() {
        return indexOfFiles;
    }

    /**
     * Returns the number of the catalog's file; empty if the map does not contain it, as for {@code pg_namespace}.
     *
     * @param map content of {@link #MAP}
     */
    public OptionalLong fileIn(byte[] map) {
        Long file = filesIn(ByteBuffer.wrap(map)).get(table);
        return file == null ? OptionalLong.empty() : OptionalLong.of(file);
    }

    /**
     * Returns the files of these catalogs and of their indexes by OID, as far as a relation map has them.
     *
     * @param map content of {@link #MAP}, lent
     */
    public static Map<Long, Long> filesIn(ByteBuffer map) {
        Map<Long, Long> files = allFilesIn(map);
        files.keySet().removeIf(oid -> Arrays.stream(values()).noneMatch(catalog -> catalog.has(oid)));
        return files;
    }

    /** Does the same for all catalogs in the map. Empty if the content is not a relation map. */
    public static Map<Long, Long> allFilesIn(ByteBuffer map) {
        ByteBuffer in = map.slice().order(ByteOrder.LITTLE_ENDIAN);
        Map<Long, Long> files = new TreeMap<>();
        if (in.limit() >= 8 && in.getInt(0) == MAP_MAGIC) {
            int count = in.getInt(4);
            for (int i = 0; i < count && 8 * (i + 2) <= in.limit(); i++) {
                files.put(CatalogRow.oid(in, 8 + 8 * i), CatalogRow.oid(in, 12 + 8 * i));
            }
        }
        return files;
    }

    /** Whether an OID is that of the catalog, or of one of the indexes that names are read from. */
    public boolean has(long oid) {
        return oid != 0 && (oid == table || oid == indexOfOids || oid == indexOfNames || oid == indexOfFiles);
    }

    static boolean isIndex(long file) {
        return Arrays.stream(values()).anyMatch(one -> one.has(file) && one.table != file);
    }

    static Optional<NamingCatalog> ofTable(long file) {
        return Arrays.stream(values()).filter(one -> one.table == file).findFirst();
    }
}
