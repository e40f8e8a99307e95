package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Encrypted relations come and go on a live server while it sends a backup, so that the backup never sees their keys. */
@ExtendWith(TestEnvironment.Provided.class)
final class ShortLivedRelationsTest {
    private static final String PROGRESS = "SELECT count(*) = 1 FROM pg_stat_progress_basebackup WHERE ";

    @Test
    void droppedAndTruncatedRelations_inATablespace_areNoDamage(TestEnvironment environment) throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal();
                Connection session = live.server.connect()) {
            Cluster cluster = live.cluster;
            Path space = cluster.newDirectory("space");
            live.sql("CREATE TABLESPACE space LOCATION '" + space + "'");
            live.insert(10);
            String checkpointer =
                    Cluster.text(session, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");

            // The tables are made after the backup has read the keys, and before its WAL begins.
            signal("-STOP", checkpointer);
            Programs.Running backup = cluster.startBackup(live.server, "--set=backup.read=connection");

            try {
                Cluster.await(session, PROGRESS + "phase = 'waiting for checkpoint to finish'", "the backup has begun");
                signal("-STOP", backup);
                for (String table : List.of("dropped", "truncated")) {
                    live.sql("CREATE TABLE " + table + " USING tde_heap TABLESPACE space AS SELECT 1 AS id");
                    live.sql("VACUUM " + table);
                }
            } finally {
                signal("-CONT", checkpointer);
            }
            Cluster.await(session, PROGRESS + "tablespaces_streamed > 0", "the tablespace is in the socket");
            live.sql("DROP TABLE dropped; TRUNCATE truncated");
            signal("-CONT", backup);

            Programs.Outcome outcome = backup.outcome(Duration.ofMinutes(3));
            assertThat(outcome.exit()).as(outcome.said()).isZero();
            assertThat(outcome.said()).contains("TM-BAC-009").doesNotContain("TM-BAC-003");
            cluster.run("verify");
            live.requireRestored(
                    cluster.restore("copy", "--tablespace-map", space + "=" + cluster.newDirectory("copy-space")), 10);
            live.requireRestored(
                    cluster.restore(
                            "anew",
                            "--new-internal-keys",
                            "--tablespace-map",
                            space + "=" + cluster.newDirectory("anew-space")),
                    10);
        }
    }

    private static void signal(String signal, Programs.Running program) throws IOException, InterruptedException {
        // Java is a child of the launcher.
        for (ProcessHandle child : program.process().descendants().toList()) {
            signal(signal, Long.toString(child.pid()));
        }
    }

    private static void signal(String signal, String process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", signal, process).start().waitFor())
                .isZero();
    }
}
