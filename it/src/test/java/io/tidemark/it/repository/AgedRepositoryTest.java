package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.production.RepeatedLook;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.DataDirectorySystem;
import io.tidemark.pipeline.engine.Stores;
import io.tidemark.pipeline.engine.console.GlobalOptions;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import io.tidemark.pipeline.extras.scratch.Programs;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.local.LocalDirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** Counts what commands ask of an {@link AgedRepository}. A real server goes on where the generated WAL ends. docs/sizing.md has the counts. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AgedRepositoryTest implements Stores {
    private final TestEnvironment environment;
    private final Cluster cluster;
    private final List<String> settings = new ArrayList<>();
    private CountingStore store;
    private CommandContext context;
    private Repository repository;
    private SystemIdentifier production;

    AgedRepositoryTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment).withoutPgTde();
    }

    @BeforeAll
    void age(@TempDir Path memory) throws IOException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=16");
        Path data = server.dataDirectory();
        Programs.Outcome reset = cluster.programs()
                .run(
                        List.of(
                                environment
                                        .wholePostgres(cluster.major())
                                        .resolve("bin/pg_resetwal")
                                        .toString(),
                                "-l",
                                AgedRepository.name(AgedRepository.LAST_TIMELINE, AgedRepository.SEGMENTS)
                                        .toString(),
                                data.toString()),
                        data,
                        Duration.ofMinutes(1));
        assertThat(reset.exit()).as(reset.said()).isZero();
        Files.writeString(
                data.resolve("pg_wal/" + AgedRepository.LAST_TIMELINE + ".history"),
                AgedRepository.history(AgedRepository.LAST_TIMELINE));
        server.start();
        // The commands run in this process, whose user may not be that of the server.
        Path key = Files.copy(cluster.directory().resolve("box.key"), memory.resolve("box.key"));
        settings.add("keys.provider.box.file=" + key);
        production = DataDirectorySystem.read(data).orElseThrow();
        settings.addAll(List.of(
                "keys.memory=" + memory.resolve("own"),
                "cluster.prod.connection=" + cluster.connection(server),
                "backup.checkpoint=fast"));
        store = new CountingStore(LocalDirectoryStore.open(
                cluster.repository("local").resolve("prod"),
                InProcessCommand.ENGINE.files(),
                InProcessCommand.ENGINE.random()));
        context = InProcessCommand.context(
                new GlobalOptions(
                        cluster.product().configuration().toString(), settings, null, GlobalOptions.Verbosity.NORMAL),
                cluster.directory(),
                System.out,
                this);
        repository = open();
        new AgedRepository(
                        store,
                        new SealedObjects(
                                store.made, repository.marker().cluster(), repository.keyring(), context.cpu()),
                        Instant.now().truncatedTo(ChronoUnit.SECONDS))
                .write(production);
        // Each run has a limited time for the index, so a slow machine needs several.
        List<String> before;
        do {
            before = index();
            run("expire").succeeded();
        } while (!index().equals(before));
        run("backup", "--full").succeeded();
    }

    private List<String> index() {
        return store.made.names().stream()
                .filter(name -> name.startsWith("index/"))
                .toList();
    }

    @AfterAll
    void close() {
        repository.close();
        context.close();
        cluster.close();
    }

    @Test
    void info_isCheap() {
        assertThat(cheap("info", "--json")).contains("\"production\":true").doesNotContain("Problem");
    }

    @Test
    void check_isCheap_andFindsAMissingPackOfAnOldBackup() {
        assertThat(cheap("check", "--dry-run", "--verbose"))
                .contains("with everything that they need", "can restore any moment");

        String pack = store.made.names().stream()
                .filter(name -> name.startsWith(production + "/") && name.contains("/pack/"))
                .findFirst()
                .orElseThrow();
        byte[] content = store.made.content(pack);
        store.made.uproot(pack);
        InProcessCommand.Answer answer = run("check", "--dry-run");
        store.made.plant(pack, content);

        assertThat(answer.exit()).isEqualTo(4);
        assertThat(answer.said()).contains("is missing: " + pack);
    }

    @Test
    void planOfARestore_isCheap() {
        assertThat(cheap(
                        "restore",
                        "--dry-run",
                        "--to",
                        cluster.directory().resolve("copy").toString()))
                .contains("system " + production);
    }

    @Test
    void backupWithExpiry_isCheap() {
        int segments = store.promised.size();

        cheap("backup", "--set", "cluster.prod.retention.window=398d", "--set", "cluster.prod.retention.grace=0s");

        assertThat(segments - store.promised.size()).isBetween(1250, 2600);
    }

    /** The daemon looks into a bucket every five minutes, and into a directory twice a minute. */
    @ParameterizedTest
    @CsvSource({"300, 10000", "30, 14000"})
    void idleDaemon_listsEverythingOnlyAFewTimesADay(int pauseSeconds, long most) {
        RepeatedLook look = new RepeatedLook();
        Instant begin = Instant.now();
        store.taken();
        // Each quarter of a day begins with a listing of everything.
        for (int second = 0; second < 86_400 / 4; second += pauseSeconds) {
            if (look.recent(begin.plusSeconds(second)).isPresent()) {
                continue;
            }
            try (Repository opened = open()) {
                assertThat(look.at(opened, null, begin.plusSeconds(second))
                                .window()
                                .system())
                        .isEqualTo(production);
            }
        }
        CountingStore.Cost cost = store.taken();
        System.out.println("aged repository, six hours with a look every " + pauseSeconds + " s: " + cost);
        assertThat(4 * cost.requests()).as("%s", cost).isLessThanOrEqualTo(most);
    }

    private Repository open() {
        return context.archive(
                        context.cluster(),
                        context.configuration().repositories(List.of()).get(0))
                .opening()
                .block();
    }

    private String cheap(String... words) {
        store.taken();
        InProcessCommand.Answer answer = run(words);
        CountingStore.Cost cost = store.taken();
        System.out.println("aged repository, " + words[0] + ": " + cost);
        assertThat(cost.requests()).as("%s", cost).isLessThanOrEqualTo(1500);
        assertThat(cost.bytes()).as("%s", cost).isLessThanOrEqualTo(20_000_000);
        return answer.succeeded().said();
    }

    private InProcessCommand.Answer run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--config", cluster.product().configuration().toString()));
        settings.forEach(setting -> all.addAll(List.of("--set", setting)));
        return InProcessCommand.run(cluster.directory(), Duration.ofMinutes(10), this, all.toArray(String[]::new));
    }

    @Override
    public ObjectStore store(ClusterSettings ofCluster, RepositorySettings ofRepository) {
        return store;
    }

    @Override
    public Mono<ObjectStore> newRoot(ClusterSettings ofCluster, RepositorySettings ofRepository) {
        return Mono.just(store);
    }
}
