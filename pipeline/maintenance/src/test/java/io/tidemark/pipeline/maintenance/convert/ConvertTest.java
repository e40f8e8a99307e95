package io.tidemark.pipeline.maintenance.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.ArchiveBench;
import io.tidemark.pipeline.archive.TdeServer;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.wal.MadeSegment;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Segments that were archived while the principal key could not be fetched, and their conversion when it is back. */
@Tag("slow")
final class ConvertTest {
    private static final String FIRST = "00000001000000000000000A";
    private static final String SECOND = "00000001000000000000000B";
    private static final String LATER = "0000000100000000000000FF";

    private final MemoryStore store = new MemoryStore("memory:a");
    private final TdeServer server = TdeServer.basic();
    private ArchiveBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", store);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    static List<TdeServer> servers() {
        return TdeServer.all();
    }

    @ParameterizedTest
    @MethodSource("servers")
    void segmentsOfAnOutage_getTheirNormalForm_whenTheKeyIsBack(TdeServer server) throws IOException {
        pushWithoutKey(server, server.raw().keySet().toArray(String[]::new));
        server.giveKey(bench);

        ConvertReport report = run(convert -> convert::run);

        int all = server.raw().size();
        assertThat(report).isEqualTo(new ConvertReport("a", all, all, List.of(), 0, List.of(), 0));
        for (String segment : server.raw().keySet()) {
            ObjectName name = ObjectNames.segment(server.system(), WalFixtures.name(segment));
            assertThat(Arrays.equals(read(name), server.plain().get(segment)))
                    .as(segment)
                    .isTrue();
            Facts facts = facts(name);
            assertThat(facts.text("state")).contains("opened");
            assertThat(facts.text("node")).contains("node-000000");
            assertThat(facts.text("tdeCapture")).isPresent();
            // A restore concludes from this time up to when the segment can contain commits.
            assertThat(facts.text("written")).contains(UtcTime.format(ArchiveBench.CLOCK.instant()));
            assertThat(store.names()).contains(facts.text("asFound").orElseThrow());
        }
        assertThat(run(convert -> convert::run).converted()).isZero();
        assertThat(run(convert -> convert::plan).converted()).isZero();
    }

    @Test
    void dryRun_countsAndWritesNothing() throws IOException {
        pushWithoutKey(server, FIRST, SECOND);
        List<String> before = store.names();

        assertThat(run(convert -> convert::plan)).isEqualTo(new ConvertReport("a", 2, 2, List.of(), 0, List.of(), 0));

        assertThat(store.names()).isEqualTo(before);
    }

    @Test
    void keyThatIsStillAway_leavesThemAsTheyAre_andSaysSo() throws IOException {
        pushWithoutKey(server, FIRST, SECOND);
        List<String> before = store.names();

        ConvertReport report = run(convert -> convert::run);

        assertThat(report.closedCount()).isEqualTo(2);
        // Several segments are tried at once.
        assertThat(report.closed()).anySatisfy(one -> assertThat(one).contains(FIRST + ".tde.", "keyring.per"));
        assertThat(report.converted()).isZero();
        assertThat(store.names()).isEqualTo(before);
    }

    /** Other segments may have been written under keys that can be fetched. */
    @Test
    void fileOfTheKeyThatMayNotBeUsed_isNamedWithEachSegment_andEndsNothing() throws IOException {
        pushWithoutKey(server, FIRST, SECOND);
        server.giveKey(bench);
        Files.setPosixFilePermissions(bench.data.resolve("keyring.per"), PosixFilePermissions.fromString("rw-r--r--"));

        ConvertReport report = run(convert -> convert::run);

        assertThat(report.closedCount()).isEqualTo(2);
        assertThat(report.closed()).allSatisfy(one -> assertThat(one).contains("keyring.per", "0644"));
    }

    @Test
    void keyServerThatComesBackMeanwhile_opensTheRemainingSegments() throws IOException {
        int all = server.raw().size();
        pushWithoutKey(server, server.raw().keySet().toArray(String[]::new));
        server.giveKey(bench);
        bench.principals = answering(Reason.UNREACHABLE);

        ConvertReport report = run(convert -> convert::run);

        // Several segments are tried at once.
        assertThat(report.closedCount()).isBetween(1L, 2L);
        assertThat(report.converted()).isEqualTo(all - report.closedCount());
    }

    /** So a standby asks again, and recovery does not end. */
    @Test
    void segmentsOfTwoNodes_oneOfWhoseKeysMayComeBack_areOutOfReachAndNotLost() throws IOException {
        pushWithoutKey(server, FIRST);
        pushFromAStandby(server.plain().get(FIRST));
        bench.principals = answering(Reason.ABSENT, Reason.UNREACHABLE);

        Answer answer = bench.fetch(FIRST).block(Duration.ofSeconds(60));

        assertThat(answer)
                .isInstanceOfSatisfying(
                        Answer.InDoubt.class, doubt -> assertThat(doubt.doubt()).isEqualTo(Answer.Doubt.UNREACHABLE));
    }

    /** Refuses once for each of these reasons, and then has the key ring. */
    private PrincipalKeys answering(Reason... reasons) {
        Deque<Reason> refusals = new ConcurrentLinkedDeque<>(List.of(reasons));
        return new PrincipalKeys(provider -> {
            Reason refusal = refusals.poll();
            if (refusal != null) {
                throw new KeysFailed(refusal, "refused", null, null);
            }
            return new FileKeyProvider(provider.name(), bench.data.resolve("keyring.per"), bench.files);
        });
    }

    @Test
    void partialSegmentOfAnOutage_becomesAPartialOne() throws IOException {
        server.into(bench);
        TdeServer.takeKey(bench);
        byte[] raw = server.raw().get(FIRST).clone();
        Arrays.fill(raw, 300_000, raw.length, (byte) 0);
        bench.offer(FIRST + ".partial", raw);
        bench.push(FIRST + ".partial").block(Duration.ofSeconds(60));
        server.giveKey(bench);

        assertThat(run(convert -> convert::run).converted()).isEqualTo(1);

        String partial = only(CatalogName.Kind.PARTIAL);
        assertThat(Arrays.mismatch(read(ObjectName.of(partial)), server.plain().get(FIRST)))
                .isBetween(280_000, 300_000);
        assertThat(run(convert -> convert::run).converted()).isZero();
    }

    @Test
    void segmentsOfTwoNodes_thatAreTheSameInPlain_becomeOne() throws IOException {
        pushWithoutKey(server, FIRST);
        pushFromAStandby(server.plain().get(FIRST));
        server.giveKey(bench);

        ConvertReport one = new ConvertReport("a", 1, 1, List.of(), 0, List.of(), 0);
        assertThat(run(convert -> convert::plan)).isEqualTo(one);
        assertThat(run(convert -> convert::run)).isEqualTo(one);

        assertThat(only(CatalogName.Kind.SEGMENT)).endsWith(FIRST);
    }

    @Test
    void segmentsOfTwoNodes_thatDiffer_areNamed_andTheRestIsDone() throws IOException {
        pushWithoutKey(server, FIRST, SECOND);
        pushFromAStandby(MadeSegment.of(FIRST, ArchiveBench.MIB, WalFixtures.BASIC_SYSTEM, 1)
                .full());
        server.giveKey(bench);

        ConvertReport report = run(convert -> convert::run);

        assertThat(report.problemCount()).isEqualTo(2);
        assertThat(report.problems().get(0)).contains(FIRST + ".tde.node-000000.", FIRST + ".tde.standby.", "differ");
        assertThat(only(CatalogName.Kind.SEGMENT)).endsWith(SECOND);
        Answer answer = bench.fetch(FIRST).block(Duration.ofSeconds(60));
        assertThat(answer).isInstanceOf(Answer.InDoubt.class);
    }

    @Test
    void segmentThatIsStoredOtherwiseAlready_isNamed() throws IOException {
        pushWithoutKey(server, FIRST);
        bench.plant(
                store,
                ObjectNames.segment(server.system(), WalFixtures.name(FIRST)),
                server.plain().get(SECOND),
                Facts.WAL);
        server.giveKey(bench);

        ConvertReport report = run(convert -> convert::run);

        assertThat(report.problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem).contains("decrypts to sha256", "is stored with"));
    }

    @Test
    void damagedObject_isNamed_andTheRestIsDone() throws IOException {
        pushWithoutKey(server, FIRST, SECOND);
        server.giveKey(bench);
        String first = store.names().stream()
                .filter(name -> name.contains(FIRST + ".tde."))
                .findFirst()
                .orElseThrow();
        byte[] rotten = store.content(first);
        rotten[rotten.length / 2] ^= 1;
        store.plant(first, rotten);

        ConvertReport report = run(convert -> convert::run);

        assertThat(report.problemCount()).isEqualTo(1);
        assertThat(report.converted()).isEqualTo(1);
    }

    /** A node of the same name was set up again, so a later capture is no later state of the same key file. */
    @Test
    void segmentOfAnOutage_isReadAfterItsNodeWasRebuilt() throws IOException {
        pushWithoutKey(server, FIRST);
        server.giveKey(bench);
        try (WalRangeTable ofTheNewOne = server.freshRange(bench, SECOND)) {
            pushLater(ofTheNewOne, SECOND);
        }

        assertThat(bench.fetch(FIRST).block(Duration.ofSeconds(60))).isInstanceOf(Answer.Found.class);
        assertFirstIsConverted();
    }

    /** The later capture names another key for the segment. */
    @Test
    void segmentOfAnOutage_isReadAfterItsNodeReceivedItAgain() throws IOException {
        pushWithoutKey(server, FIRST);
        server.giveKey(bench);
        try (WalRangeTable more = server.anotherRange(bench, FIRST)) {
            pushLater(more, SECOND);
        }

        assertFirstIsConverted();
    }

    @Test
    void segmentOfAnOutage_isReadWithTheKeysOfALaterCapture() throws IOException {
        pushWithoutKey(server, FIRST);
        server.giveKey(bench);
        try (WalRangeTable more = server.anotherRange(bench, LATER)) {
            pushLater(more, SECOND);
        }
        TdeServer.takeKey(bench);

        assertFirstIsConverted();
    }

    @Test
    void segmentOfAnOutage_whoseCaptureIsLost_isReadWithALaterOne() throws IOException {
        pushWithoutKey(server, FIRST);
        server.giveKey(bench);
        String lost = only(CatalogName.Kind.CAPTURE);
        try (WalRangeTable more = server.anotherRange(bench, SECOND)) {
            pushLater(more, SECOND);
        }
        store.uproot(lost);
        TdeServer.takeKey(bench);

        assertFirstIsConverted();
    }

    private void pushLater(WalRangeTable ranges, String segment) throws IOException {
        Path keys = bench.data.resolve("pg_tde/wal_keys");
        Files.setLastModifiedTime(keys, FileTime.from(Instant.now().plusSeconds(60)));
        bench.offer(segment, TdeServer.closed(ranges, segment, server.plain().get(segment)));
        bench.push(segment).block(Duration.ofSeconds(60));
    }

    private void assertFirstIsConverted() {
        assertThat(run(convert -> convert::run)).isEqualTo(new ConvertReport("a", 1, 1, List.of(), 0, List.of(), 0));
        byte[] normal = read(ObjectNames.segment(server.system(), WalFixtures.name(FIRST)));
        assertThat(Arrays.equals(normal, server.plain().get(FIRST))).isTrue();
    }

    /** The object is damaged, and the server pushes the segment once more, still without the key. */
    @Test
    void copyBesideADamagedObject_isReadAndConverted() throws IOException {
        String damaged = pushOverARottenOne();
        server.giveKey(bench);

        assertThat(bench.fetch(FIRST).block(Duration.ofSeconds(60))).isInstanceOf(Answer.Found.class);
        assertThat(bench.told()).contains("TM-ARC-012");
        ConvertReport report = run(convert -> convert::run);
        assertThat(report.converted()).isEqualTo(1);
        assertThat(report.problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem).startsWith(damaged + ": "));
        assertThat(only(CatalogName.Kind.SEGMENT)).endsWith(FIRST);
    }

    @Test
    void copyOfADamagedObjectThatWasRemoved_isNeverAbsent() throws IOException {
        store.uproot(pushOverARottenOne());

        assertThat(bench.fetch(FIRST).block(Duration.ofSeconds(60))).isInstanceOf(Answer.InDoubt.class);
        server.giveKey(bench);
        assertThat(bench.fetch(FIRST).block(Duration.ofSeconds(60))).isInstanceOf(Answer.Found.class);
        assertFirstIsConverted();
    }

    private String pushOverARottenOne() throws IOException {
        pushWithoutKey(server, FIRST);
        String name = only(CatalogName.Kind.AS_FOUND);
        byte[] rotten = store.content(name);
        rotten[3] ^= 1;
        store.plant(name, rotten);
        bench.push(FIRST).block(Duration.ofSeconds(60));
        assertThat(only(CatalogName.Kind.AGAIN)).startsWith(name);
        return name;
    }

    /** Pushes the segment from a standby. It has WAL keys of its own, and its principal key is away too. */
    private void pushFromAStandby(byte[] plain) throws IOException {
        bench.node = "standby";
        try (WalRangeTable own = server.freshRange(bench, FIRST)) {
            bench.offer(FIRST, TdeServer.closed(own, FIRST, plain));
        }
        bench.push(FIRST).block(Duration.ofSeconds(60));
    }

    private void pushWithoutKey(TdeServer from, String... segments) throws IOException {
        from.into(bench);
        TdeServer.takeKey(bench);
        for (String segment : segments) {
            bench.offer(segment, from.raw().get(segment));
            bench.push(segment).block(Duration.ofSeconds(60));
        }
    }

    private ConvertReport run(Function<Convert, Function<Repository, ConvertReport>> how) {
        Convert convert = new Convert(
                bench.server().principals(),
                "tidemark test",
                new Compress(1, bench.cpu),
                Clock.offset(ArchiveBench.CLOCK, Duration.ofDays(1)),
                bench.events::add);
        return how.apply(convert).apply(bench.repository("a", store));
    }

    private String only(CatalogName.Kind kind) {
        List<String> names = store.names().stream()
                .filter(name -> ObjectNames.parse(ObjectName.of(name))
                        .filter(parsed -> parsed.kind() == kind)
                        .isPresent())
                .toList();
        assertThat(names).hasSize(1);
        return names.get(0);
    }

    private Facts facts(ObjectName object) {
        Facts facts = bench.repository("a", store).objects().facts(object).block();
        assertThat(facts).isNotNull();
        return facts;
    }

    private byte[] read(ObjectName object) {
        byte[] file = Bytes.joined(bench.repository("a", store).objects().file(object))
                .block();
        assertThat(file).isNotNull();
        return file;
    }
}
