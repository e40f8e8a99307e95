package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.scratch.DumpedSchema.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Puts pg_dump's definitions into an order that loads, and gives the search path of production to those that run the user's functions.
 *
 * @param userCode texts by which a definition calls a function, an operator or a domain of the user
 * @param attaching the beginnings of the statements that attach the tables, or their indexes, to parents that are not extracted
 */
record Definitions(List<String> userCode, List<String> attaching, ServerEncoding encoding) {
    private static final String USER_CODE = """
        SELECT format('%s.%I(', pronamespace::regnamespace, proname) FROM pg_proc
        WHERE oid >= 16384 AND prolang NOT IN (SELECT oid FROM pg_language WHERE lanname IN ('c', 'internal'))
        UNION SELECT format('OPERATOR(%s.%s)', oprnamespace::regnamespace, oprname) FROM pg_operator
        WHERE oid >= 16384 AND oprcode IN (SELECT oid FROM pg_proc WHERE probin IS NULL)
        UNION SELECT '::' || oid::regtype FROM pg_type WHERE oid >= 16384 AND typtype = 'd'""";

    private static final String ATTACHING = """
        WITH tables AS (SELECT unnest(%s)::oid AS oid),
        own AS (TABLE tables UNION SELECT indexrelid FROM pg_index WHERE indrelid IN (TABLE tables))
        SELECT DISTINCT CASE relkind WHEN 'p' THEN 'ALTER TABLE ONLY ' ELSE 'ALTER INDEX ' END || inhparent::regclass || ' ATTACH PARTITION '
        FROM pg_inherits JOIN pg_class c ON c.oid = inhparent
        WHERE inhrelid IN (TABLE own) AND inhparent NOT IN (TABLE own) AND relkind IN ('p', 'I')""";

    /** PostgreSQL looks into the functions of these objects when it creates them. */
    private static final Set<String> WITH_EXPRESSIONS = Set.of("TABLE", "INDEX", "CONSTRAINT", "CHECK CONSTRAINT");

    /** These use the expressions of other objects, and have only names with schemas themselves. */
    private static final Set<String> CHECKING = Set.of("TABLE ATTACH", "INDEX ATTACH", "FK CONSTRAINT");

    private static final Set<String> WITH_ROWS = Set.of("TABLE", "MATERIALIZED VIEW");

    private static final Set<String> KEYS = Set.of("INDEX", "CONSTRAINT", "INDEX ATTACH");

    private static final String INDEX = """
        BEGIN
            EXECUTE %s;
        EXCEPTION WHEN undefined_function OR undefined_object OR undefined_table THEN
            RAISE WARNING 'an index is not brought back: %%', SQLERRM USING DETAIL = %s,
                HINT = 'Give its function a path with ALTER FUNCTION ... SET search_path, and then create the index.';
        END""";

    /** When a partition is attached to a parent that is not extracted. */
    enum Attach {
        BEFORE_ROWS,
        AFTER_ROWS
    }

    /** The two parts of a script between which the rows are loaded. */
    record Parts(String before, String after) {}

    static Definitions of(PostgresConnection session, List<String> tables) {
        return new Definitions(
                awaitList(session.rows(USER_CODE).map(row -> value(row, 0))),
                awaitList(session.rows(String.format(Locale.ROOT, ATTACHING, ScriptText.relations(tables)))
                        .map(row -> value(row, 0))),
                session.encoding());
    }

    /**
     * A partition needs its keys before it is attached. Otherwise the parent gives it keys, and its own ones collide with them. ATTACH
     * PARTITION also attaches the indexes.
     *
     * <p>An index with a function of the user is made while its table is empty. From PostgreSQL 17 on, CREATE INDEX ignores the search
     * path, and COPY does not.
     *
     * @param dependents statements that need the keys, and that rules and policies may need
     */
    Parts arrange(
            DumpedSchema preData, DumpedSchema postData, Attach attach, Privileges privileges, String dependents) {
        Predicate<Entry> attaches = entry ->
                entry.type().endsWith(" ATTACH") && attaching.stream().anyMatch(text -> entry.contains(text, encoding));
        List<Entry> before = new ArrayList<>(
                preData.entries().stream().filter(attaches.negate()).toList());
        List<Entry> after = new ArrayList<>();
        List<Entry> rest = new ArrayList<>();
        for (Entry entry : postData.entries().stream().filter(attaches.negate()).toList()) {
            if (!KEYS.contains(entry.type())) {
                rest.add(entry);
            } else {
                (attach == Attach.BEFORE_ROWS || hasUserCode(entry) ? before : after).add(entry);
            }
        }
        (attach == Attach.BEFORE_ROWS ? before : after)
                .addAll(preData.entries().stream().filter(attaches).toList());
        return new Parts(
                preData.head() + "\n" + text(before, privileges) + preData.tail(),
                postData.head() + "\n" + text(after) + dependents + text(rest) + postData.tail());
    }

    private boolean hasUserCode(Entry entry) {
        return WITH_EXPRESSIONS.contains(entry.type())
                && userCode.stream().anyMatch(text -> entry.contains(text, encoding));
    }

    /** Returns the statements that make relations, and give them exactly their privileges. */
    String text(List<Entry> entries, Privileges privileges) {
        Predicate<Entry> grants = entry -> entry.type().equals("ACL");
        return text(entries.stream().filter(grants.negate()).toList())
                + privileges.around(text(entries.stream().filter(grants).toList()));
    }

    private String text(List<Entry> entries) {
        return entries.stream()
                .map(entry ->
                        entry.placement() + (WITH_ROWS.contains(entry.type()) ? EnforcedEncryption.BEFORE_A_TABLE : "")
                                + statements(entry) + "\n")
                .collect(Collectors.joining());
    }

    private String statements(Entry entry) {
        String own = entry.statements();
        if (!CHECKING.contains(entry.type()) && !hasUserCode(entry)) {
            return own;
        }
        // PostgreSQL 17 cannot create every index that it can keep. The rows matter more.
        String guarded = entry.type().equals("INDEX")
                ? ScriptText.block(
                        String.format(Locale.ROOT, INDEX, ScriptText.dollarQuoted(own.strip()), literal(own.strip())))
                : own;
        return ScriptText.PATH_FOR_DEFINITIONS + guarded + ScriptText.SAFE_PATH;
    }
}
