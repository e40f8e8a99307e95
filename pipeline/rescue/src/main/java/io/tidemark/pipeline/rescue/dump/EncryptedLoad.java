package io.tidemark.pipeline.rescue.dump;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.rescue.scratch.EnforcedEncryption;
import io.tidemark.pipeline.rescue.scratch.LoadGuard;
import java.util.List;
import java.util.Locale;

/**
 * Lets a dump load where {@code pg_tde.enforce_encryption} is on. pg_restore runs without that setting, for the reason that
 * {@link EnforcedEncryption} gives. The tables that were plain at the target are encrypted afterwards.
 *
 * @param guard the settings for all sessions that read rows
 * @param settings for the session of pg_restore, as {@code name=value}
 * @param after statements for the time after pg_restore
 */
record EncryptedLoad(List<String> guard, List<String> settings, List<String> after) {
    static final EncryptedLoad NONE = new EncryptedLoad(List.of(), List.of(), List.of());

    /** pg_restore makes a parent before its children. pg_tde accepts only that order here, because it alters no mixed tree. */
    private static final String PLAIN =
            "SELECT oid FROM pg_class c WHERE relkind IN ('r', 'm') AND relpersistence <> 't' AND %s"
                    + " AND relam NOT IN (SELECT oid FROM pg_am WHERE amname = 'tde_heap')"
                    + " AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e') ORDER BY oid";

    private static final String ENCRYPT = "DECLARE t regclass; BEGIN IF %s THEN FOR t IN %s"
            + " LOOP EXECUTE format('ALTER TABLE %%s SET ACCESS METHOD tde_heap', t); END LOOP; END IF; END";

    /** The scratch server reads a plain file with either access method. */
    private static final String MIXED = """
        WITH RECURSIVE tree (root, oid) AS (
            SELECT inhparent, inhparent FROM pg_inherits UNION SELECT root, inhrelid FROM pg_inherits JOIN tree ON inhparent = tree.oid)
        UPDATE pg_class c SET relam = tde.oid FROM pg_am tde, pg_am heap
        WHERE tde.amname = 'tde_heap' AND heap.amname = 'heap' AND relam = heap.oid AND relkind = 'r' AND c.oid IN (
            SELECT oid FROM pg_class WHERE %s) AND c.oid IN (
            SELECT oid FROM tree WHERE root IN (
                SELECT root FROM tree JOIN pg_class other USING (oid) WHERE other.relam = tde.oid AND other.relkind = 'r'))
        RETURNING c.oid::regclass::text""";

    /**
     * Also changes the scratch server, so that the dump calls the plain partitions and children of encrypted tables encrypted. pg_tde would
     * refuse to load such a mix.
     *
     * @param scope a condition on {@code pg_class} for the dumped tables, which also holds where they are loaded
     * @param enforced a condition in SQL under which the plain tables are encrypted
     */
    static EncryptedLoad of(PostgresConnection session, String scope, String enforced, Notes notes) {
        awaitDone(session.query("SET default_transaction_read_only = off"));
        notes.add(
                "these plain tables come back encrypted, because pg_tde cannot load them together with their encrypted relatives: ",
                String.format(Locale.ROOT, MIXED, scope));
        String plain = String.format(Locale.ROOT, PLAIN, scope);
        boolean hasPlain = notes.add(
                "these plain tables are encrypted after the load, if " + EnforcedEncryption.SETTING + " is on: ",
                "SELECT oid::regclass::text FROM (" + plain + ") plain");
        notes.all()
                .add("pg_tde does not encrypt temporary files, so the commands write none. If a large index fails with"
                        + " \"temp_file_limit\", drop what was loaded, " + LoadGuard.WAY_ON);
        return new EncryptedLoad(
                LoadGuard.SETTINGS,
                List.of(EnforcedEncryption.SETTING + "=off"),
                hasPlain
                        ? List.of("DO " + SqlText.dollarQuoted(String.format(Locale.ROOT, ENCRYPT, enforced, plain)))
                        : List.of());
    }
}
