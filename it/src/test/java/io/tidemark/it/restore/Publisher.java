package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;

/** Another cluster, which publishes the table {@code words} of {@link Hazards}. */
final class Publisher implements AutoCloseable {
    private final Hazards other;
    private final Connection session;

    Publisher(TestEnvironment environment) throws SQLException {
        other = new Hazards(Cluster.of(environment));
        session = other.origin.connect();
        Cluster.execute(
                session,
                "CREATE TABLE words (word text PRIMARY KEY, seen integer DEFAULT 0); INSERT INTO words " + Hazards.WORDS
                        + "; CREATE PUBLICATION changes FOR TABLE words");
    }

    String subscription() throws IOException {
        return "CREATE SUBSCRIPTION words CONNECTION " + other.address()
                + " PUBLICATION changes WITH (copy_data = false)";
    }

    void updateAll() throws SQLException {
        Cluster.execute(session, "UPDATE words SET seen = 1");
    }

    void requireNoUpdateLost(PostgresServer subscriber) throws SQLException {
        Cluster.await(
                session,
                "SELECT confirmed_flush_lsn >= '" + Cluster.text(session, "SELECT pg_current_wal_lsn()")
                        + "' FROM pg_replication_slots",
                "the subscriber");
        try (Connection there = subscriber.connect()) {
            assertThat(Cluster.text(there, "SELECT sum(seen) FROM words")).isEqualTo("20000");
        }
    }

    @Override
    public void close() throws SQLException {
        try (other) {
            session.close();
        }
    }
}
