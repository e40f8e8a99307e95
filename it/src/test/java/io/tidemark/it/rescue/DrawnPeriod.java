package io.tidemark.it.rescue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Draws a batch job on a {@link DrawnSchema}, with good work before, within and after its period. The twin gets only the good work. Transactions are open at both
 * ends of the period, segments are switched, and DDL comes at any time. One use.
 */
final class DrawnPeriod {
    private final UndoBench bench;
    private final Connection live;
    private final Connection twin;
    private final DrawnSchema schema;
    private final Random random;
    private final List<String> good = new ArrayList<>();
    private final List<Statement> unused = new ArrayList<>(List.of(Statement.values()));
    private final List<String> story = new ArrayList<>();
    private boolean isReloaded;
    private boolean mayRefuse;

    /** When a statement is in the way of an undo. */
    private enum Harm {
        NEVER,
        WITHIN,
        WITHIN_AND_AFTER;

        boolean isDone(When when) {
            return when == When.WITHIN ? this != NEVER : when == When.AFTER && this == WITHIN_AND_AFTER;
        }
    }

    private enum When {
        BEFORE,
        WITHIN,
        AFTER
    }

    private enum Statement {
        INDEX(Harm.NEVER, "CREATE INDEX ON @.item (price)"),
        ANALYZE(Harm.NEVER, "ANALYZE @.item"),
        GRANT(Harm.NEVER, "GRANT UPDATE ON @.item TO web; COMMENT ON TABLE @.item IS 'goods'"),
        DEFAULT(Harm.NEVER, "ALTER TABLE @.item ALTER mood DROP DEFAULT, ALTER name SET STATISTICS 5"),
        CONSTRAINT(Harm.NEVER, "ALTER TABLE @.item ADD CONSTRAINT numbered CHECK (id > 0)"),
        LABEL(Harm.NEVER, "ALTER TYPE @.mood RENAME VALUE 'glad' TO 'happy'"),
        OTHER_TABLE(Harm.NEVER, "TRUNCATE @.other; ALTER TABLE @.other ADD wide text"),
        NEW_PARTITION(Harm.NEVER, "CREATE TABLE @.fourth PARTITION OF @.item FOR VALUES IN (3)"),
        ADD_COLUMN(Harm.WITHIN, "ALTER TABLE @.item ADD extra integer DEFAULT 4"),
        VACUUM_FULL(Harm.WITHIN, "VACUUM FULL @.item"),
        RENAME_AND_BACK(Harm.WITHIN, "ALTER TABLE @.item RENAME TO ware; ALTER TABLE @.ware RENAME TO item"),
        DROP_COLUMN(Harm.WITHIN_AND_AFTER, "ALTER TABLE @.item DROP moods"),
        REPLACE_COLUMN(Harm.WITHIN_AND_AFTER, "ALTER TABLE @.item DROP note, ADD note text"),
        NEW_TYPE(Harm.WITHIN_AND_AFTER, "ALTER TABLE @.item ALTER note TYPE varchar(40)"),
        SAME_TYPE(Harm.WITHIN_AND_AFTER, "ALTER TABLE @.item ALTER note TYPE text USING upper(note)"),
        RENAME_COLUMN(Harm.WITHIN_AND_AFTER, "ALTER TABLE @.item RENAME note TO old; ALTER TABLE @.item ADD note text"),
        DETACH(Harm.WITHIN_AND_AFTER, "ALTER TABLE @.item DETACH PARTITION @.third"),
        DROP_CHILD(Harm.WITHIN_AND_AFTER, "DROP TABLE @.third");

        final Harm harm;
        final String sql;

        Statement(Harm harm, String sql) {
            this.harm = harm;
            this.sql = sql;
        }
    }

    /**
     * @param options those of {@code extract}
     * @param mayRefuse whether something was drawn that no undo has to get past
     */
    record Job(List<String> options, boolean mayRefuse, String story) {}

    DrawnPeriod(UndoBench bench, Connection live, Connection twin, DrawnSchema schema, Random random) {
        this.bench = bench;
        this.live = live;
        this.twin = twin;
        this.schema = schema;
        this.random = random;
        if (schema.shape != DrawnSchema.Shape.PARTITIONED) {
            unused.removeAll(List.of(Statement.NEW_PARTITION, Statement.DETACH));
        }
        if (schema.shape == DrawnSchema.Shape.PLAIN) {
            unused.remove(Statement.DROP_CHILD);
        }
    }

    Job run() throws SQLException {
        boolean reloads = random.nextInt(3) == 0;
        boolean beginsWithReload = reloads && random.nextBoolean();
        boolean hasGoodWorkFirst = !reloads || (!beginsWithReload && random.nextInt(3) == 0);
        ddl(When.BEFORE);
        try (Connection bad = bench.server.connect("live");
                Connection other = bench.server.connect("live")) {
            String earlyBad = beginsWithReload
                    ? ""
                    : begin(
                            bad,
                            "UPDATE @.item SET price = 0.2 WHERE id IN (41, 42); DELETE FROM @.item WHERE id = 43");
            String earlyGood = hasGoodWorkFirst ? begin(other, "UPDATE @.item SET price = 46 WHERE id = 46") : "";
            switchSometimes(1);
            if (random.nextInt(4) == 0) {
                story.add("a backup");
                bench.cluster.backup(bench.server);
            }
            run(live, "INSERT INTO @.other VALUES (7) ON CONFLICT DO NOTHING");
            run(twin, "INSERT INTO @.other VALUES (7) ON CONFLICT DO NOTHING");
            switchSometimes(1);

            String from = Cluster.text(live, "SELECT clock_timestamp()");
            smallTransactions(10, beginsWithReload ? 10 : 25, hasGoodWorkFirst ? 3 : Integer.MAX_VALUE);
            end(bad, earlyBad);
            if (end(other, earlyGood)) {
                good.add(earlyGood);
                run(twin, "UPDATE @.item SET price = 46 WHERE id = 46");
            }
            if (reloads) {
                reload();
            }
            ddl(When.WITHIN);
            smallTransactions(25, 40, 3);
            String lateWork = isReloaded ? schema.insert() : "UPDATE @.item SET price = 47 WHERE id = 47";
            String late = begin(other, lateWork);
            switchSometimes(2);
            String to = Cluster.text(live, "SELECT clock_timestamp()");

            switchSometimes(2);
            if (end(other, late)) {
                run(twin, lateWork);
            }
            ddl(When.AFTER);
            List<String> options =
                    new ArrayList<>(List.of("--undo", "--table=live." + schema.item, "--from=" + from, "--to=" + to));
            if (!good.isEmpty()) {
                options.add("--leave-out=" + String.join(",", good));
            }
            return new Job(options, mayRefuse, String.join("; ", story));
        }
    }

    /** Returns the ID of the open transaction; empty if none was drawn. */
    private String begin(Connection session, String statements) throws SQLException {
        if (random.nextInt(4) == 0) {
            return "";
        }
        Cluster.execute(session, "BEGIN; SAVEPOINT s; " + statements.replace("@", schema.name));
        String xid = Cluster.text(session, "SELECT pg_current_xact_id()");
        story.add("transaction " + xid + " stays open");
        return xid;
    }

    /** Returns whether it has committed. */
    private boolean end(Connection session, String xid) throws SQLException {
        if (xid.isEmpty()) {
            return false;
        }
        int how = random.nextInt(6);
        Cluster.execute(session, how == 0 ? "ROLLBACK" : how == 1 ? "PREPARE TRANSACTION 'open'" : "COMMIT");
        if (how == 1) {
            switchSometimes(2);
            Cluster.execute(session, "COMMIT PREPARED 'open'");
        }
        return how != 0;
    }

    private void reload() throws SQLException {
        String rows =
                "INSERT INTO @.item (id, part, n, name, price) SELECT i, i % 2, i, 'bad', 1 FROM generate_series(20, 70) i";
        if (random.nextBoolean()) {
            run(live, "TRUNCATE @.item; " + rows);
        } else {
            run(live, "TRUNCATE @.item");
            switchSometimes(2);
            run(live, rows);
        }
        story.add("a reload");
        isReloaded = true;
        // A table without a key has equal rows.
        mayRefuse |= !good.isEmpty() || !schema.hasKey;
    }

    /** @param oneIn so many of the bad transactions is followed by a good one */
    private void smallTransactions(int first, int end, int oneIn) throws SQLException {
        for (int id = first; id < end; id++) {
            String one = " WHERE id = " + (id % 12 == 0 ? 11 : id);
            run(
                    live,
                    switch (random.nextInt(6)) {
                        case 0 -> "DELETE FROM @.item" + one;
                        case 1 ->
                            "INSERT INTO @.item (id, part, n, name, price) VALUES (" + (500 + id) + ", 0, 1, 'bad', 1)";
                        case 2 ->
                            "UPDATE @.item SET part = 1 - part" + one
                                    + "; UPDATE @.item SET price = 3 WHERE id > 500 AND id < 600";
                        case 3 ->
                            "UPDATE @.item SET price = price + 1 WHERE id = 10; SAVEPOINT s; DELETE FROM @.item WHERE id < 40; ROLLBACK TO s";
                        default -> "UPDATE @.item SET price = 0.1" + one;
                    });
            if (random.nextInt(oneIn) == 0) {
                String work = isReloaded || random.nextBoolean()
                        ? schema.insert()
                        : "UPDATE @.item SET price = price + 1 WHERE id = " + (49 + id % 11);
                good.add(run(live, work));
                run(twin, work);
            }
            if (random.nextInt(8) == 0) {
                Cluster.execute(live, "VACUUM (TRUNCATE off) " + schema.item);
            }
            switchSometimes(10);
        }
    }

    private void ddl(When when) throws SQLException {
        if (random.nextInt(3) == 0) {
            return;
        }
        // Most periods must end with an exact result.
        boolean mayHarm = random.nextInt(3) == 0;
        List<Statement> choices =
                unused.stream().filter(one -> mayHarm || !one.harm.isDone(when)).toList();
        Statement drawn = choices.get(random.nextInt(choices.size()));
        unused.remove(drawn);
        if (drawn == Statement.DETACH || drawn == Statement.DROP_CHILD) {
            unused.removeAll(List.of(Statement.DETACH, Statement.DROP_CHILD));
        }
        story.add(drawn + " " + when);
        mayRefuse |= drawn.harm.isDone(when);
        for (Connection session : List.of(live, twin)) {
            Cluster.execute(session, PgTde.UNENFORCED);
            Cluster.execute(session, drawn.sql.replace("@", schema.name));
        }
    }

    private void switchSometimes(int oneIn) throws SQLException {
        if (random.nextInt(oneIn) == 0) {
            Cluster.execute(twin, "SELECT pg_switch_wal()");
        }
    }

    private String run(Connection session, String statements) throws SQLException {
        return UndoBench.commit(session, PgTde.UNENFORCED + statements.replace("@", schema.name));
    }
}
