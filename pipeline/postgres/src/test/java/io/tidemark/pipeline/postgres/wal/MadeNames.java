package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Adds records with which PostgreSQL 17 creates and renames objects. */
public final class MadeNames {
    private static final int INSERT = 0x00;
    private static final int UPDATE = 0x20;
    private static final int PREFIX_AND_SUFFIX = 0x60;

    private final MadeWal wal;
    /** Number of the last row in the first page. */
    private int row;

    public MadeNames(MadeWal wal) {
        this.wal = wal;
    }

    /**
     * Adds the row in {@code pg_class} that CREATE TABLE, CREATE INDEX and similar commands write.
     *
     * @param kind as in {@code relkind}
     */
    public Lsn relation(int xid, int database, int oid, int schema, String name, char kind) {
        return rewriting(xid, database, oid, schema, name, kind, 0);
    }

    /** Adds the row of the temporary copy that a rewriting command makes of a relation. */
    public Lsn rewriting(int xid, int database, int oid, int schema, String name, char kind, int rewritten) {
        return inserted(xid, database, 1259, pgClass(oid, schema, name, kind, rewritten));
    }

    /** Makes one table a partition of another. */
    public Lsn attach(int xid, int database, int child, int parent) {
        return inserted(
                xid,
                database,
                2611,
                MadeWal.little(16).putInt(child).putInt(parent).putInt(1).array());
    }

    /** Writes one record for each row. */
    public void rows(int xid, int database, int file, RowChange.Kind kind, int rows) {
        int operation = switch (kind) {
            case INSERTED -> INSERT;
            case UPDATED -> 0x40;
            case DELETED -> 0x10;
        };
        for (int i = 0; i < rows; i++) {
            wal.parts(10, operation, xid, record(database, file, new byte[8], new byte[14]));
        }
    }

    /** Writes a delete with flags: 0x08 takes back a speculative insert, 0x10 moves the row to another partition. */
    public void delete(int xid, int database, int file, int flags) {
        wal.parts(
                10,
                0x10,
                xid,
                record(
                        database,
                        file,
                        new byte[8],
                        MadeWal.little(8).put(7, (byte) flags).array()));
    }

    /** Writes one record that inserts many rows, as COPY does. */
    public void copy(int xid, int database, int file, int rows) {
        wal.parts(
                9,
                0xD0,
                xid,
                record(
                        database,
                        file,
                        new byte[8],
                        MadeWal.little(4).putShort(2, (short) rows).array()));
    }

    public Lsn schema(int xid, int database, int oid, String name) {
        return inserted(xid, database, 2615, named(oid, name, 80).array());
    }

    public Lsn database(int xid, int oid, String name) {
        return inserted(xid, 0, 1262, named(oid, name, 120).array());
    }

    /**
     * Adds an update as ALTER TABLE RENAME or TRUNCATE writes it: a record with only the differences, and the new index
     * entries.
     */
    public void changed(int xid, int database, int oid, int schema, String name, int file) {
        row++;
        byte[] difference = "ence".getBytes(StandardCharsets.UTF_8);
        wal.parts(
                10,
                UPDATE,
                xid,
                record(
                        database,
                        1259,
                        MadeWal.little(9 + difference.length)
                                .putShort((short) 10)
                                .putShort((short) 20)
                                .putInt(0)
                                .put((byte) 24)
                                .put(difference)
                                .array(),
                        MadeWal.little(14)
                                .putInt(xid)
                                .putShort((short) 1)
                                .put((byte) 0)
                                .put((byte) PREFIX_AND_SUFFIX)
                                .putInt(0)
                                .putShort((short) row)
                                .array()));
        entry(xid, database, 2662, MadeWal.little(8).putInt(oid).array());
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        int aligned = (text.length + 4) / 4 * 4;
        entry(
                xid,
                database,
                2663,
                MadeWal.little(aligned + 4).put(text).putInt(aligned, schema).array());
        entry(xid, database, 3455, MadeWal.little(8).putInt(0).putInt(file).array());
    }

    /** Returns the columns of a row in {@code pg_class}. */
    public static byte[] pgClass(int oid, int schema, String name, char kind, int rewritten) {
        return named(oid, name, 144)
                .putInt(68, schema)
                .putInt(88, oid)
                .put(114, (byte) 'p')
                .put(115, (byte) kind)
                .putInt(128, rewritten)
                .array();
    }

    private static ByteBuffer named(int oid, String name, int bytes) {
        return MadeWal.little(bytes).putInt(oid).put(name.getBytes(StandardCharsets.UTF_8));
    }

    private Lsn inserted(int xid, int database, int catalog, byte[] columns) {
        row++;
        byte[] header = MadeWal.little(6).putInt(0).put((byte) 24).array();
        return wal.parts(
                10,
                INSERT,
                xid,
                record(
                        database,
                        catalog,
                        MadeWal.join(header, columns),
                        MadeWal.little(3).putShort((short) row).array()));
    }

    private void entry(int xid, int database, int index, byte[] key) {
        byte[] pointer = MadeWal.little(8)
                .putInt(0)
                .putShort((short) row)
                .putShort((short) (8 + key.length))
                .array();
        wal.parts(11, INSERT, xid, record(database, index, MadeWal.join(pointer, key), new byte[2]));
    }

    private static byte[] record(int database, int file, byte[] data, byte[] main) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(MadeWal.little(20)
                .put((byte) 0)
                .put((byte) 0x20)
                .putShort((short) data.length)
                .putInt(database == 0 ? 1664 : 1663)
                .putInt(database)
                .putInt(file)
                .putInt(0)
                .array());
        all.writeBytes(MadeWal.mainDataHeader(main.length));
        all.writeBytes(data);
        all.writeBytes(main);
        return all.toByteArray();
    }
}
