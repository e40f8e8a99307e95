package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Somebody tries a restore with {@code --same-cluster} while production runs. The trial archives timeline 2, and production goes
 * on with commits and backups on timeline 1.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class TrialTimelineTest {

    private static final long SEED = 33_014;
    private static final String[] KEEP_ONE = {
        "--set", "cluster.prod.retention.keep-last=1", "--set", "cluster.prod.retention.grace=0s"
    };

    private final TestEnvironment environment;

    TrialTimelineTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void restore_asksUntilTheTrialIsAbandoned_andExpireKeepsProduction() throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            Ledger ledger = new Ledger(SEED);
            cluster.initRepositories();
            PostgresServer production = cluster.newServerWith(ledger);
            PostgresServer trial = cluster.restore("trial", "--same-cluster");
            trial.start();
            try (Connection session = trial.connect()) {
                Cluster.awaitPromotion(session);
                Cluster.execute(session, "CREATE TABLE of_the_trial AS SELECT 1 AS n");
                Cluster.archiveEverything(session);
            }
            try (Connection session = production.connect()) {
                ledger.write(session, 10);
                Cluster.archiveEverything(session);
            }

            Programs.Outcome asked = dryRun(cluster);
            assertThat(asked.exit()).as(asked.said()).isEqualTo(8);
            String abandon = "timeline --config " + cluster.product().configuration() + " --abandon";
            assertThat(asked.said()).contains("--timeline 1", "--timeline 2", abandon);
            assertThat(dryRun(cluster, "--before", "drop table journal").said()).contains(abandon);
            assertThat(dryRun(cluster, "--xid", ledger.last().xid()).output())
                    .contains("1, the one that has the transaction");
            Programs.Outcome check = check(cluster, production);
            assertThat(check.exit()).isNotZero();
            assertThat(check.said()).contains("timelines 1 and 2");
            assertThat(cluster.run("info").output()).contains("with --timeline 1", "with --timeline 2");

            cluster.backup(trial, "--set", "cluster.prod.node=trial");
            cluster.destroy(trial);
            cluster.run("expire", KEEP_ONE);
            cluster.run("timeline", "--abandon", "2");
            assertThat(cluster.run("timeline").output()).contains("timeline 2 (abandoned)");
            cluster.run("expire", KEEP_ONE);
            assertThat(cluster.recovered(cluster.restore("copy")))
                    .isEqualTo(ledger.last().state());
            cluster.backup(production);
            Programs.Outcome afterwards = check(cluster, production);
            assertThat(afterwards.exit()).as(afterwards.said()).isZero();

            cluster.run("timeline", "--abandon", "2", "--undo");
            assertThat(dryRun(cluster).exit()).isEqualTo(8);
        }
    }

    private static Programs.Outcome check(Cluster cluster, PostgresServer server) {
        return cluster.product()
                .run("check", "--verbose", "--set", "cluster.prod.connection=" + cluster.connection(server));
    }

    private static Programs.Outcome dryRun(Cluster cluster, String... target) {
        List<String> words = new ArrayList<>(List.of(
                "--dry-run", "--to", cluster.directory().resolve("log/none").toString()));
        words.addAll(List.of(target));
        return cluster.product().run("restore", words.toArray(String[]::new));
    }
}
