package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.pipeline.postgres.SqlText;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The statements with which a script loads although {@code pg_tde.enforce_encryption} is on. That setting refuses plain tables, but also
 * every ALTER of a sequence, a view, an index or a partitioned table without partitions. So a script turns it off for its own session, and
 * then makes only tables of {@code tde_heap}. Pure. Source: pg_tde 2.2, {@code checkEncryptionStatus} (pg_tde_event_capture.c).
 */
public final class EnforcedEncryption {
    public static final String SETTING = "pg_tde.enforce_encryption";

    /** A condition in SQL. The setting has no effect in a database without the extension. */
    public static final String IS_ON = "current_setting('" + SETTING
            + "', true) = 'on' AND EXISTS (SELECT FROM pg_catalog.pg_am WHERE amname = 'tde_heap')";

    private static final String WAS_ON = "current_setting('tidemark.encrypts')::boolean";

    private static final String SUSPEND = """
        BEGIN
            -- This setting of pg_tde would also refuse to alter sequences, views and indexes. The script encrypts its tables itself.
            PERFORM set_config('tidemark.encrypts', coalesce(%1$s, false)::text, %4$b);
            IF %2$s THEN
                IF has_parameter_privilege('%3$s', 'SET') THEN PERFORM set_config('%3$s', 'off', %4$b); END IF;
            END IF;
        END""";

    private static final String ENCRYPT = "BEGIN IF " + WAS_ON
            + " THEN PERFORM set_config('default_table_access_method', 'tde_heap', %b); END IF; END";

    /** Turns the setting off until the end of the transaction, if the role may do that. The tables of that transaction are encrypted. */
    public static final String FOR_TRANSACTION =
            ScriptText.block(String.format(Locale.ROOT, SUSPEND, IS_ON, WAS_ON, SETTING, true))
                    + ScriptText.block(String.format(Locale.ROOT, ENCRYPT, true));

    /** Turns the setting off until {@link #AT_THE_END}, if the role may do that. */
    static final String AT_THE_BEGINNING =
            ScriptText.block(String.format(Locale.ROOT, SUSPEND, IS_ON, WAS_ON, SETTING, false));

    static final String AT_THE_END = ScriptText.block(String.format(
            Locale.ROOT,
            "BEGIN IF %1$s AND current_setting('%2$s', true) = 'off' THEN PERFORM set_config('%2$s', 'on', false); END IF; END",
            WAS_ON,
            SETTING));

    /** Lets the next table be encrypted, even if it was plain at the target. */
    static final String BEFORE_A_TABLE = ScriptText.block(String.format(Locale.ROOT, ENCRYPT, false));

    /** Fails if the setting is still on, because no partition could then be attached. */
    static final String BEFORE_PARTITIONS = ScriptText.block(String.format(Locale.ROOT, """
        BEGIN
            IF %1$s THEN
                RAISE insufficient_privilege USING
                    MESSAGE = '%2$s is on, so pg_tde would refuse to attach the partitions; nothing was changed',
                    HINT = format('Run the script as a superuser, or after GRANT SET ON PARAMETER %2$s TO %%I.', current_user);
            END IF;
        END""", IS_ON, SETTING));

    private static final String NAME = "(?:\"(?:[^\"]|\"\")*+\"|[^\\s\".;]++)";
    private static final Pattern OWNER =
            Pattern.compile("ALTER (?:TABLE|SEQUENCE|VIEW) (" + NAME + "\\." + NAME + ") OWNER TO (" + NAME + ");\n");

    private EnforcedEncryption() {}

    /**
     * Returns a line of pg_dump. If it sets the owner of a relation, it then runs only if that changes something. So an owner, who may not
     * turn the setting off, can load a table with its sequences and views.
     */
    static String withoutNeedlessAlter(String line) {
        Matcher owner = OWNER.matcher(line);
        return !owner.matches()
                ? line
                : ScriptText.block(String.format(
                        Locale.ROOT,
                        "BEGIN IF (SELECT relowner FROM pg_catalog.pg_class WHERE oid OPERATOR(pg_catalog.=) %s::pg_catalog.regclass)"
                                + " OPERATOR(pg_catalog.<>) %s::pg_catalog.regrole THEN\n%sEND IF; END",
                        SqlText.literal(owner.group(1)),
                        SqlText.literal(owner.group(2)),
                        line));
    }
}
