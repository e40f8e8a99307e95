package io.tidemark.it.backup;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PausedBackup;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.postgres.PgControl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens at ordinary sites never makes a backup look incomplete: neither when it is taken, nor when it is judged as one of version 1.3.0. */
@ExtendWith(TestEnvironment.Provided.class)
final class OrdinarySitesTest {
    /** After each of these statements, some files are gone or new. */
    private static final List<String> CHURN = List.of(
            "CREATE DATABASE logged",
            "CREATE TABLESPACE passing LOCATION '%s'",
            "CREATE TABLE near TABLESPACE fast AS SELECT 1 id",
            "CREATE DATABASE copied STRATEGY file_copy",
            "VACUUM FULL pg_class",
            "ALTER DATABASE logged SET TABLESPACE fast",
            "ALTER TABLE near SET TABLESPACE passing",
            "VACUUM FULL pg_database",
            "DROP DATABASE copied",
            "DROP TABLE near",
            "DROP DATABASE logged",
            "DROP TABLESPACE passing");

    private final TestEnvironment environment;
    private final Ledger ledger = new Ledger(11);

    OrdinarySitesTest(TestEnvironment environment) {
        this.environment = environment;
    }

    private PostgresServer started(Cluster cluster, Map<String, String> settings) throws SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(settings);
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 3);
            execute(session, "CREATE TABLESPACE fast LOCATION '" + cluster.newDirectory("fast") + "'");
        }
        return server;
    }

    private static void run(PostgresServer server, String... statements) throws SQLException {
        try (Connection session = server.connect()) {
            for (String statement : statements) {
                execute(session, statement);
            }
        }
    }

    private static void requireWhole(Cluster cluster, Programs.Outcome backup) throws IOException {
        assertThat(backup.exit()).as(backup.said()).isZero();
        Repositories.asOfVersion13(cluster, Cluster.label(backup));
        cluster.run("verify", "--quick", "--backup", Cluster.label(backup));
    }

    private static void requireWholeInEveryWay(Cluster cluster, PostgresServer server) throws IOException {
        for (String way : List.of("files", "connection")) {
            requireWhole(cluster, cluster.backup(server, "--full", "--read=" + way));
        }
        server.stop();
        requireWhole(
                cluster,
                cluster.run(
                        "backup",
                        "--full",
                        "--from-directory",
                        server.dataDirectory().toString()));
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16, 17, 18, 19})
    void leftoversAndUnusedParts_areNoFault(int major) throws Exception {
        try (Cluster cluster = new Cluster(environment, major, List.of("local"))) {
            PostgresServer server = started(cluster, Map.of());
            run(
                    server,
                    "CREATE TABLESPACE unused LOCATION '" + cluster.newDirectory("unused") + "'",
                    "CREATE UNLOGGED TABLE cache (id int PRIMARY KEY) TABLESPACE fast",
                    "CREATE TABLE parted (id int) PARTITION BY RANGE (id) TABLESPACE fast",
                    "BEGIN; CREATE TABLE never (id int) TABLESPACE fast; ROLLBACK",
                    "BEGIN; CREATE TABLE locked AS SELECT 1 id; COMMIT",
                    "BEGIN; SELECT FROM locked FOR SHARE; SAVEPOINT s; UPDATE locked SET id = 2; COMMIT",
                    "ALTER DATABASE template1 IS_TEMPLATE false",
                    "DROP DATABASE template1",
                    "CREATE DATABASE invalid TEMPLATE template0 OID 99998",
                    "UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'invalid'",
                    "CHECKPOINT");
            if (major > 15) {
                run(
                        server,
                        "SET allow_in_place_tablespaces = on",
                        "CREATE TABLESPACE inside LOCATION ''",
                        "CREATE TABLE within TABLESPACE inside AS SELECT 1 id");
            }
            // An interrupted DROP DATABASE leaves a part of the files, and a CREATE DATABASE that has crashed a
            // directory.
            Files.delete(server.dataDirectory().resolve("base/99998/pg_filenode.map"));
            cluster.newDirectory("data/base/99999");
            cluster.newDirectory("data/open_pg_tde");
            requireCountersOfTheServer(server);

            requireWholeInEveryWay(cluster, server);
        }
    }

    private static void requireCountersOfTheServer(PostgresServer server) throws Exception {
        try (Connection session = server.connect()) {
            execute(session, "CHECKPOINT");
            PgControl.Counters found = PgControl.counters(
                    ByteBuffer.wrap(Files.readAllBytes(server.dataDirectory().resolve(PgControl.PATH))), "control");
            assertThat(found.nextMulti()).isGreaterThan(1);
            assertThat(
                            text(
                                    session,
                                    "SELECT concat_ws(' ', oldest_xid, next_xid, oldest_multi_xid, next_multixact_id, next_multi_offset) FROM pg_control_checkpoint()"))
                    .isEqualTo(
                            "%d 0:%d %d %d %d",
                            found.oldestXid(),
                            found.nextXid(),
                            found.oldestMulti(),
                            found.nextMulti(),
                            found.nextMember());
        }
    }

    @Test
    void configurationElsewhere_isNoFault() throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer server = started(cluster, Map.of());
            Path elsewhere = cluster.newDirectory("etc");
            for (String name : List.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf")) {
                Path file = server.dataDirectory().resolve(name);
                Files.createSymbolicLink(file, Files.move(file, elsewhere.resolve(name)));
            }

            requireWholeInEveryWay(cluster.warningOnlyOf("is a link", "skipping special file"), server);
        }
    }

    /** The backup has the catalogs and the databases from different moments, whichever directory the server sends first. */
    @ParameterizedTest
    @ValueSource(strings = {"primary", "standby"})
    void databasesAndTablespaces_thatChangeWhileTheServerSendsItsFiles_areNoFault(String role) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer primary = started(cluster, Map.of());
            cluster.backup(primary);
            Standby standby = role.equals("standby") ? standbyOf(cluster, primary) : null;
            PostgresServer source = standby == null ? primary : standby.server();
            for (String directory : List.of("global", "base/4")) {
                Path large = source.dataDirectory().resolve(directory).resolve("large");
                cluster.programs().account().give(Files.write(large, new byte[PausedBackup.LARGE_BYTES]));
                run(
                        primary,
                        "CREATE DATABASE dropped",
                        "CREATE DATABASE moved",
                        "CREATE TABLE gone TABLESPACE fast AS SELECT 1 id");
                try (PausedBackup backup = new PausedBackup(cluster, source)) {
                    // DROP DATABASE waits for all processes of the server, so the sender must go on.
                    backup.awaitSending(large);
                    run(
                            primary,
                            "DROP DATABASE dropped",
                            "ALTER DATABASE moved SET TABLESPACE fast",
                            "CREATE DATABASE made",
                            "DROP TABLE gone",
                            "VACUUM FULL pg_class",
                            "CHECKPOINT");

                    requireWhole(cluster, backup.finish());
                }
                Files.delete(large);
                run(primary, "DROP DATABASE moved", "DROP DATABASE made");
            }
        }
    }

    private static Standby standbyOf(Cluster cluster, PostgresServer primary) throws SQLException {
        PostgresServer server = cluster.restore(
                "standby",
                "--standby",
                "--tablespace-map",
                cluster.directory().resolve("fast") + "=" + cluster.newDirectory("fast2"));
        server.start();
        Standby standby = new Standby(cluster, server);
        standby.follow(primary);
        return standby;
    }

    /** Its pg_control is older than its files, and the WAL that explains the difference is among them. */
    @Test
    void stoppedStandby_thatHasReplayedADropSinceItsLastCheckpoint_isNoFault() throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer primary = started(cluster, Map.of());
            run(primary, "CREATE TABLE gone TABLESPACE fast AS SELECT 1 id");
            cluster.backup(primary);
            Standby standby = standbyOf(cluster, primary);
            run(primary, "DROP TABLE gone", "VACUUM FULL pg_class");
            standby.follow(primary);
            standby.server().stop();

            requireWhole(
                    cluster,
                    cluster.run(
                            "backup",
                            "--from-directory",
                            standby.server().dataDirectory().toString()));
        }
    }

    @Test
    void backups_duringEndlessChanges_areWhole_andTheLastOneRestores() throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer server = started(cluster, Map.of());
            Path passing = cluster.newDirectory("passing");
            AtomicBoolean goesOn = new AtomicBoolean(true);
            FutureTask<Void> churn = new FutureTask<>(() -> {
                while (goesOn.get()) {
                    run(
                            server,
                            CHURN.stream()
                                    .map(sql -> sql.replace("%s", passing.toString()))
                                    .toArray(String[]::new));
                }
                return null;
            });
            new Thread(churn).start();
            List<Programs.Outcome> backups = new ArrayList<>();
            try {
                for (int round = 0; round < Effort.scaled(8, 200); round++) {
                    backups.add(cluster.backup(server, "--read=" + (round % 2 == 0 ? "files" : "connection")));
                }
            } finally {
                goesOn.set(false);
                churn.get();
            }
            try (Connection session = server.connect()) {
                Cluster.archiveEverything(session);
            }

            for (Programs.Outcome backup : backups) {
                requireWhole(cluster, backup);
            }
            Path fast = cluster.directory().resolve("fast");
            assertThat(cluster.recovered(
                            "copy",
                            "--tablespace-map",
                            fast + "=" + cluster.newDirectory("fast2"),
                            "--tablespace-map",
                            passing + "=" + cluster.newDirectory("passing2")))
                    .isEqualTo(ledger.last().state());
        }
    }

    @Test
    void pgTde_withoutAKeyYet_withoutEncryptedWal_andAfterItsRemoval_isNoFault() throws Exception {
        try (Cluster cluster = Cluster.encrypted(environment).withKeysSetUpLater()) {
            PostgresServer server =
                    started(cluster, Map.of("shared_preload_libraries", "pg_tde", PgTde.ENFORCE, "off"));
            requireWholeInEveryWay(cluster, server);

            server.start();
            cluster.newDirectory("ring");
            run(
                    server,
                    "CREATE EXTENSION pg_tde",
                    "SELECT pg_tde_add_database_key_provider_file('ring', '" + cluster.keyRing() + "')",
                    "SELECT pg_tde_create_key_using_database_key_provider('own', 'ring')",
                    "SELECT pg_tde_set_key_using_database_key_provider('own', 'ring')",
                    "CREATE TABLE secret USING tde_heap AS SELECT 1 id");
            requireWholeInEveryWay(cluster, server);

            server.start();
            run(
                    server,
                    "DROP EXTENSION pg_tde CASCADE",
                    "ALTER SYSTEM SET shared_preload_libraries = 'pg_stat_statements'");
            server.stop();
            server.start();
            requireWholeInEveryWay(cluster, server);

            Files.move(
                    server.dataDirectory().resolve("pg_tde"),
                    server.dataDirectory().resolve("pg_tde.old"));
            server.start();
            requireWholeInEveryWay(cluster, server);
        }
    }
}
