package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Mishaps;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The optional repository misses the clone's first segment, and takes production's. So it has WAL of both servers, and no conflicting WAL. */
@ExtendWith(TestEnvironment.Provided.class)
final class CloneInTwoRepositoriesTest {

    private static final Pattern REFUSED = Pattern.compile("([0-9A-F]{24}\\.[0-9a-f]{16}): refused");

    @Test
    void backupOfTheClone_isNotRestoredForProductionsBranch(TestEnvironment environment) throws Exception {
        try (Cluster cluster = new Cluster(environment, 17, List.of("local", "second?"))) {
            cluster.initRepositories();
            Ledger clone = new Ledger(133_006);
            PostgresServer server = cluster.newServerWith(clone);
            Ledger production = clone.branchAt(clone.last().number(), 133_007);
            List<Path> data = List.of(server.dataDirectory());
            server.stop();
            Mishaps.snapshot(data, "-other");
            server.start();
            String first;
            try (Connection session = server.connect()) {
                first = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
                clone.write(session, 3);
                cluster.backup(server);
                Cluster.archiveEverything(session);
            }
            server.stop();
            cluster.run("copy", "--to", "second");
            try (Stream<Path> files = Files.walk(cluster.repository("second"))) {
                Files.delete(
                        files.filter(file -> file.endsWith(first)).findFirst().orElseThrow());
            }
            Mishaps.swap(data, "-other");
            server.start();
            try (Connection session = server.connect()) {
                production.adopt(session);
                production.write(session, 3);
                Mishaps.awaitRefusal(session);
            }
            server.stopAtOnce();
            Answers answers = new Answers(cluster);
            String own = REFUSED.matcher(answers.refusedRestore(8))
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            assertThat(answers.refusedRestore(8, "--repository=second"))
                    .as("the optional repository alone would give the clone's rows")
                    .contains("repository \"local\" has conflicting WAL");
            Path away =
                    Files.move(cluster.repository("local"), cluster.directory().resolve("away"));
            assertThat(secondAlone(cluster).said()).contains("the required repository \"local\" does not answer");
            Files.move(away, cluster.repository("local"));

            assertThat(cluster.recovered("named", "--branch", own))
                    .isEqualTo(production.last().state());
            cluster.run("timeline", "--keep-branch", own);
            assertThat(cluster.recovered("kept")).isEqualTo(production.last().state());
            assertThat(secondAlone(cluster).exit())
                    .as("the second repository alone leads to no last state of production")
                    .isIn(4, 8);
        }
    }

    private static Programs.Outcome secondAlone(Cluster cluster) {
        return cluster.product()
                .run(
                        "restore",
                        "--dry-run",
                        "--repository=second",
                        "--to",
                        cluster.directory().resolve("second-only").toString());
    }
}
