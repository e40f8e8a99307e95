package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A standby from {@code restore --standby} meets what has happened before its first start, and long after it. */
@ExtendWith(TestEnvironment.Provided.class)
final class LongLivedStandbyTest {
    private final Ledger ledger = new Ledger(105_002);
    private final Cluster cluster;
    private final PostgresServer primary;

    LongLivedStandbyTest(TestEnvironment environment) throws SQLException {
        cluster = Cluster.of(environment);
        cluster.initRepositories();
        primary = cluster.newServerWith(ledger);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void firstStart_whileTheStoreIsAway_staysOnTheTimelineOfTheRestore() throws Exception {
        primary.stop();
        Ledger.Commit beforeTheMistake = ledger.commit(60);
        PostgresServer successor = cluster.restore("successor", "--same-cluster", "--xid", beforeTheMistake.xid());
        successor.start();
        try (Connection session = successor.connect()) {
            Cluster.awaitPromotion(session);
            Cluster.archiveEverything(session);
        }
        successor.stop();
        Standby standby = new Standby(cluster, cluster.restore("standby", "--standby"));
        Path away = Files.move(cluster.repository("local"), cluster.directory().resolve("away"));

        CompletableFuture<Void> started = CompletableFuture.runAsync(standby.server()::start);
        Cluster.await(
                standby.server(),
                () -> standby.server().lastLog().contains("waiting for WAL to become available"),
                "the standby has chosen its timeline");
        Files.move(away, cluster.repository("local"));
        started.get();

        standby.runPromote();
        assertThat(standby.afterPromotion()).isEqualTo(beforeTheMistake.state());
    }

    @Test
    void restoreCommand_namesNoRepository_andAnOldOneThatDoesIsFound() throws Exception {
        primary.stop();
        Standby standby = new Standby(cluster, cluster.restore("standby", "--standby"));
        assertThat(standby.server().dataDirectory().resolve("postgresql.auto.conf"))
                .content()
                .doesNotContain("--repository");
        standby.server().start();
        standby.fetchWith("--repository retired");

        assertThatThrownBy(standby::runPromote).hasMessageContainingAll("exit code 8", "\"retired\"");
        String said = cluster.fails(
                2,
                "check",
                "--set=cluster.prod.data-directory=" + standby.server().dataDirectory(),
                "--set=cluster.prod.connection=" + cluster.connection(standby.server()));
        standby.sql(said.replaceFirst("(?s).*(ALTER SYSTEM SET restore_command = .*?');.*", "$1"));
        standby.sql("SELECT pg_reload_conf()");

        standby.runPromote();
        assertThat(standby.afterPromotion()).isEqualTo(ledger.last().state());
    }

    @Test
    void promote_inTheDirectoryOfAnotherStandby_promotesTheConfiguredOne() throws Exception {
        Standby wanted = Standby.of(cluster, primary, "wanted", "");
        Standby delayed = Standby.of(cluster, primary, "delayed", "");
        primary.stop();

        Programs.Outcome outcome = cluster.product()
                .in(delayed.server().dataDirectory())
                .run(
                        "promote",
                        "--set=cluster.prod.data-directory=" + wanted.server().dataDirectory(),
                        "--set=cluster.prod.connection=" + cluster.connection(wanted.server()));

        assertThat(outcome.exit()).as(outcome.said()).isZero();
        assertThat(delayed.server().dataDirectory().resolve("standby.signal")).exists();
        assertThat(wanted.afterPromotion()).isEqualTo(ledger.last().state());
    }
}
