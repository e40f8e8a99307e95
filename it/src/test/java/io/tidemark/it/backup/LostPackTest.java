package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.inprocess.ClusterCommands;
import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** A store confirms a pack and then does not have it. The backup fails, and the one before it stays although the retention rule keeps only one. */
@ExtendWith(TestEnvironment.Provided.class)
final class LostPackTest {
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(404);
    private ClusterCommands commands;
    private ObjectStore store;
    private String good;

    LostPackTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeEach
    void backUp(@TempDir Path memory) throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        good = Cluster.label(cluster.backup(server, "--full"));
        try (Connection session = server.connect()) {
            ledger.write(session, 3);
        }
        commands = new ClusterCommands(cluster, server, memory, Duration.ofMinutes(5));
        store = commands.openStore();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void packThatIsLostAtOnce_failsTheBackupBeforeItsManifest() throws Exception {
        List<String> before = manifests();

        InProcessCommand.Answer backup = backUpLosingPacksAfter(name -> name.contains("/pack/"));

        assertThat(backup.exit()).as(backup.said()).isEqualTo(4);
        assertThat(backup.said()).contains("/pack/", "is missing", "no manifest was stored");
        assertThat(manifests()).isEqualTo(before);
        assertThat(cluster.recovered("copy")).isEqualTo(ledger.last().state());
        commands.run(store, "backup").succeeded();
        commands.run(store, "verify").succeeded();
    }

    @Test
    void packThatIsLostAfterTheManifest_failsTheBackupThatNoticesIt() throws Exception {
        InProcessCommand.Answer backup = backUpLosingPacksAfter(name -> name.endsWith("/manifest"));

        assertThat(backup.exit()).as(backup.said()).isEqualTo(4);
        assertThat(backup.said()).contains("TM-DAM-001", "cannot be restored");
        assertThat(cluster.recovered("copy", "--backup", good))
                .isEqualTo(ledger.last().state());
    }

    /** @param moment chooses the puts after which the packs of the same backup are deleted */
    private InProcessCommand.Answer backUpLosingPacksAfter(Predicate<String> moment) {
        ObjectStore losing = new ForwardingStore(store) {
            @Override
            public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
                String packs = name.value().replaceFirst("/(pack/.*|manifest)$", "/pack/");
                return super.putIfAbsent(name, body)
                        .delayUntil(outcome -> moment.test(name.value())
                                ? store().list(packs).map(StoredObject::name).concatMap(store()::delete)
                                : Mono.empty());
            }
        };
        return commands.run(
                losing,
                "backup",
                "--full",
                "--set=cluster.prod.retention.keep-last=1",
                "--set=cluster.prod.retention.grace=0s");
    }

    private List<String> manifests() {
        return store.list("")
                .map(object -> object.name().value())
                .filter(name -> name.endsWith("/manifest"))
                .collectList()
                .block();
    }
}
