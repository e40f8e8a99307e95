package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Production keeps its configuration outside of its data directory, as on Debian, so staging gets the small one of a copy. */
@ExtendWith(TestEnvironment.Provided.class)
final class StagingOnDebianTest {
    @Test
    void staging_acceptsTheConnectionsOfItsOwnBackup(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.giveDirectory();
            cluster.initRepositories();
            PostgresServer origin = cluster.newServerWith(new Ledger(106_001));
            origin.stop();
            Path etc = cluster.newDirectory("etc");
            for (String name : List.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf")) {
                Files.move(origin.dataDirectory().resolve(name), etc.resolve(name));
            }
            String label = Cluster.label(cluster.run(
                    "backup", "--from-directory", origin.dataDirectory().toString()));
            String staging = "cluster:\n  staging:\n    data-directory: %s/staging\n".formatted(cluster.directory());
            Product both = cluster.productWith(
                    "both.yaml",
                    Files.readString(cluster.product().configuration()).replace("cluster:\n", staging));

            assertThat(both.run("restore", "--cluster=prod", "--become=staging").said())
                    .containsOnlyOnce("HINT:");
            assertThat(both.run("init", "--cluster=staging", "--without-recovery-key")
                            .exit())
                    .isZero();
            Programs.Outcome refresh =
                    both.run("restore", "--cluster=prod", "--become=staging", "--immediate", "--backup", label);

            assertThat(refresh.exit()).as(refresh.said()).isZero();
            assertThat(cluster.directory().resolve("staging/pg_hba.conf"))
                    .content()
                    .contains("local replication all peer", "host replication all 127.0.0.1/32 scram-sha-256");
        }
    }
}
