package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test restore on the host of the original cluster, which continues to run. The copy must not touch the original's files or
 * its logical replication.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CopyBesideItsOriginTest {
    private static final int MAJOR = Integer.getInteger("tidemark.major", 17);

    private final Cluster cluster;
    private final Path later;
    private final PostgresServer publisher;
    private final PostgresServer origin;
    private PostgresServer copy;

    CopyBesideItsOriginTest(TestEnvironment environment) throws SQLException {
        cluster = new Cluster(environment, MAJOR, List.of("local"));
        later = cluster.newDirectory("later");
        cluster.newDirectory("publisher");
        publisher = cluster.serverOn("publisher");
        cluster.initRepositories();
        origin = cluster.newServer(Map.of(), "--wal-segsize=1");
        copy = origin;
    }

    /** Makes a tablespace after the backup, restores the copy, pauses it at its target, restarts it, and then promotes it. */
    @BeforeAll
    void restoreBesideTheOrigin() throws SQLException {
        publisher.initialize(cluster.directory().resolve("password"), List.of());
        publisher.configure(Map.of("wal_level", "logical", "shared_buffers", "16MB"));
        publisher.start();
        origin.start();
        try (Connection published = publisher.connect();
                Connection session = origin.connect()) {
            Cluster.execute(published, "CREATE TABLE price (id int PRIMARY KEY)");
            Cluster.execute(published, "CREATE PUBLICATION prices FOR TABLE price");
            Cluster.execute(session, "CREATE TABLE price (id int PRIMARY KEY)");
            Cluster.execute(
                    session,
                    "CREATE SUBSCRIPTION prices CONNECTION '" + cluster.connection(publisher)
                            + " dbname=postgres' PUBLICATION prices");
            cluster.backup(origin);
            Cluster.execute(session, "CREATE TABLESPACE later LOCATION '" + later + "'");
            Cluster.execute(session, "CREATE TABLE sale TABLESPACE later AS SELECT generate_series(1, 20000) AS id");
            Cluster.archiveEverything(session);
        }

        copy = cluster.restore("copy", "--name", "segment ends", "--action", "pause");
        copy.start();
        awaitTarget();
        copy.stop();
        copy.start();
        awaitTarget();
        try (Connection session = copy.connect()) {
            Cluster.execute(session, "SELECT pg_wal_replay_resume()");
            Cluster.awaitPromotion(session);
        }
        // The copy has a subscription, so it is read-only until the restore has disconnected that.
        copy = cluster.restore("copy", "--name", "segment ends", "--action", "promote");
        copy.start();
    }

    private void awaitTarget() throws SQLException {
        try (Connection session = copy.connect()) {
            Cluster.await(session, "SELECT pg_get_wal_replay_pause_state() = 'paused'", "the target is reached");
        }
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void tablespaceMadeAfterTheBackup_isSeparateInTheCopy() throws SQLException {
        try (Connection session = copy.connect()) {
            Cluster.execute(session, "VACUUM FULL sale");
            Cluster.execute(session, "CHECKPOINT");
            assertThat(Cluster.text(session, "SELECT count(*) FROM sale")).isEqualTo("20000");
            assertThat(Cluster.text(
                            session, "SELECT pg_tablespace_location(oid) FROM pg_tablespace WHERE spcname = 'later'"))
                    .startsWith("pg_tblspc/");
            Cluster.execute(session, "CREATE DATABASE made_in_it TABLESPACE later");
        }
        origin.stop();
        origin.start();
        try (Connection session = origin.connect()) {
            assertThat(Cluster.text(session, "SELECT count(*) FROM sale")).isEqualTo("20000");
        }
    }

    @Test
    void subscriptionOfTheOrigin_isNotUsedByTheCopy() throws SQLException {
        try (Connection session = copy.connect()) {
            assertThat(Cluster.text(
                            session,
                            "SELECT count(*) FROM pg_stat_activity WHERE backend_type LIKE 'logical replication%'"))
                    .isEqualTo("0");
        }
        origin.stop();
        try (Connection published = publisher.connect()) {
            Cluster.execute(published, "INSERT INTO price VALUES (1)");
            assertThat(Cluster.text(published, "SELECT bool_or(active) FROM pg_replication_slots"))
                    .isEqualTo("f");
        }
        origin.start();
        try (Connection session = origin.connect();
                Connection ofCopy = copy.connect()) {
            Cluster.await(session, "SELECT count(*) = 1 FROM price", "the change has come");
            assertThat(Cluster.text(ofCopy, "SELECT count(*) FROM price")).isEqualTo("0");
        }
    }
}
