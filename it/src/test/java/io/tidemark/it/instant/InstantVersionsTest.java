package io.tidemark.it.instant;

import static io.tidemark.it.cluster.Cluster.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instant recovery on the oldest and the newest PostgreSQL, from a backup that builds on thirty others. */
@ExtendWith(TestEnvironment.Provided.class)
final class InstantVersionsTest {
    private static final int INCREMENTALS = 30;

    @ParameterizedTest(name = "PostgreSQL {0}")
    @ValueSource(ints = {15, Cluster.NEWEST})
    void copy_ofALongChain_withATablespace_hasAllRows(int major, TestEnvironment environment) throws Exception {
        try (Cluster cluster = new Cluster(environment, major, List.of("local"));
                Fuse fuse = new Fuse(cluster)) {
            Path space = cluster.newDirectory("space");
            PostgresServer origin = Shop.open(cluster, session -> {
                execute(session, "CREATE TABLESPACE far LOCATION '" + space + "'");
                execute(session, "ALTER TABLE rewritten SET TABLESPACE far");
            });
            int transfers = 20;
            try (Connection session = origin.connect()) {
                for (int backup = 0; backup < INCREMENTALS; backup++) {
                    Shop.transfer(session, transfers + 1, transfers + 2);
                    transfers += 2;
                    assertThat(cluster.backup(origin).said()).contains("incremental");
                }
                Cluster.archiveEverything(session);
            }
            origin.stop();
            Instance copy = new Instance(cluster, fuse, cluster.serverOn("copy"));

            String said = fuse.restore(
                    copy.server(),
                    "--no-fill",
                    "--tablespace-map=" + space + "=" + cluster.directory().resolve("mapped"));

            assertThat(said).contains("are restored before the server starts");
            copy.transfer(transfers + 1, transfers + 3);
            copy.crashAndContinue();
            Shop.requireTransfers(copy.server(), transfers + 3);
            copy.run("ALTER TABLE shrunk SET TABLESPACE far");
            copy.finish();
            assertThat(copy.one("SELECT (SELECT count(*) FROM shrunk) || ' ' || (SELECT count(*) FROM rewritten)"))
                    .isEqualTo("100000 100000");
            copy.server().stopAtOnce();
        }
    }
}
