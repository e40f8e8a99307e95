package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.inprocess.ClusterCommands;
import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.it.inprocess.OneStore;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchiverIndex;
import io.tidemark.pipeline.repository.catalog.production.RepeatedLook;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts what commands ask of an {@link AgedRepository}. A real server goes on where the generated WAL ends. docs/reference/limits.md has the counts. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AgedRepositoryTest {
    /** A listing takes one request for 1 000 segments. */
    private static final int MOST_REQUESTS = 1000 + AgedRepository.SEGMENTS / 1000;

    private final TestEnvironment environment;
    private final Cluster cluster;
    private ClusterCommands commands;
    private CountingStore store;
    private CommandContext context;
    private Repository repository;
    private SystemIdentifier production;
    private PostgresServer server;
    private AgedRepository aged;

    AgedRepositoryTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment).withoutPgTde();
    }

    @BeforeAll
    void age(@TempDir Path memory) throws IOException {
        cluster.initRepositories();
        server = cluster.newServer(Map.of(), "--wal-segsize=16");
        Path data = server.dataDirectory();
        continueAt(AgedRepository.name(AgedRepository.LAST_TIMELINE, AgedRepository.SEGMENTS));
        Files.writeString(
                data.resolve("pg_wal/" + AgedRepository.LAST_TIMELINE + ".history"),
                AgedRepository.history(AgedRepository.LAST_TIMELINE));
        server.start();
        production = DataDirectorySystem.read(data).orElseThrow();
        commands = new ClusterCommands(cluster, server, memory, Duration.ofMinutes(10));
        store = new CountingStore(commands.openStore());
        context = InProcessCommand.context(
                new GlobalOptions(
                        cluster.product().configuration().toString(),
                        commands.settings(),
                        null,
                        GlobalOptions.Verbosity.NORMAL),
                cluster.directory(),
                System.out,
                new OneStore(store));
        repository = open();
        aged = new AgedRepository(
                store,
                new SealedObjects(
                        store.made,
                        repository.marker().cluster(),
                        repository.keyring(),
                        context.site().cpu()),
                Instant.now().truncatedTo(ChronoUnit.SECONDS));
        aged.write(production);
        // Each run has a limited time for the index, so a slow machine needs several.
        List<String> before;
        do {
            before = index();
            run("expire", "--set", "cluster.prod.retention.window=500d").succeeded();
        } while (!index().equals(before));
        run("backup", "--full").succeeded();
    }

    private void continueAt(WalSegmentName segment) throws IOException {
        Path data = server.dataDirectory();
        Path program = PostgresClients.installation(cluster.major()).resolve("bin/pg_resetwal");
        Programs.Outcome reset = cluster.programs()
                .run(
                        List.of(program.toString(), "-l", segment.toString(), data.toString()),
                        data,
                        Duration.ofMinutes(1));
        assertThat(reset.exit()).as(reset.said()).isZero();
        linkToPredecessor(data.resolve("pg_wal").resolve(segment.toString()), segment);
    }

    /** The first record after a reset names no earlier one, which is a break. Here it must look as if the server had written the generated WAL. */
    private static void linkToPredecessor(Path file, WalSegmentName segment) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer record = ByteBuffer.wrap(bytes, 40, 1024).slice().order(ByteOrder.LITTLE_ENDIAN);
        record.putLong(8, segment.start(AgedRepository.SIZE).value() - 4096);
        CRC32C crc = new CRC32C();
        crc.update(bytes, 64, record.getInt(0) - 24);
        crc.update(bytes, 40, 20);
        record.putInt(20, (int) crc.getValue());
        Files.write(file, bytes);
    }

    private List<String> index() {
        return store.made.names().stream()
                .filter(name -> name.startsWith("index/"))
                .toList();
    }

    @AfterAll
    void close() {
        repository.close();
        context.site().close();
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

        cheap(nightly(2));

        assertThat(segments - store.promised.size()).isBetween(1250, 2600);
    }

    /** Only a segment itself can say what the index does not know, and that takes two requests. Plan and index need it of every segment. */
    @Test
    @Order(Integer.MAX_VALUE)
    void dayOfWalAfterTheLastBackup_isCheap_onceTheArchiverHasIndexedIt() throws IOException, SQLException {
        String[] plan = {
            "restore", "--dry-run", "--to", cluster.directory().resolve("copy").toString()
        };
        SoftAssertions all = new SoftAssertions();
        LogSpan day = passDay();
        System.out.println("aged repository, with a day that is not indexed:");
        all.check(() -> assertThat(cheap("info", "--json")).doesNotContain("Problem"));
        all.check(() -> assertThat(cheap("check", "--dry-run", "--verbose"))
                .contains("has WAL from", "it is not known yet whether a damaged record")
                .doesNotContain("can restore any moment"));
        all.check(() -> asking(AgedRepository.SEGMENTS_A_DAY, plan));

        ArchiverIndex index = new ArchiverIndex(production, AgedRepository.SIZE);
        day.names(AgedRepository.SIZE, LogSpan.Order.OLDEST_FIRST)
                .filter(index::isDueAfter)
                .forEach(segment -> index.update(repository.objects(), segment));
        System.out.println("aged repository, the archiver's index of that day: " + store.taken());
        all.check(() -> cheap("info", "--json"));

        all.check(() -> assertThat(cheap(plan)).contains("system " + production));
        all.check(() -> cheap(nightly(3)));

        passDay();
        System.out.println("aged repository, with another day that is not indexed:");
        all.check(() -> asking(AgedRepository.SEGMENTS_A_DAY, nightly(4)));
        all.assertAll();
    }

    /** @param expiredDays how many of the oldest days are outside of the retention window */
    private static String[] nightly(int expiredDays) {
        String window = (AgedRepository.DAYS - expiredDays) + "d";
        return new String[] {
            "backup", "--set", "cluster.prod.retention.window=" + window, "--set", "cluster.prod.retention.grace=0s"
        };
    }

    /** Generates a day's WAL after the server's last segment, and lets the server go on after it. */
    private LogSpan passDay() throws IOException, SQLException {
        server.stop();
        WalSegmentSize size = AgedRepository.SIZE;
        WalSegmentName first = store.archivedByServer(ObjectNames.walPrefix(production))
                .mapNotNull(ObjectNames::archivedSegment)
                .blockLast()
                .next(size);
        WalSegmentName next = WalSegmentName.of(
                first.timeline(), first.start(size).plus((long) AgedRepository.SEGMENTS_A_DAY * size.bytes()), size);
        LogSpan day = new LogSpan(first, next.previous(size));
        aged.addDay(production, day);
        continueAt(next);
        server.start();
        try (Connection session = server.connect()) {
            Cluster.text(session, "SELECT txid_current()");
            Cluster.text(session, "SELECT pg_switch_wal()");
        }
        Path archived = cluster.repository("local")
                .resolve("prod")
                .resolve(ObjectNames.segment(production, next).value());
        Cluster.await(server, () -> Files.exists(archived), "the segment after the day is archived");
        return day;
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
        return context.site()
                .archive(
                        context.cluster(),
                        context.configuration().repositories(List.of()).get(0))
                .opening()
                .block();
    }

    private String cheap(String... words) {
        return asking(0, words);
    }

    /** @param segments how many segments the command may ask for their metadata, on top of its limit */
    private String asking(int segments, String... words) {
        store.taken();
        InProcessCommand.Answer answer = run(words);
        CountingStore.Cost cost = store.taken();
        System.out.println("aged repository, " + words[0] + ": " + cost);
        assertThat(cost.requests()).as("%s", cost).isLessThanOrEqualTo(MOST_REQUESTS + 2L * segments);
        assertThat(cost.bytes()).as("%s", cost).isLessThanOrEqualTo(20_000_000 + 38_000L * segments);
        return answer.succeeded().said();
    }

    private InProcessCommand.Answer run(String... words) {
        return commands.run(store, words);
    }
}
