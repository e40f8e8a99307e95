package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A cluster is restored to a point and promoted, and then archives in place of the original. This happens twice, so the
 * repository has three timelines, and backups of two of them.
 * <pre>
 *   1  ---- backup ---- commit 80 ---- commit 120
 *                           \
 *   2                        ---- commit 81' ---- backup ---- commit 110'
 *                                                                 \
 *   3                                                              ---- commit 111"
 * </pre>
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TimelinesTest {
    private static final long SEED = 17_006;

    private final Cluster cluster;
    private final Ledger first = new Ledger(SEED);
    private Ledger second = first;
    private Ledger third = first;

    TimelinesTest(TestEnvironment environment) {
        cluster = Cluster.ofNewest(environment);
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            first.create(session);
            first.write(session, 50);
        }
        cluster.backup(server);
        try (Connection session = server.connect()) {
            first.write(session, 30);
            Cluster.text(session, "SELECT pg_create_restore_point('fork')");
            first.write(session, 40);
            Cluster.archiveEverything(session);
        }
        server.stop();
        Files.move(server.dataDirectory(), cluster.directory().resolve("old"));

        PostgresServer promoted = cluster.restore("data", "--same-cluster", "--name", "fork", "--action", "promote");
        promoted.start();
        try (Connection session = promoted.connect()) {
            Cluster.awaitPromotion(session);
            second = first.branchAt(80, SEED + 1);
            second.adopt(session);
            second.write(session, 15);
        }
        cluster.backup(promoted);
        try (Connection session = promoted.connect()) {
            second.write(session, 15);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(promoted);

        PostgresServer again = cluster.restore("data", "--same-cluster", "--latest");
        again.start();
        try (Connection session = again.connect()) {
            Cluster.awaitPromotion(session);
            third = second.branchAt(110, SEED + 2);
            third.adopt(session);
            third.write(session, 10);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(again);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void latest_afterTwoPromotions_followsTheNewestTimeline() throws Exception {
        assertThat(cluster.recovered(cluster.restore("third", "--latest")))
                .isEqualTo(third.last().state());
    }

    @Test
    void latest_onTheFirstTimeline_isTheLostServersLastCommit() throws Exception {
        assertThat(cluster.recovered(cluster.restore("first", "--latest", "--timeline", "1")))
                .isEqualTo(first.last().state());
    }

    @Test
    void xid_onTheNewTimeline_isThatServersTransaction() throws Exception {
        Ledger.Commit target = second.commit(105);

        assertThat(cluster.recovered(
                        cluster.restore("xid", "--xid", target.xid(), "--timeline", "2", "--action", "promote")))
                .isEqualTo(target.state());
    }

    @Test
    void timelineCommand_showsBothPromotions_withoutAServer() throws Exception {
        Path page = cluster.newDirectory("page").resolve("prod.html");

        Programs.Outcome json = cluster.run("timeline", "--json");
        Programs.Outcome html = cluster.run("timeline", "--html", page.toString());

        assertThat(json.exit()).as(json.said()).isZero();
        JsonObject map = JsonParser.parseString(
                        json.output().lines().findFirst().orElseThrow())
                .getAsJsonObject();
        List<JsonObject> timelines = map.getAsJsonArray("timelines").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
        assertThat(map.getAsJsonArray("doubts")).isEmpty();
        assertThat(timelines).extracting(one -> one.get("timeline").getAsInt()).containsExactly(1, 2, 3);
        assertThat(timelines)
                .extracting(one -> one.has("parent") ? one.get("parent").getAsInt() : 0)
                .containsExactly(0, 1, 2);
        assertThat(timelines)
                .allSatisfy(one -> assertThat(one.getAsJsonArray("recoverable")).hasSize(1));
        assertThat(timelines)
                .extracting(one -> one.getAsJsonArray("backups").size())
                .containsExactly(1, 1, 0);
        JsonObject fork =
                timelines.get(0).getAsJsonArray("restorePoints").get(0).getAsJsonObject();
        assertThat(fork.get("name").getAsString()).isEqualTo("fork");
        assertThat(timelines.get(1).get("parentLeft")).isEqualTo(fork.get("time"));
        assertThat(map.get("lastCommit")).isEqualTo(timelines.get(2).get("lastCommit"));
        assertThat(html.exit()).as(html.said()).isZero();
        assertThat(Files.readString(page))
                .contains("Timeline 3", " restore --config " + cluster.product().configuration() + " --to /srv/copy")
                .endsWith("</html>\n");
    }

    /** The old primary is started again beside the new one, and continues on a timeline that was abandoned. */
    @Test
    void backup_ofADivergedOldPrimary_needsAnOption() throws Exception {
        PostgresServer old = cluster.serverOn("old");
        old.start();
        try (Connection session = old.connect()) {
            Cluster.execute(session, "CREATE TABLE left_behind AS SELECT generate_series(1, 1000)");
        }

        Programs.Outcome refused =
                cluster.startBackup(old, "--set", "cluster.prod.node=old").outcome(Duration.ofMinutes(2));
        Programs.Outcome insisted = cluster.startBackup(old, "--set", "cluster.prod.node=old", "--timeline", "1")
                .outcome(Duration.ofMinutes(2));

        assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
        assertThat(refused.errors()).contains("is a diverged old primary", "timeline 2 left that timeline");
        assertThat(insisted.exit()).as(insisted.said()).isZero();
        cluster.destroy(old);
        assertThat(cluster.product()
                        .run(
                                "restore",
                                "--dry-run",
                                "--to",
                                cluster.newDirectory("asked").toString())
                        .exit())
                .isEqualTo(8);
        cluster.run("timeline", "--abandon", "1");
    }
}
