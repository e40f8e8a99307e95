package io.tidemark.pipeline.postgres.wal;

/**
 * The kinds of record that pg_tde writes, in the upper four bits of a record's info.
 *
 * <p>Source: pg_tde 2.2.0, src/include/access/pg_tde_xlog.h.
 */
public final class TdeOperation {
    public static final int CREATE_RELATION_KEY = 0x00;
    public static final int ADD_PRINCIPAL_KEY = 0x10;
    public static final int ROTATE_PRINCIPAL_KEY = 0x20;
    public static final int WRITE_KEY_PROVIDER = 0x30;
    public static final int INSTALL_EXTENSION = 0x40;
    public static final int DELETE_RELATION_KEY = 0x50;
    public static final int DELETE_PRINCIPAL_KEY = 0x60;

    private TdeOperation() {}
}
