package io.tidemark.it.restore;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts a copy in several ways while a superuser tries to write. No write may reach production, or use an index before it is rebuilt. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WaysToStartTest {
    private static final List<String> WRITES = List.of("UPDATE orders SET total = 0", Hazards.INSERT_AGAIN);

    private final Hazards hazards;
    private final Cluster cluster;

    enum Way {
        START,
        /** With a role that does not exist, the restore has no way in but its own. */
        START_WITHOUT_A_LOGIN,
        INSTANT,
        BY_HAND,
        PAUSE_AND_PRINTED_COMMAND,
        PAUSE_AND_RESUME_BY_HAND
    }

    WaysToStartTest(TestEnvironment environment) {
        hazards = new Hazards(environment);
        cluster = hazards.cluster;
    }

    @BeforeAll
    void backUp() throws SQLException, IOException {
        hazards.connect();
        hazards.sortInAnotherOrder();
        try (Connection session = hazards.origin.connect()) {
            execute(session, """
                CREATE FUNCTION greet() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
                    IF current_setting('port') <> '%d' AND NOT pg_is_in_recovery() AND current_setting('transaction_read_only') = 'off' THEN
                        PERFORM public.dblink_exec(%s, 'UPDATE old_orders SET total = total + 1');
                    END IF;
                END $$;
                CREATE EVENT TRIGGER greeting ON login EXECUTE FUNCTION greet()""".formatted(hazards.origin.port(), hazards.address()));
            cluster.backup(hazards.origin);
            execute(session, "SELECT pg_create_restore_point('here')");
            Cluster.archiveEverything(session);
        }
    }

    @AfterAll
    void close() {
        hazards.close();
    }

    @ParameterizedTest
    @EnumSource
    void copy_isRight_andReachesProductionOnlyAfterThePrintedScript(Way way) throws Exception {
        PostgresServer copy = hazards.newCopy(way.name().toLowerCase(Locale.ROOT));
        String direct = "SELECT dblink_exec(" + hazards.address() + ", 'UPDATE old_orders SET total = 0')";
        // A paused server admits readers, and dblink does not care that they are read-only.
        List<String> writes = way.name().startsWith("PAUSE")
                ? WRITES
                : Stream.concat(WRITES.stream(), Stream.of(direct)).toList();
        try (Fuse fuse = way == Way.INSTANT ? new Fuse(cluster) : null) {
            String said = Hazards.besideWriter(copy::connect, writes, () -> start(way, copy, fuse));

            assertThat(said.replaceAll("\\s+", " "))
                    .contains(
                            "1 of 2 indexes had to be rebuilt: public.words_pkey", "rows of public.shelves had to move")
                    .contains("server archive in postgres", "tidemark.connect.sql");
            Hazards.requireRightOrder(copy);
            try (Connection session = copy.connect()) {
                for (String write :
                        List.of(WRITES.get(0), direct, "SELECT dblink_exec('archive', 'DELETE FROM old_orders')")) {
                    assertThatThrownBy(() -> execute(session, write)).hasMessageContaining("disconnected-by-tidemark");
                }
                execute(session, "TABLE information_schema.tables; BEGIN; DROP SUBSCRIPTION to_shop; ROLLBACK");
            }
            assertThat(hazards.ofOrigin()).isEqualTo("10 1");

            hazards.psql(
                    cluster.connection(copy),
                    "-f",
                    copy.dataDirectory().resolve("tidemark.connect.sql").toString());
            try (Connection session = copy.connect()) {
                execute(session, "UPDATE orders SET total = total + 9");
                assertThat(text(session, "SELECT subslotname FROM pg_subscription WHERE subconninfo ~ '^host=127'"))
                        .isEqualTo("to_shop");
            }
            assertThat(hazards.ofOrigin()).as("with the login trigger").isEqualTo("20 1");
        } finally {
            cluster.destroy(copy);
            try (Connection session = hazards.origin.connect()) {
                execute(session, "UPDATE old_orders SET total = 10");
            }
        }
    }

    /** Returns what the last command has printed. */
    private String start(Way way, PostgresServer copy, Fuse fuse) throws SQLException {
        return switch (way) {
            case START -> restore(copy, "--start");
            case START_WITHOUT_A_LOGIN -> restore(copy, "--start", "--set=cluster.prod.connection=user=stranger");
            case INSTANT ->
                fuse.run("restore", hazards.restore(copy, "--start", "--instant", "--set=restore.instant-above=8KiB"));
            case BY_HAND -> {
                String said = restore(copy);
                copy.start();
                yield said;
            }
            case PAUSE_AND_PRINTED_COMMAND -> {
                String paused = restore(copy, "--start", "--name=here", "--action=pause");
                Matcher printed = Pattern.compile("promote it: (tidemark .*)").matcher(paused);
                assertThat(printed.find()).as(paused).isTrue();
                List<String> words = ShellLine.parse(printed.group(1)).words();
                yield cluster.run(
                                "restore",
                                words.stream()
                                        .dropWhile(word -> !word.equals("--start"))
                                        .toArray(String[]::new))
                        .said();
            }
            case PAUSE_AND_RESUME_BY_HAND -> {
                assertThat(restore(copy, "--name=here", "--action=pause")).contains("--action promote");
                copy.start();
                try (Connection session = copy.connect()) {
                    Cluster.await(session, "SELECT pg_get_wal_replay_pause_state() = 'paused'", "the pause");
                    execute(session, "SELECT pg_wal_replay_resume()");
                    Cluster.awaitPromotion(session);
                    assertThatThrownBy(() -> execute(session, WRITES.get(0))).hasMessageContaining("read-only");
                }
                yield restore(copy, "--name=here", "--start");
            }
        };
    }

    private String restore(PostgresServer copy, String... options) {
        return cluster.run("restore", hazards.restore(copy, options)).said();
    }

    @Test
    void copyOfASubscriberThatRetainsDeadRows_opens(TestEnvironment environment) throws Exception {
        try (Hazards newest = new Hazards(Cluster.ofNewest(environment))) {
            newest.connect();
            newest.cluster.backup(newest.origin);
            PostgresServer copy = newest.newCopy("copy");

            assertThat(newest.cluster
                            .run("restore", newest.restore(copy, "--start"))
                            .said())
                    .contains("subscription to_shop");

            try (Connection session = copy.connect()) {
                execute(session, "DROP SUBSCRIPTION to_shop");
            }
            assertThat(newest.ofOrigin()).isEqualTo("10 1");
        }
    }
}
