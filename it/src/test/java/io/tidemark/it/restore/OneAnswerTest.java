package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.it.s3.proxy.Gate;
import io.tidemark.it.s3.proxy.HttpHead;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The reports agree with a restore, in whichever form the WAL is stored, and whichever object cannot be read. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class OneAnswerTest {

    private final Cluster cluster;
    private final Answers answers;
    private final Ledger ledger = new Ledger(133_006);

    OneAnswerTest(TestEnvironment environment) {
        cluster = Answers.cluster(environment);
        answers = new Answers(cluster);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void lastCommitsInStreamedPieces_leaveEveryBackupRestorableInTheTimeline() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        try (WalReceiver receiver = WalReceiver.start(cluster, server);
                Connection session = server.connect()) {
            WalReceiver.awaitStored(session);
            ledger.write(session, 10);
            WalReceiver.awaitStored(session);
            receiver.kill();
        }

        JsonObject timeline = Answers.objects(answers.json("timeline"), "timelines")
                .findFirst()
                .orElseThrow();

        assertThat(Answers.objects(timeline, "recoverable")
                        .map(span -> span.get("until").getAsString()))
                .containsExactly(answers.until());
        assertThat(cluster.run("timeline").output()).doesNotContain("cannot be restored");
        assertThat(cluster.recovered("edge", "--time", answers.until()))
                .isEqualTo(ledger.last().state());
    }

    /** Answers as S3 does for objects that a rule has moved to Glacier. */
    private record Glacier(Set<String> objects) implements Gate {

        @Override
        public Gate.Verdict on(HttpHead request) {
            boolean isCold = request.method().equals("GET") && objects.stream().anyMatch(request.path()::endsWith);
            return new Gate.Verdict(request, isCold ? new Gate.Refusal(403, "InvalidObjectState") : null);
        }

        @Override
        public Gate.@Nullable Refusal onMissing(HttpHead request) {
            return null;
        }
    }

    @Test
    void objectsInGlacier_areFindings_andANewBackupEndsTheFailure(S3Servers servers) throws Exception {
        try (ChaosProxy bucket = new ChaosProxy(servers.s3proxy().http().endpoint())) {
            cluster.inBucket("local", servers.s3proxy().http(), bucket.endpoint());
            cluster.initRepositories();
            PostgresServer server = cluster.newServerWith(ledger);
            String old = answers.backups().get(0);
            String cold;
            try (Connection session = server.connect()) {
                cold = Cluster.text(session, "SELECT last_archived_wal FROM pg_stat_archiver");
                ledger.write(session, 10);
                Cluster.archiveEverything(session);
            }
            bucket.setGate(new Glacier(Set.of(cold, "000000010000000000000001", "000000010000000000000002")));

            assertThat(answers.info()).contains(old, "WAL " + cold + " cannot be read", "restore-object");
            assertThat(cluster.fails(4, "wal", "gaps")).contains(cold + ", cannot be read");

            String label = Cluster.label(cluster.backup(server, "--full"));
            assertThat(answers.checked("FAIL")).isEmpty();
            assertThat(answers.checked("WARN")).anyMatch(line -> line.contains(cold));
            assertThat(cluster.run("timeline").output()).contains("WAL cannot be read: " + cold);
            assertThat(cluster.recovered("latest")).isEqualTo(ledger.last().state());

            bucket.setGate(
                    new Glacier(Set.of(old + "/manifest", old + "/pack/00/00000000", old + "/pack/01/00000001")));
            assertThat(answers.info()).contains(label);
            assertThat(cluster.recovered("again")).isEqualTo(ledger.last().state());

            bucket.setGate(new Glacier(Set.of(cold)));
            answers.expireAllBut(1);
            assertThat(answers.backups()).containsExactly(label);
        }
    }
}
