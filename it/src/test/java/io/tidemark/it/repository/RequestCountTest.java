package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.Stores;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.local.LocalDirectoryStore;
import io.tidemark.sinks.testing.RecordingStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Counts the requests of a nightly backup and of a plan, and how many of them wait for each other. */
@ExtendWith(TestEnvironment.Provided.class)
final class RequestCountTest implements Stores {
    private final AtomicInteger inARow = new AtomicInteger();
    private final Cluster cluster;
    private PostgresServer server;
    private Path memory;
    private RecordingStore store;

    RequestCountTest(TestEnvironment environment) {
        cluster = System.getProperty("tidemark.pg_tde") == null
                ? Cluster.of(environment)
                : Cluster.encrypted(environment);
    }

    @BeforeEach
    void backUp(@TempDir Path directory) throws Exception {
        cluster.initRepositories();
        server = cluster.newServerWith(new Ledger(94));
        // The commands run in this process, whose user may not be that of the server.
        memory = directory;
        Files.copy(cluster.directory().resolve("box.key"), memory.resolve("box.key"));
        store = new RecordingStore(
                LocalDirectoryStore.open(
                        cluster.repository("local").resolve("prod"),
                        InProcessCommand.ENGINE.files(),
                        InProcessCommand.ENGINE.random()),
                Mono.defer(() -> {
                    int depth = inARow.get() + 1;
                    return Mono.delay(Duration.ofMillis(20))
                            .doOnNext(end -> inARow.accumulateAndGet(depth, Math::max))
                            .then();
                }));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void incrementalBackup_makesAtMostFortyRequests() {
        String parent = Cluster.label(cluster.backup(server));

        List<String> requests = requests("backup", "--checkpoint=fast");

        assertThat(requests)
                .filteredOn(one -> one.matches("GET .*/pack/.*") && one.split("/", -1)[2].compareTo(parent) <= 0)
                .as("downloads of the two earlier packs")
                .hasSizeLessThanOrEqualTo(2);
        // The backup lists the WAL until its last segment has arrived, which is once at best.
        assertThat(requests).filteredOn(one -> !one.matches("LIST .*/wal/.*/")).hasSizeLessThanOrEqualTo(39);
    }

    @Test
    void plan_doesNotReadTheWalOfAVacuum() throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(
                    session,
                    "CREATE TABLE wide WITH (autovacuum_enabled = off) AS SELECT repeat('x', 1000) FROM generate_series(1, 100000)");
            Cluster.execute(session, "CHECKPOINT");
            Cluster.execute(session, "VACUUM FREEZE wide");
            String last = Cluster.text(session, "SELECT pg_walfile_name(pg_switch_wal())");
            Cluster.await(
                    session, "SELECT last_archived_wal >= '" + last + "' FROM pg_stat_archiver", "all is archived");
        }

        assertThat(requests("restore", "--dry-run", "--to=" + memory.resolve("copy")).stream()
                        .distinct())
                .filteredOn(one -> one.matches("GET .*/[0-9A-F]{24}"))
                .hasSizeLessThanOrEqualTo(4);
    }

    private List<String> requests(String... words) {
        InProcessCommand.run(
                        cluster.directory(),
                        Duration.ofMinutes(5),
                        this,
                        Stream.concat(
                                        Stream.of(words),
                                        Stream.of(
                                                "--config=" + cluster.product().configuration(),
                                                "--set=keys.memory=" + memory,
                                                "--set=keys.provider.box.file=" + memory.resolve("box.key"),
                                                "--set=cluster.prod.connection=" + cluster.connection(server)))
                                .toArray(String[]::new))
                .succeeded();
        List<String> requests = store.taken();
        System.out.println(words[0] + ": " + requests.size() + " requests, " + inARow + " in a row");
        return requests;
    }

    @Override
    public ObjectStore store(ClusterSettings ofCluster, RepositorySettings repository) {
        return store;
    }

    @Override
    public Mono<ObjectStore> newRoot(ClusterSettings ofCluster, RepositorySettings repository) {
        return Mono.just(store);
    }
}
