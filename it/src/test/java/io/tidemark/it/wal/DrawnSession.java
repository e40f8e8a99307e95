package io.tidemark.it.wal;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.wal.ChangeLedger.Entry;
import io.tidemark.it.wal.ChangeLedger.Kind;
import io.tidemark.it.wal.ChangeLedger.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A client that notes what the server reports about its statements, and gives that to the ledger if its transaction commits. */
final class DrawnSession implements AutoCloseable {
    private static final String TABLES = """
            SELECT c.oid || ' ' || n.nspname || '.' || c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE c.relkind IN ('r', 'p') AND c.oid >= 16384 AND c.relnamespace <> 11 AND %s ORDER BY c.relname, n.nspname""";
    private static final String PARENTS = """
            c.oid IN (WITH RECURSIVE up(oid) AS (SELECT inhparent FROM pg_inherits WHERE inhrelid = %d
            UNION SELECT inhparent FROM pg_inherits, up WHERE inhrelid = up.oid) SELECT oid FROM up)""";

    private static final String BELOW = """
            c.oid IN (WITH RECURSIVE down(oid) AS (SELECT %d::oid UNION SELECT inhrelid FROM pg_inherits, down
            WHERE inhparent = down.oid AND NOT inhdetachpending) SELECT oid FROM down)""";

    private final Connection session;
    private final ChangeLedger ledger;
    private final List<Entry> entries = new ArrayList<>();

    /** How many entries there were at each savepoint. */
    private final Deque<Integer> savepoints = new ArrayDeque<>();

    /** The tables that existed before the transaction. The loss of others is no event. */
    private final Set<Long> older = new HashSet<>();

    private boolean isOpen;

    /** A transaction that waits for COMMIT PREPARED. */
    record Prepared(long xid, String database, List<Entry> entries) {}

    DrawnSession(Connection session, ChangeLedger ledger) throws SQLException {
        this.session = session;
        this.ledger = ledger;
        run("SET lock_timeout = '15ms'");
    }

    boolean isOpen() {
        return isOpen;
    }

    void run(String sql) throws SQLException {
        Cluster.execute(session, sql);
    }

    List<String> texts(String sql) throws SQLException {
        return Cluster.texts(session, sql);
    }

    List<Table> tables() throws SQLException {
        return tables("true");
    }

    private List<Table> tables(String condition) throws SQLException {
        return texts(TABLES.formatted(condition)).stream()
                .map(line -> line.split(" ", -1))
                .map(words -> new Table(Long.parseLong(words[0]), words[1]))
                .toList();
    }

    List<Table> parents(long oid) throws SQLException {
        return tables(PARENTS.formatted(oid));
    }

    void begin() throws SQLException {
        older.addAll(tables().stream().map(Table::oid).toList());
        run("BEGIN");
        isOpen = true;
    }

    /** @param statement an INSERT, UPDATE or DELETE without RETURNING */
    void changeRows(int step, Kind kind, String statement) throws SQLException {
        for (String line : texts("WITH changed AS (" + statement
                + " RETURNING tableoid AS oid) SELECT oid || ' ' || count(*) FROM changed GROUP BY oid")) {
            String[] words = line.split(" ", -1);
            List<Table> withParents = new ArrayList<>(tables("c.oid = " + words[0]));
            for (Table parent : parents(Long.parseLong(words[0]))) {
                // A statement on the parent would wait like this for a rename that is open.
                run("LOCK ONLY " + parent.name() + " IN ACCESS SHARE MODE");
                withParents.add(parent);
            }
            entries.add(new Entry(step, kind, withParents, Long.parseLong(words[1])));
        }
    }

    void define(int step, String ddl) throws SQLException {
        List<Table> before = tables();
        run(ddl);
        tables().stream()
                .filter(table -> !before.contains(table))
                .forEach(table -> entries.add(new Entry(step, Kind.NAMED, List.of(table), 0)));
    }

    void drop(int step, Table table) throws SQLException {
        List<Table> before = tables();
        run("DROP TABLE " + table.name() + " CASCADE");
        Set<Long> left = tables().stream().map(Table::oid).collect(Collectors.toSet());
        before.stream().filter(one -> !left.contains(one.oid())).forEach(one -> lost(step, Kind.DROPPED, one));
    }

    void truncate(int step, Table table) throws SQLException {
        List<Table> emptied = tables(BELOW.formatted(table.oid()));
        run("TRUNCATE " + table.name());
        // A partitioned table has no rows of its own, so it loses something only through a partition that is older than
        // the transaction.
        boolean hasOldFile = tables(BELOW.formatted(table.oid()) + " AND relkind = 'r'").stream()
                .anyMatch(one -> older.contains(one.oid()));
        for (Table one : emptied) {
            boolean hasFile = !texts("SELECT 1 FROM pg_class WHERE relkind = 'r' AND oid = " + one.oid())
                    .isEmpty();
            List<Table> line = new ArrayList<>(List.of(one));
            line.addAll(parents(one.oid()));
            entries.add(new Entry(
                    step,
                    Kind.TRUNCATED,
                    line,
                    older.contains(one.oid()) && (hasFile || (one.equals(table) && hasOldFile)) ? 1 : 0));
        }
    }

    void dropColumn(int step, Table table) throws SQLException {
        run("ALTER TABLE " + table.name() + " ADD IF NOT EXISTS extra integer; ALTER TABLE " + table.name()
                + " DROP extra");
        lost(step, Kind.COLUMN_DROPPED, table);
    }

    /** Returns whether the open transaction has dropped or truncated something. */
    boolean hasLosses() {
        return hasLosses(entries);
    }

    static boolean hasLosses(List<Entry> all) {
        return all.stream().anyMatch(entry -> entry.kind() == Kind.DROPPED || entry.kind() == Kind.TRUNCATED);
    }

    /** An entry has one row if a search must report it. */
    private void lost(int step, Kind kind, Table table) {
        entries.add(new Entry(step, kind, List.of(table), older.contains(table.oid()) ? 1 : 0));
    }

    void savepoint() throws SQLException {
        run("SAVEPOINT drawn");
        savepoints.push(entries.size());
    }

    void release() throws SQLException {
        run("RELEASE drawn");
        savepoints.pop();
    }

    /** Rolls back to the last savepoint, or the whole transaction if it has none. */
    void undo() throws SQLException {
        if (savepoints.isEmpty()) {
            end("ROLLBACK");
        } else {
            run("ROLLBACK TO drawn; RELEASE drawn");
            entries.subList(savepoints.pop(), entries.size()).clear();
        }
    }

    void commit() throws SQLException {
        ledger.commit(xid(), entries);
        end("COMMIT");
    }

    Prepared prepare() throws SQLException {
        Prepared prepared = new Prepared(xid(), session.getCatalog(), List.copyOf(entries));
        end("PREPARE TRANSACTION '" + prepared.xid() + "'");
        return prepared;
    }

    private long xid() throws SQLException {
        return Long.parseLong(Cluster.text(session, "SELECT pg_current_xact_id()::xid"));
    }

    private void end(String statement) throws SQLException {
        run(statement);
        isOpen = false;
        entries.clear();
        savepoints.clear();
        older.clear();
    }

    @Override
    public void close() throws SQLException {
        session.close();
    }
}
