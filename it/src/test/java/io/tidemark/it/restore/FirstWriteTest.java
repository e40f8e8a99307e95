package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Prints how long the first write to a copy waits, with the check of collations and without it, if no index has to be rebuilt.
 * {@code -Dtidemark.databases=N} adds databases.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class FirstWriteTest {
    private static final int DATABASES = Integer.getInteger("tidemark.databases", 0);

    @Test
    void serverWithoutAWrongIndex_rebuildsNone(TestEnvironment environment) throws Exception {
        try (Hazards hazards = new Hazards(environment);
                Connection session = hazards.origin.connect()) {
            Cluster.execute(session, "CREATE TABLE visits ()");
            for (int i = 0; i < DATABASES; i++) {
                Cluster.execute(session, "CREATE DATABASE db" + i + " STRATEGY file_copy");
            }
            hazards.cluster.backup(hazards.origin);
            compare(hazards, "the same collations", "");

            hazards.sortInAnotherOrder("TRUNCATE words, shelves");
            hazards.cluster.backup(hazards.origin);
            compare(hazards, "another version of one", "0 of 2 indexes had to be rebuilt");
        }
    }

    private static void compare(Hazards hazards, String host, String note) throws Exception {
        for (int round = 0; round < Effort.scaled(1, 3); round++) {
            long without = millisToFirstWrite(hazards, "", "--start", "--open-at-once");
            long with = millisToFirstWrite(hazards, note, "--start");
            System.out.println("the first write with " + host + " and " + DATABASES + " more databases: " + with
                    + " ms, and " + without + " ms without the check");
        }
    }

    private static long millisToFirstWrite(Hazards hazards, String note, String... options) throws Exception {
        PostgresServer copy = hazards.newCopy("copy");
        long begun = System.nanoTime();
        Programs.Running restore = hazards.cluster.start("restore", hazards.restore(copy, options));
        boolean hasEnded = false;
        while (!writes(copy)) {
            assertThat(hasEnded).as(restore.errors()).isFalse();
            hasEnded = restore.endsWithin(Duration.ofMillis(50));
        }
        long millis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
        Programs.Outcome outcome = restore.outcome(Duration.ofMinutes(5));
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        String said = outcome.said().replaceAll("\\s+", " ");
        assertThat(said).contains(note).doesNotContain("had to be rebuilt:");
        hazards.cluster.destroy(copy);
        return millis;
    }

    private static boolean writes(PostgresServer server) {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "INSERT INTO visits DEFAULT VALUES");
            return true;
        } catch (SQLException refused) {
            return false;
        }
    }
}
