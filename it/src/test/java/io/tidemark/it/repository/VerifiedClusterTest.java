package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** One flipped bit in an old pack of a real cluster, from the service that finds it to the server that comes back. */
@ExtendWith(TestEnvironment.Provided.class)
final class VerifiedClusterTest {
    private static final long SEED = 36_001;

    /** A schedule whose last date has always been missed, and whose next one is far away. */
    private static final String YEARLY = "cluster.prod.verify.schedule=0 0 1 1 *";

    @Test
    void flippedBit_isFoundByTheService_costsNoLaterBackup_andIsRepaired(TestEnvironment environment) throws Exception {
        Ledger ledger = new Ledger(SEED);
        try (Cluster cluster = new Cluster(environment, 17, List.of("local", "second"))) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServerWith(ledger);
            Path pack;
            try (Stream<Path> all = Files.walk(cluster.repository("local"))) {
                pack = all.filter(file -> file.endsWith("pack/01/00000001"))
                        .findFirst()
                        .orElseThrow();
            }
            String old = pack.getParent().getParent().getParent().getFileName().toString();
            byte[] bytes = Files.readAllBytes(pack);
            bytes[bytes.length / 2] ^= 1;
            Files.write(pack, bytes);

            cluster.killDaemons();
            cluster.start("daemon", "--set", "daemon.metrics=off", "--set", YEARLY);
            Cluster.await(
                    server,
                    () -> cluster.run("daemon", "status").output().contains("is corrupt"),
                    "the service has found the damage");

            Programs.Outcome check = cluster.product()
                    .run("check", "--verbose", "--set", "cluster.prod.connection=" + cluster.connection(server));
            assertThat(check.exit()).as(check.said()).isEqualTo(4);
            assertThat(check.said()).contains("is corrupt", old + " cannot be restored");

            assertThat(cluster.backup(server).said()).contains("incremental", "TM-BAC-021");
            try (Connection session = server.connect()) {
                ledger.write(session, 5);
                Cluster.archiveEverything(session);
            }
            assertThat(cluster.recovered("from-the-next", "--repository", "local"))
                    .isEqualTo(ledger.last().state());

            assertThat(cluster.run("verify", "--repair", "--max-time", "30m").output())
                    .contains("repaired", "sound");
            assertThat(cluster.recovered("from-the-old", "--repository", "local", "--backup", old))
                    .isEqualTo(ledger.last().state());
            assertThat(cluster.run("info").output()).contains(" live, ").doesNotContain("DAMAGED");
        }
    }
}
