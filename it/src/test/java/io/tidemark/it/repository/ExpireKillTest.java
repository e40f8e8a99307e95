package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Kills {@code expire} with kill -9 at random moments while the cluster continues to write. Every backup that is kept must
 * still be restorable, and the next run must finish the work.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ExpireKillTest {
    private static final long SEED = 23_009;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int KILLS = Effort.scaled(3, 100);
    private static final String[] POLICY = {
        "--set", "cluster.prod.retention.keep-last=1", "--set", "cluster.prod.retention.grace=0s"
    };

    private final Ledger ledger = new Ledger(SEED);
    private final Random random = new Random(SEED);
    private final Cluster cluster;

    ExpireKillTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void expire_killedAtAnyMoment_losesNoKeptBackup_andSucceedsWhenRepeated() throws Exception {
        System.out.println("seed " + SEED + ", " + KILLS + " kills");
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        String held = Cluster.label(cluster.backup(server, "--hold"));
        Ledger.State then = ledger.last().state();
        backup(server);
        Programs.Outcome plan = cluster.product().run("expire", with("--dry-run"));
        assertThat(plan.exit()).as(plan.said()).isZero();
        assertThat(plan.output()).contains(held, "it is held", "nothing was changed");

        for (int i = 0; i < KILLS; i++) {
            backup(server);
            Programs.Running expire = cluster.start("expire", POLICY);
            if (!expire.endsWithin(
                    Duration.ofMillis(random.nextLong(1, plan.took().toMillis() * 3 / 2)))) {
                expire.killNow();
            }
            expire.outcome(LIMIT);
        }
        backup(server);
        Programs.Outcome last = cluster.product().run("expire", POLICY);
        assertThat(last.exit()).as(last.said()).isZero();

        assertThat(manifests()).hasSize(2).anyMatch(name -> name.contains(held));
        Repositories.everyObjectOpens(cluster);
        cluster.destroy(server);
        assertThat(cluster.recovered("newest", "--latest"))
                .isEqualTo(ledger.last().state());
        assertThat(cluster.recovered("held", "--backup", held, "--immediate")).isEqualTo(then);
    }

    private static String[] with(String option) {
        return Stream.concat(Stream.of(POLICY), Stream.of(option)).toArray(String[]::new);
    }

    private void backup(PostgresServer server) throws Exception {
        try (Connection session = server.connect()) {
            ledger.write(session, 20);
            Cluster.archiveEverything(session);
        }
        cluster.backup(server);
    }

    private List<String> manifests() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.map(Path::toString)
                    .filter(name -> name.endsWith("/manifest"))
                    .toList();
        }
    }
}
