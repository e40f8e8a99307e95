package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.AskedSeeds;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The judge of the loads. A seed draws a schema, an accident and later work, and runs the commands that {@code extract} prints. A twin of the database has
 * had no accident. Afterwards both have the same rows and definitions, or the commands have refused and changed nothing. They may refuse only if later
 * work is in their way. Each seed also draws a batch job, whose period is undone. {@code -Dtidemark.seeds=17} or {@code 1-50,77} runs these seeds.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DrawnLoadTest {
    private static final String LIVE = "live";
    private static final String TWIN = "twin";

    private final UndoBench bench;
    private final Connection live;
    private final Connection twin;
    private Random random;
    private DrawnSchema schema;
    private long seed;

    /** Each seed takes the next one, so that ten seeds have them all. */
    private enum Accident {
        DELETE,
        DROP_TABLE,
        TRUNCATE_TO_CSV,
        ALTERING_MIGRATION,
        DROP_COLUMN,
        DROP_SCHEMA,
        MIGRATION,
        DROP_PARTITION,
        TRUNCATE,
        DELETE_TO_UNDO
    }

    DrawnLoadTest(TestEnvironment environment) throws SQLException {
        Cluster cluster = Cluster.of(environment);
        if (!cluster.isEncrypted()) {
            cluster.major(18);
        }
        bench = new UndoBench(environment, cluster);
        live = bench.newDatabase(LIVE, "UTF8");
        twin = bench.newDatabase(TWIN, "UTF8");
        Cluster.execute(live, "CREATE ROLE keeper; CREATE ROLE clerk; CREATE ROLE web");
    }

    @AfterAll
    void close() throws SQLException {
        live.close();
        twin.close();
        bench.close();
    }

    static LongStream seeds() {
        return AskedSeeds.or("1-" + Effort.scaled(10, 500));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void printedCommands_giveTheTwin_orChangeNothing(long drawn) throws SQLException {
        String definition = draw(drawn, "shop");
        Accident accident = Accident.values()[(int) ((seed - 1) % Accident.values().length)];
        System.out.println("seed " + seed + ": " + accident + " in\n" + definition);
        switch (accident) {
            case DELETE -> deleteRows(/* undoes= */ false);
            case DELETE_TO_UNDO -> deleteRows(/* undoes= */ true);
            case TRUNCATE -> truncate();
            case TRUNCATE_TO_CSV -> truncateToCsv();
            case DROP_TABLE -> dropTable(schema.item);
            case DROP_PARTITION ->
                dropTable(schema.shape == DrawnSchema.Shape.PARTITIONED ? schema.name + ".first" : schema.item);
            case DROP_SCHEMA -> dropSchema();
            case DROP_COLUMN -> dropColumn();
            case MIGRATION -> migration();
            case ALTERING_MIGRATION -> alteringMigration();
        }
    }

    /** Makes a new schema in both databases, and returns its statements. */
    private String draw(long drawn, String name) throws SQLException {
        seed = drawn;
        random = new Random(new SplittableRandom(seed).nextLong());
        inBoth("DROP PUBLICATION IF EXISTS changes; DROP OWNED BY keeper, clerk, web CASCADE");
        schema = new DrawnSchema(name + seed, random, bench.cluster.major());
        String definition = schema.create();
        inBoth(definition);
        bench.cluster.backup(bench.server);
        return definition;
    }

    private void deleteRows(boolean undoes) throws SQLException {
        // An undo refuses rows without a key that are equal to others.
        run(live, "DELETE FROM " + schema.item + " WHERE id % 3 = 0" + (undoes ? " AND id > 9" : ""));
        int later = random.nextInt(4);
        laterInserts();
        if (undoes) {
            inBoth("UPDATE " + schema.item + " SET price = 7 WHERE id = 20");
            requireTwin(script("--undo", before("delete from")));
            return;
        }
        String commands = script("--data-only", "--table=" + schema.item, before("delete from"));
        if (later == 0) {
            inBoth("UPDATE " + schema.item + " SET price = 7 WHERE id = 20");
            requireRefusal(commands);
            if (schema.hasKey) {
                requireTwin(commands + " -v skip_conflicts=on");
            }
        } else if (later == 1) {
            inBoth("DELETE FROM " + schema.item + " WHERE id = 20");
            requireRefusal(commands);
        } else {
            requireTwin(commands);
            requireTwin(commands);
        }
    }

    private void truncate() throws SQLException {
        run(live, "TRUNCATE " + schema.item);
        laterInserts();
        requireTwin(script("--data-only", "--table=" + schema.item, before("truncate")));
    }

    private void truncateToCsv() throws SQLException {
        if (schema.hasTrigger || schema.hasOldRows || schema.shape == DrawnSchema.Shape.INHERITED) {
            inBoth(
                    "DROP TABLE IF EXISTS @.third; DROP TRIGGER IF EXISTS touch ON @.item; ALTER TABLE @.item DROP CONSTRAINT IF EXISTS priced,"
                            + " DROP CONSTRAINT IF EXISTS named");
        }
        run(live, "TRUNCATE " + schema.item);
        inBoth("ALTER TABLE @.item RENAME name TO old; DROP VIEW @.cheap; DROP PUBLICATION IF EXISTS changes;"
                + " ALTER TABLE @.item ADD name text; UPDATE @.item SET name = old; ALTER TABLE @.item DROP old");
        String commands = UndoBench.commands(
                bench.rescue(0, "--table=" + schema.item, before("truncate"), "--out=" + seed + ".csv")
                        .output());
        requireTwin(commands);
        requireRefusal(commands);
    }

    private void dropTable(String table) throws SQLException {
        run(live, "DROP TABLE " + table + " CASCADE");
        inBoth("INSERT INTO @.other VALUES (1, 'sad')");
        sometimes(schema.relabel());
        sometimes("ALTER DEFAULT PRIVILEGES GRANT UPDATE ON TABLES TO clerk");
        String commands = script("--table=" + table, "--before=drop table live." + table);
        requireTwin(commands);
        requireRefusal(commands);
    }

    private void dropSchema() throws SQLException {
        run(live, "DROP SCHEMA " + schema.name + " CASCADE");
        String commands = UndoBench.commands(
                bench.rescue(0, "--before=drop schema live." + schema.name, "--out=" + seed + ".dump")
                        .output());
        requireTwin(commands);
        requireRefusal(commands);
        assertThat(Cluster.texts(live, "SELECT rolname FROM pg_roles WHERE rolsuper"))
                .hasSize(1);
    }

    private void dropColumn() throws SQLException {
        // No UPDATE passes a constraint that an old row breaks.
        inBoth("ALTER TABLE @.item DROP CONSTRAINT IF EXISTS priced, DROP CONSTRAINT IF EXISTS named");
        List<String> old = UndoBench.rows(live, "(SELECT id, part, name, note FROM " + schema.item + ")");
        run(live, "ALTER TABLE " + schema.item + " DROP note");
        inBoth(schema.insert());
        Programs.Outcome report = bench.rescue(
                0,
                "--table=" + schema.item,
                before("alter table") + " drop column note",
                "--load-as=item_before",
                "--out=" + seed + ".sql");
        bench.load(report);

        assertThat(UndoBench.rows(live, "(SELECT id, part, name, note FROM " + schema.item + "_before)"))
                .isEqualTo(old);
        assertThat(Cluster.text(live, "SELECT has_table_privilege('web', '" + schema.item + "_before', 'SELECT')"))
                .isEqualTo("f");
        if (schema.hasKey && schema.shape != DrawnSchema.Shape.INHERITED) {
            run(live, "DROP TABLE " + schema.item + "_before");
            requireTwin("true");
        } else {
            assertThat(report.output()).contains("no key by which");
        }
    }

    /** One transaction renames a label, and spoils rows. */
    private void migration() throws SQLException {
        String relabel = schema.relabel();
        run(twin, relabel);
        String xid = UndoBench.commit(
                live, relabel + "; UPDATE " + schema.item + " SET price = price * 100 WHERE id > 9 AND id % 12 > 0");
        inBoth(schema.insert());
        assertThat(bench.rescue(8, "--undo", "--xid=" + xid, "--out=" + seed + ".sql")
                        .errors())
                .contains("values of enums", "--undo --table " + schema.name + ".");
        requireTwin(script("--undo", "--xid=" + xid, "--table=live." + schema.item));
    }

    /** One transaction drops a column, changes a type and spoils rows of another table. */
    private void alteringMigration() throws SQLException {
        // No UPDATE passes a constraint that an old row breaks.
        inBoth("ALTER TABLE @.item DROP CONSTRAINT IF EXISTS priced, DROP CONSTRAINT IF EXISTS named");
        inBoth("INSERT INTO @.other VALUES (1, 'sad'), (2, 'ok')");
        String xid = UndoBench.commit(
                live,
                PgTde.UNENFORCED
                        + "ALTER TABLE @.item DROP note, ALTER touched TYPE bigint; UPDATE @.other SET mood = 'glad'"
                                .replace("@", schema.name));
        inBoth("INSERT INTO @.other VALUES (3, 'ok')");
        String said = bench.goTheWayBack(bench.rescue(8, "--undo", "--xid=" + xid, "--out=" + seed + ".sql"));

        assertThat(UndoBench.rows(live, schema.name + ".other"))
                .isEqualTo(UndoBench.rows(twin, schema.name + ".other"));
        if (schema.hasKey && schema.shape != DrawnSchema.Shape.INHERITED) {
            run(live, "DROP TABLE @.item_before");
            requireTwin("true");
        } else {
            assertThat(said).contains("no key");
        }
    }

    @ParameterizedTest(name = "period of seed {0}")
    @MethodSource("seeds")
    void undoOfAPeriod_givesTheTwin_orChangesNothing(long drawn) throws SQLException {
        String definition = draw(drawn, "job");
        DrawnPeriod.Job job = new DrawnPeriod(bench, live, twin, schema, random).run();
        laterInserts();
        System.out.println("period of seed " + seed + ": " + job.story() + " in\n" + definition);
        List<String> spoilt = state(LIVE, live);

        Programs.Outcome outcome =
                bench.shell(bench.typed(job.options().toArray(String[]::new)) + " --out - | " + bench.psqlFor(LIVE));

        assertThat(outcome.succeeded() || job.mayRefuse())
                .as("seed " + seed + ": " + outcome.said())
                .isTrue();
        assertThat(outcome.errors()).doesNotContain("Exception");
        assertThat(state(LIVE, live))
                .as("seed " + seed + ": " + outcome.said())
                .containsExactlyElementsOf(outcome.succeeded() ? state(TWIN, twin) : spoilt);
        System.out.println(
                "period of seed " + seed + (outcome.succeeded() ? " was exact" : " was refused: " + outcome.errors()));
    }

    private String before(String statement) {
        return "--before=" + statement + " live." + schema.item;
    }

    private void laterInserts() throws SQLException {
        sometimes(schema.insert());
        sometimes(schema.relabel());
    }

    /** Returns the commands that load a script: the printed ones for a file, or a pipe. */
    private String script(String... options) throws SQLException {
        List<String> words = new ArrayList<>(List.of(options));
        if (random.nextInt(3) > 0) {
            words.add("--out=" + seed + ".sql");
            return UndoBench.commands(
                            bench.rescue(0, words.toArray(String[]::new)).output())
                    .strip();
        }
        words.add("--out=-");
        if (!words.contains("--undo")) {
            words.add("--pg-dump=" + bench.pgDump);
        }
        // The command runs only once, because the work that follows would be another match for it.
        bench.must(bench.typed(words.toArray(String[]::new)) + " | cat >" + seed + ".piped");
        return "cat " + seed + ".piped | " + bench.psqlFor(LIVE)
                + (words.contains("--undo") ? "" : " -1 -v ON_ERROR_STOP=1");
    }

    private void requireTwin(String commands) throws SQLException {
        bench.must(commands);
        assertThat(state(LIVE, live)).as("seed " + seed).containsExactlyElementsOf(state(TWIN, twin));
    }

    private void requireRefusal(String commands) throws SQLException {
        List<String> before = state(LIVE, live);
        Programs.Outcome outcome = bench.shell(commands);
        assertThat(outcome.exit()).as("seed " + seed + ": " + outcome.said()).isNotZero();
        assertThat(state(LIVE, live)).as("seed " + seed).isEqualTo(before);
    }

    private List<String> state(String database, Connection session) throws SQLException {
        List<String> state = new ArrayList<>(bench.dump(database, "--schema-only"));
        state.addAll(Cluster.texts(
                session, "SELECT tableoid::regclass || ' ' || to_jsonb(t) FROM " + schema.item + " t ORDER BY 1"));
        return state;
    }

    private void sometimes(String statements) throws SQLException {
        if (random.nextBoolean()) {
            inBoth(statements);
        }
    }

    private void inBoth(String statements) throws SQLException {
        run(live, statements);
        run(twin, statements);
    }

    private void run(Connection session, String statements) throws SQLException {
        String sql = schema == null ? statements : statements.replace("@", schema.name);
        try {
            UndoBench.commit(session, PgTde.UNENFORCED + sql);
        } catch (SQLException failure) {
            Cluster.execute(session, "ROLLBACK");
            throw failure;
        }
    }
}
