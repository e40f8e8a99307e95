package io.tidemark.it.restore;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.tidemark.it.child.ProcessSearch;
import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.postgres.PgControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A restored server is closed or right after each failure, and the same command finishes it. */
@ExtendWith(TestEnvironment.Provided.class)
final class FirstClientTest {
    private static final String CLOSED = "stays closed until its restore has finished";

    private final Hazards hazards;
    private final Cluster cluster;
    private final PostgresServer origin;
    private final PostgresServer copy;

    FirstClientTest(TestEnvironment environment) {
        hazards = new Hazards(environment);
        cluster = hazards.cluster;
        origin = hazards.origin;
        copy = hazards.newCopy("copy");
    }

    @AfterEach
    void close() {
        hazards.close();
    }

    private String[] started(String... more) {
        return hazards.restore(
                copy, Stream.concat(Stream.of("--start"), Stream.of(more)).toArray(String[]::new));
    }

    private void inOrigin(String... statements) throws SQLException {
        try (Connection session = origin.connect()) {
            for (String statement : statements) {
                execute(session, statement);
            }
        }
    }

    /** Without {@code hot_standby}, pg_ctl does not wait for the end of crash recovery. */
    private void startAfterCrash() {
        copy.start();
        Path file = copy.dataDirectory().resolve("postmaster.pid");
        Cluster.await(copy, () -> contentOf(file.toFile()).contains("\nready"), "the end of crash recovery");
    }

    private void archive() throws SQLException {
        try (Connection session = origin.connect()) {
            Cluster.archiveEverything(session);
        }
    }

    @Test
    void indexThatCannotBeRebuilt_keepsTheServerClosed_alsoAfterAKill_untilTheSameCommandFinishes() throws Exception {
        hazards.sortInAnotherOrder(Hazards.ADD_A_DUPLICATE);
        cluster.backup(origin);

        assertThat(cluster.fails(7, "restore", started()))
                .contains("stays closed", "words_pkey", "delete the duplicates", "--open-at-once");
        Cluster.kill(copy);
        startAfterCrash();
        assertThatThrownBy(copy::connect).hasMessageContaining(CLOSED);
        Matcher way = Pattern.compile("psql -h (\\S+) -p ([0-9]+)").matcher(cluster.fails(7, "restore", started()));

        assertThat(way.find()).isTrue();
        hazards.psql(
                "user=postgres host=" + way.group(1) + " port=" + way.group(2),
                "-c",
                Hazards.DELETE_THE_DUPLICATE,
                "-c",
                "ALTER SYSTEM SET maintenance_work_mem = '70MB'");
        assertThat(cluster.run("restore", started()).said()).contains("only finished the restore", "words_pkey");
        Hazards.requireRightOrder(copy);
        try (Connection session = copy.connect()) {
            assertThat(text(
                            session,
                            "SELECT current_setting('hot_standby') || current_setting('max_worker_processes')"))
                    .isEqualTo("on8");
        }
    }

    @Test
    void databaseWithoutARecordedVersion_orWithoutConnections_isChecked() throws Exception {
        inOrigin("CREATE DATABASE alpine TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-u-kn-true'");
        try (Connection session = origin.connect("alpine")) {
            execute(
                    session,
                    "CREATE TABLE words (word text PRIMARY KEY) USING heap; INSERT INTO words " + Hazards.WORDS);
        }
        inOrigin("UPDATE pg_database SET datcollversion = NULL, datallowconn = false, "
                + (cluster.major() < 17 ? "daticulocale" : "datlocale") + " = 'en' WHERE datname = 'alpine'");
        cluster.backup(origin);

        assertThat(cluster.run("restore", started()).said().replaceAll("\\s+", " "))
                .contains("in database alpine", "(none, here ", "1 of 1 indexes had to be rebuilt");

        try (Connection session = copy.connect()) {
            assertThat(text(
                            session,
                            "SELECT datallowconn OR datcollversion IS NULL FROM pg_database WHERE datname = 'alpine'"))
                    .isEqualTo("f");
        }
    }

    @Test
    void databaseThatNobodyCanEnter_isClosedByItself_untilTheSameCommandHasCheckedIt() throws Exception {
        inOrigin("CREATE DATABASE abroad TEMPLATE template0");
        try (Connection session = origin.connect("abroad")) {
            execute(session, "CREATE EXTENSION dblink");
        }
        inOrigin("UPDATE pg_database SET datctype = 'xx_XX.UTF-8' WHERE datname = 'abroad'");
        cluster.backup(origin);

        for (int run = 0; run < 2; run++) {
            assertThat(cluster.fails(7, "restore", started())).contains("abroad: it allows no connections", "xx_XX");
        }
        try (Connection session = copy.connect()) {
            execute(session, "UPDATE pg_database SET datctype = 'C' WHERE datname = 'abroad'");
        }
        assertThat(cluster.product()
                        .run("info", "--set=cluster.prod.data-directory=" + copy.dataDirectory())
                        .said()
                        .replaceAll("\\s+", " "))
                .contains("these databases allow no connections: abroad", "tidemark restore ");
        assertThatThrownBy(() -> copy.connect("abroad")).hasMessageContaining("not currently accepting connections");

        cluster.run("restore", started());
        try (Connection session = copy.connect("abroad")) {
            assertThatThrownBy(() -> execute(session, "SELECT dblink_connect(" + hazards.address() + ")"))
                    .hasMessageContaining("disconnected-by-tidemark");
        }
    }

    @Test
    void closedDatabaseThatIsDropped_isNoLongerMissed() throws Exception {
        inOrigin(
                "CREATE EXTENSION dblink",
                "CREATE DATABASE abroad TEMPLATE template0",
                "UPDATE pg_database SET datctype = 'xx_XX.UTF-8' WHERE datname = 'abroad'");
        cluster.backup(origin);
        cluster.fails(7, "restore", started());
        try (Connection session = copy.connect()) {
            execute(session, "DROP DATABASE abroad");
        }

        cluster.run("restore", started());

        assertThat(copy.dataDirectory().resolve("pgsql_tmp.tidemark")).doesNotExist();
    }

    /** Returns the copy's {@code postgresql.auto.conf}, from which the cause of the failure is removed. */
    private Path failFirstStart() throws SQLException, IOException {
        inOrigin("ALTER SYSTEM SET session_preload_libraries = 'plpgsql'", "ALTER SYSTEM SET lc_time = 'POSIX'");
        Path ofOrigin = origin.dataDirectory().resolve("postgresql.auto.conf");
        Files.writeString(ofOrigin, Files.readString(ofOrigin).replace("POSIX", "xx_XX"));
        cluster.backup(origin);
        inOrigin("CREATE TABLE late AS SELECT 7 AS id");
        archive();
        assertThat(cluster.fails(7, "restore", started())).contains("run the same command again");
        Path settings = copy.dataDirectory().resolve("postgresql.auto.conf");
        return Files.writeString(settings, Files.readString(settings).replace("xx_XX", "C"));
    }

    @Test
    void failedReplay_leavesTheServerClosed_andTheSameCommandGoesOn() throws Exception {
        failFirstStart();
        copy.start();
        Cluster.await(copy, () -> Files.notExists(copy.dataDirectory().resolve("recovery.signal")), "the promotion");
        assertThatThrownBy(copy::connect).hasMessageContaining(CLOSED);

        cluster.run("restore", hazards.restore(copy));
        copy.start();

        try (Connection session = copy.connect()) {
            assertThat(text(session, "SELECT id || current_setting('session_preload_libraries') FROM late"))
                    .isEqualTo("7plpgsql");
        }
    }

    @Test
    void serverThatHasMissedItsTarget_staysClosed_andEachRunSaysSo() throws Exception {
        Files.writeString(
                failFirstStart(),
                "recovery_target = 'immediate'\nrecovery_target_action = promote\n",
                StandardOpenOption.APPEND);

        assertThat(cluster.fails(4, "restore", started())).contains("do not use this data");

        copy.start();
        assertThatThrownBy(copy::connect).hasMessageContaining(CLOSED);
        assertThat(cluster.fails(4, "restore", started())).contains("do not use this data");
    }

    @Test
    void restoreWithNothingToCorrect_runsNoServer_unlessTheWalMayAddAConnection() throws Exception {
        inOrigin(
                "CREATE TABLE early (id integer PRIMARY KEY, word text UNIQUE COLLATE \"en-x-icu\")",
                "VACUUM FULL pg_collation, pg_foreign_data_wrapper");
        cluster.backup(origin);
        inOrigin("CREATE TABLE late (id integer PRIMARY KEY)");
        archive();

        assertThat(cluster.run("restore", hazards.restore(copy)).said()).contains("which recovers to the target");
        assertThat(copy.dataDirectory().resolve("recovery.signal")).exists();
        assertThat(copy.dataDirectory().resolve("pgsql_tmp.tidemark")).doesNotExist();

        inOrigin("CREATE EXTENSION postgres_fdw");
        archive();
        PostgresServer later = hazards.newCopy("later");
        assertThat(cluster.run("restore", hazards.restore(later)).said().replaceAll("\\s+", " "))
                .contains("the WAL may add a connection", "the functions of postgres_fdw in postgres");
        later.start();
        try (Connection session = later.connect()) {
            assertThatThrownBy(() -> execute(session, "CREATE SERVER anew FOREIGN DATA WRAPPER postgres_fdw"))
                    .hasMessageContaining("disconnected-by-tidemark");
        }
    }

    @Test
    void subscriberInPlace_losesNoUpdate_toAnIndexInAnotherOrder(TestEnvironment environment) throws Exception {
        try (Publisher publisher = new Publisher(environment)) {
            hazards.sortInAnotherOrder(publisher.subscription());
            cluster.backup(origin);
            origin.stop();
            publisher.updateAll();

            assertThat(cluster.run("restore", hazards.restore(origin, "--in-place"))
                            .said())
                    .contains("words_pkey");
            origin.start();

            publisher.requireNoUpdateLost(origin);
            origin.stop();
        }
    }

    /** Each run gets one step further before the restore and the server are killed, as by a power cut. Then something starts the server. */
    @Test
    void afterAKillAtEachStep_theServerIsClosedOrRight_andTheSameCommandFinishes() throws Exception {
        hazards.connect();
        hazards.sortInAnotherOrder();
        cluster.backup(origin);
        Path data = copy.dataDirectory();
        Path record = data.resolve("pgsql_tmp.tidemark/pgsql_tmp.json");
        List<BooleanSupplier> steps = List.of(
                () -> Files.exists(data.resolve("postmaster.pid")),
                () -> Files.notExists(data.resolve("recovery.signal")),
                () -> Files.exists(data.resolve("tidemark.connect.sql")),
                () -> Files.notExists(record.resolveSibling("pgsql_tmp.conf")));

        for (BooleanSupplier step : steps) {
            Programs.Running restore = cluster.start("restore", started());
            while (!step.getAsBoolean() && !restore.endsWithin(Duration.ofMillis(2))) {
                Thread.onSpinWait();
            }
            restore.killNow();
            restore.outcome(Duration.ofMinutes(1));
            if (copy.isRunning()) {
                Cluster.kill(copy);
            }
            // A server that has only just been started has no postmaster.pid yet.
            var unused = new ProcessSearch(List.of("data_directory=" + data)).kill();
            // Until its last checkpoint, PostgreSQL itself cannot go on with a recovery whose signal file is gone.
            if (PgControl.read(data).latestTimeline().number() == 1) {
                continue;
            }
            startAfterCrash();
            assertThatThrownBy(() -> {
                        try (Connection session = copy.connect()) {
                            execute(session, "UPDATE orders SET total = 0");
                        }
                    })
                    .hasMessageFindingMatch(CLOSED + "|disconnected-by-tidemark");
            copy.stop();
        }

        assertThat(cluster.run("restore", started()).said()).contains("words_pkey", "server archive in postgres");
        Hazards.requireRightOrder(copy);
        assertThat(hazards.ofOrigin()).isEqualTo("10 1");
        assertThat(record).doesNotExist();
    }

    @Test
    void diskThatFillsDuringTheRebuild_leavesTheServerClosed_andTheSameCommandFinishes() throws Exception {
        hazards.sortInAnotherOrder();
        cluster.backup(origin);
        Path disk = Mounts.disk(cluster.newDirectory("disk"), 160 << 20);
        PostgresServer small = cluster.serverOn("disk/data");
        small.choosePort();
        String[] words = hazards.restore(small, "--start");
        try {
            Programs.Running restore = cluster.start("restore", words);
            while (Files.notExists(small.dataDirectory().resolve("pg_wal/00000002.history"))
                    && !restore.endsWithin(Duration.ofMillis(2))) {
                Thread.onSpinWait();
            }
            assertThat(Mounts.succeeds("dd", "if=/dev/zero", "bs=64K", "of=" + disk.resolve("ballast")))
                    .isFalse();
            Programs.Outcome full = restore.outcome(Duration.ofMinutes(2));
            assertThat(full.exit()).as(full.said()).isIn(6, 7);
            assertThat(small.dataDirectory().resolve("pgsql_tmp.tidemark/pgsql_tmp.conf"))
                    .exists();

            Files.delete(disk.resolve("ballast"));
            assertThat(cluster.run("restore", words).said()).contains("only finished the restore");
            Hazards.requireRightOrder(small);
        } finally {
            small.close();
            var unused = Mounts.succeeds("umount", "-l", disk.toString());
        }
    }

    @Test
    void hangUp_doesNotEndTheRestore() throws Exception {
        hazards.sortInAnotherOrder();
        cluster.backup(origin);

        Programs.Running restore = cluster.start("restore", started());
        Cluster.await(origin, () -> Files.exists(copy.dataDirectory().resolve("postmaster.pid")), "the server");
        Signals.send("HUP", restore.process().pid());

        assertThat(restore.outcome(Duration.ofMinutes(2)).exit()).isZero();
        Hazards.requireRightOrder(copy);
    }

    @Test
    void databaseUnderAnotherName_hasNeitherTheSlotNorTheServersOfItsOrigin() throws Exception {
        hazards.connect();
        cluster.backup(origin);
        Path dump = cluster.newDirectory("dump").resolve("shop.dump");

        cluster.run(
                "extract",
                "--latest",
                "--database=postgres",
                "--load-as=beside",
                "--out=" + dump,
                "--allow-plaintext-file",
                "--scratch=" + cluster.newDirectory("scratch"),
                "--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin"),
                "--pg-dump=" + cluster.clients().resolve("pg_dump"),
                "--set=cluster.prod.connection=" + cluster.connection(origin));

        assertThat(cluster.programs()
                        .run(
                                List.of(cluster.clients().resolve("pg_restore").toString(), "-f-", dump.toString()),
                                cluster.directory(),
                                Duration.ofMinutes(1))
                        .output())
                .contains("slot_name = NONE", "hostaddr 'disconnected-by-tidemark'");
    }
}
