package io.tidemark.it.wal;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.wal.ChangeLedger.Kind;
import io.tidemark.it.wal.ChangeLedger.Table;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Lets four clients in two databases take turns with rows, DDL, savepoints and prepared transactions. Between their statements come vacuums, backups and crashes. */
final class DrawnWork {
    private static final int CLIENTS = 4;

    /** Both begin with the same tables. Each has every second client. */
    private static final List<String> DATABASES = List.of("postgres", "shop_test");

    private static final int FIRST_TABLES = 7;
    private static final int FEWEST_TABLES = 8;

    private final Cluster cluster;
    private final PostgresServer server;
    private final Random random;
    private final DrawnStatements statements;
    private final ChangeLedger ledger = new ChangeLedger();
    private final List<DrawnSession> sessions = new ArrayList<>();
    private final List<DrawnSession.Prepared> prepared = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private CompletableFuture<?> backup = CompletableFuture.completedFuture(null);
    private int step;

    DrawnWork(Cluster cluster, PostgresServer server, Random random) {
        this.cluster = cluster;
        this.server = server;
        this.random = random;
        this.statements = new DrawnStatements(random);
    }

    /** Returns what was drawn, for the message of a failure. */
    String steps() {
        return String.join("\n", steps);
    }

    /** Does the work, and archives all its WAL. */
    ChangeLedger run(int count) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE DATABASE " + DATABASES.get(1));
        }
        connect();
        outside(0).run("CREATE TABLESPACE other LOCATION '" + cluster.newDirectory("other") + "'");
        StringBuilder first = new StringBuilder("CREATE SCHEMA shop");
        for (int i = 0; i < FIRST_TABLES; i++) {
            first.append("; ").append(statements.creation(i % 2 == 0 ? "public" : "shop"));
        }
        outside(0).run(first.toString());
        outside(1).run((cluster.isEncrypted() ? "CREATE EXTENSION pg_tde; " : "") + first);
        int firstBackup = random.nextInt(count / 2);
        for (step = 0; step < count; step++) {
            int drawn = random.nextInt(1000);
            if (step == firstBackup || drawn < 5) {
                backUp();
            } else if (drawn < 6) {
                crash();
            } else if (drawn < 130) {
                maintain();
            } else if (drawn < 200 && !prepared.isEmpty()) {
                endPrepared();
            } else {
                work(random.nextInt(CLIENTS));
            }
            noteTables();
        }
        return finish();
    }

    private ChangeLedger finish() throws SQLException {
        for (DrawnSession session : sessions) {
            if (session.isOpen()) {
                session.commit();
            }
        }
        while (!prepared.isEmpty()) {
            endPrepared();
        }
        backup.join();
        noteTables();
        disconnect();
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
        return ledger;
    }

    private void connect() throws SQLException {
        for (int i = 0; i < CLIENTS + DATABASES.size(); i++) {
            sessions.add(new DrawnSession(server.connect(DATABASES.get(i % 2)), ledger));
        }
    }

    private void disconnect() throws SQLException {
        for (DrawnSession session : sessions) {
            session.close();
        }
        sessions.clear();
    }

    /** Returns the session of a database that never has a transaction. */
    private DrawnSession outside(int database) {
        return sessions.get(CLIENTS + database);
    }

    private void noteTables() throws SQLException {
        Set<Table> all = new HashSet<>(outside(0).tables());
        all.addAll(outside(1).tables());
        ledger.seen(step, all);
    }

    private void note(String what) {
        steps.add(step + " " + what);
    }

    /** The clients go on during every third backup. */
    private void backUp() {
        backup.join();
        boolean isBeside = random.nextInt(3) == 0;
        note(isBeside ? "backup, while the work goes on" : "backup");
        backup = CompletableFuture.runAsync(() -> cluster.backup(server));
        if (!isBeside) {
            backup.join();
        }
    }

    /** Open transactions get no record of their end. */
    private void crash() throws SQLException {
        note("crash");
        backup.join();
        outside(0).run("SELECT pg_switch_wal()");
        server.stopWithItsCommands();
        disconnect();
        server.start();
        connect();
        outside(0).run("CHECKPOINT");
    }

    private void maintain() throws SQLException {
        DrawnSession outside = outside(random.nextInt(2));
        Table table = statements.oneOf(outside.tables());
        String statement = statements.maintenance(table.name(), parent(outside, table));
        note(statement);
        // VACUUM can also wait for an open transaction in ways that lock_timeout does not end.
        outside.run("SET statement_timeout = '3s'");
        try {
            outside.run(statement);
        } catch (SQLException refused) {
            note("refused: " + refused.getSQLState());
        }
        outside.run("RESET statement_timeout");
    }

    private String parent(DrawnSession session, Table table) throws SQLException {
        List<Table> parents = session.parents(table.oid());
        return statements.oneOf(parents.isEmpty() ? session.tables() : parents).name();
    }

    private void endPrepared() throws SQLException {
        DrawnSession.Prepared one = prepared.remove(random.nextInt(prepared.size()));
        boolean commits = random.nextInt(4) > 0;
        String statement = (commits ? "COMMIT" : "ROLLBACK") + " PREPARED '" + one.xid() + "'";
        note(statement);
        outside(DATABASES.indexOf(one.database())).run(statement);
        if (commits) {
            ledger.commit(one.xid(), one.entries());
        }
    }

    private void work(int client) throws SQLException {
        DrawnSession session = sessions.get(client);
        if (!session.isOpen()) {
            session.begin();
        }
        try {
            statement(client, session);
        } catch (SQLException refused) {
            note(client + " refused: " + refused.getSQLState());
            session.undo();
        }
        int end = session.isOpen() ? random.nextInt(100) : Integer.MAX_VALUE;
        if (end < 40) {
            note(client + " commit");
            session.commit();
        } else if (end < 48) {
            note(client + " rollback");
            session.undo();
        } else if (end < 52 && prepared.size() < CLIENTS - 1) {
            prepared.add(session.prepare());
            note(client + " prepare " + prepared.get(prepared.size() - 1).xid());
        } else if (end < 68) {
            note(client + " savepoint");
            session.savepoint();
        }
    }

    private void statement(int client, DrawnSession session) throws SQLException {
        List<Table> tables = session.tables();
        Table table = statements.oneOf(tables);
        String name = table.name();
        String schema = statements.oneOf(
                session.texts("SELECT nspname FROM pg_namespace WHERE nspname ~ '^(public|s)' ORDER BY 1"));
        int drawn = random.nextInt(100);
        if (drawn < 3) {
            note(client + " drop a column of " + name);
            session.dropColumn(step, table);
        } else if (drawn < 6) {
            String ddl = statements.change(name, statements.oneOf(tables).name(), parent(session, table), schema);
            note(client + " " + ddl + "; truncate");
            session.define(step, ddl);
            session.truncate(
                    step,
                    statements.oneOf(session.tables().stream()
                            .filter(one -> one.oid() == table.oid() || random.nextInt(8) == 0)
                            .toList()));
        } else if (drawn < 55) {
            changeRows(client, session, name);
        } else if (drawn < 58 && tables.size() > FEWEST_TABLES) {
            note(client + " drop " + name);
            session.drop(step, table);
        } else if (drawn < 62) {
            note(client + " truncate " + name);
            session.truncate(step, table);
        } else if (drawn < 63) {
            note(client + " release");
            session.release();
        } else if (drawn < 64 && !schema.equals("public") && hasNoOthersWithLosses(session)) {
            // Other clients see the new name only after the commit, and so does a search.
            note(client + " rename " + schema + ", commit");
            session.run(statements.schemaRename(schema));
            session.commit();
        } else {
            String ddl = drawn < 66
                    ? statements.creation(schema)
                    : statements.change(name, statements.oneOf(tables).name(), parent(session, table), schema);
            note(client + " " + ddl);
            session.define(step, ddl);
        }
    }

    /** The WAL does not say where in its transaction a drop was, so a search knows its schema by the names at the commit. */
    private boolean hasNoOthersWithLosses(DrawnSession own) {
        return sessions.stream().noneMatch(other -> !other.equals(own) && other.hasLosses())
                && prepared.stream().noneMatch(one -> DrawnSession.hasLosses(one.entries()));
    }

    private void changeRows(int client, DrawnSession session, String table) throws SQLException {
        Kind kind = statements.oneOf(List.of(Kind.INSERTED, Kind.INSERTED, Kind.UPDATED, Kind.DELETED));
        String some = " WHERE id % 3 = " + random.nextInt(3);
        String statement = switch (kind) {
            case UPDATED -> "UPDATE " + table + " SET note = 'changed'" + some;
            case DELETED -> "DELETE FROM " + table + some;
            // Some notes go into the TOAST table.
            default ->
                "INSERT INTO " + table + " (id, part, note) SELECT " + step * 100 + " + i, " + random.nextInt(3)
                        + ", CASE WHEN i = 7 THEN (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 300) n) END"
                        + " FROM generate_series(1, " + (1 + random.nextInt(60)) + ") i";
        };
        note(client + " " + kind + " " + table);
        session.changeRows(step, kind, statement);
    }
}
