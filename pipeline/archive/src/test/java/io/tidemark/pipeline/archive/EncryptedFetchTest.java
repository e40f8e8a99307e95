package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.Answer.Absent;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.archive.Answer.InDoubt;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * archive-get into the pg_wal of a server that encrypts its WAL. It never writes plaintext there, and never says "absent"
 * because a key is missing.
 */
final class EncryptedFetchTest {
    private static final String FIRST = "00000001000000000000000A";
    private static final String SECOND = "00000001000000000000000B";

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
    @Tag("slow")
    void segments_areWrittenUnderTheRangesOfThisVeryDirectory(TdeServer server) throws IOException {
        archived(server, server.raw().firstKey());
        try (WalRangeTable fresh = server.freshRange(bench, server.raw().firstKey())) {
            assertThat(fetch(server.raw().firstKey())).isInstanceOf(Found.class);

            byte[] written = bench.fetched();
            byte[] plain = server.plain().get(server.raw().firstKey());
            assertThat(written)
                    .isNotEqualTo(plain)
                    .isNotEqualTo(server.raw().get(server.raw().firstKey()));
            assertThat(TdeServer.closed(fresh, server.raw().firstKey(), written))
                    .isEqualTo(plain);
        }
    }

    @ParameterizedTest
    @MethodSource("servers")
    @Tag("slow")
    void segments_comeBackToTheirOwnServer_asTheyWere(TdeServer server) throws IOException {
        for (String segment : server.raw().keySet()) {
            archived(server, segment);

            assertThat(fetch(segment)).isInstanceOf(Found.class);

            assertThat(Arrays.equals(bench.fetched(), server.raw().get(segment)))
                    .as(segment)
                    .isTrue();
        }
    }

    /** The ranges of the restored server say that this segment is plain, so the server could not read it in any other form. */
    @Test
    void segmentBeforeTheFirstRange_isDeliveredPlain_loudly() throws IOException {
        archived(server, FIRST);
        server.freshRange(bench, SECOND).close();
        TdeServer.takeKey(bench);

        assertThat(fetch(FIRST)).isInstanceOf(Found.class);

        assertThat(bench.fetched()).isEqualTo(server.plain().get(FIRST));
        assertThat(bench.told()).contains("TM-ARC-016");
    }

    /** "Absent" would end the recovery here and promote the server. So everything else has to stop the recovery. */
    @Test
    void keyThatIsNotThere_isDoubt_andNothingIsWritten() throws IOException {
        archived(server, FIRST);
        TdeServer.takeKey(bench);

        Answer answer = fetch(FIRST);

        assertThat(answer).isInstanceOf(InDoubt.class);
        assertThat(((InDoubt) answer).why()).isInstanceOf(KeysFailed.class);
        try (Stream<Path> files = Files.list(bench.data.resolve("pg_wal"))) {
            assertThat(files.map(file -> file.getFileName().toString())).containsExactly(FIRST);
        }
    }

    @Test
    void segmentThatIsNotThere_needsNoKeyToBeAbsent() throws IOException {
        server.into(bench);
        TdeServer.takeKey(bench);

        assertThat(fetch(FIRST)).isInstanceOf(Absent.class);
    }

    @Test
    @Tag("slow")
    void segmentStoredAsFound_isOpenedWithTheKeysOfItsNode() throws IOException {
        server.into(bench);
        TdeServer.takeKey(bench);
        offerAndPush(FIRST);
        assertThat(store.names()).noneMatch(name -> name.equals(normal(FIRST)));
        server.giveKey(bench);
        try (WalRangeTable fresh = server.freshRange(bench, FIRST)) {
            assertThat(fetch(FIRST)).isInstanceOf(Found.class);

            assertThat(TdeServer.closed(fresh, FIRST, bench.fetched()))
                    .isEqualTo(server.plain().get(FIRST));
        }
    }

    @Test
    void segmentStoredAsFound_opensWithKeysThatCameLater_withoutAPrincipalKey() throws IOException {
        server.into(bench);
        TdeServer.takeKey(bench);
        offerAndPush(FIRST);
        server.giveKey(bench);
        offerAndPush(SECOND);
        TdeServer.takeKey(bench);
        bench.tde = new TdeSettings(TdeSettings.State.OFF, new TreeMap<>(), TdeSettings.InternalKeys.KEPT);

        assertThat(fetch(FIRST)).isInstanceOf(Found.class);

        assertThat(bench.fetched()).isEqualTo(server.plain().get(FIRST));
    }

    /**
     * At its first start after an upgrade, pg_tde 2.2 writes its key files again in a new version. The internal keys in them
     * stay the same.
     */
    @Test
    void segmentStoredAsFound_beforeTheServerWasUpgraded_opensWithKeysOfAfterwards() throws IOException {
        String before = "000000010000000000000009";
        String after = "00000001000000000000000A";
        SortedMap<String, byte[]> plain =
                new TreeMap<>(Map.of(before, ArchiveBench.segment(before, 1), after, ArchiveBench.segment(after, 2)));
        TdeServer old = TdeServer.of(TdeSet.all().get(2), ArchiveBench.SYSTEM_ID, plain);
        TdeServer upgraded = TdeServer.of(TdeSet.all().get(3), ArchiveBench.SYSTEM_ID, plain);
        old.into(bench);
        TdeServer.takeKey(bench);
        archived(old, before);
        assertThat(store.names())
                .noneMatch(name -> name.equals(ObjectNames.segment(old.system(), WalFixtures.name(before))
                        .value()));

        upgraded.into(bench);
        archived(upgraded, after);
        TdeServer.takeKey(bench);
        bench.tde = new TdeSettings(TdeSettings.State.OFF, new TreeMap<>(), TdeSettings.InternalKeys.KEPT);

        assertThat(fetch(before)).isInstanceOf(Found.class);
        assertThat(bench.fetched()).isEqualTo(plain.get(before));
    }

    @Test
    void segmentStoredAsFound_whoseKeyNobodyHas_isDoubt() throws IOException {
        server.into(bench);
        TdeServer.takeKey(bench);
        offerAndPush(FIRST);

        Answer answer = fetch(FIRST);

        assertThat(((InDoubt) answer).why()).isInstanceOf(KeysFailed.class);
    }

    /**
     * pg_tde encrypts in CTR mode. If two different plaintexts are encrypted at the same place with the same key, both can be
     * read.
     */
    @Test
    void partialSegmentAndThenTheWholeOne_neverReuseAKeystream() throws IOException {
        server.into(bench);
        byte[] written = server.raw().get(FIRST).clone();
        Arrays.fill(written, 300_000, written.length, (byte) 0x5A);
        bench.offer(FIRST + ".partial", written);
        bench.push(FIRST + ".partial").block();
        offerAndPush(FIRST);
        byte[] plain = server.plain().get(FIRST);
        server.freshRange(bench, FIRST).close();

        assertThat(fetch(FIRST + ".partial")).isInstanceOf(Found.class);
        byte[] piece = bench.fetched();
        assertThat(fetch(FIRST)).isInstanceOf(Found.class);
        byte[] whole = bench.fetched();

        int end = Arrays.mismatch(piece, whole);
        assertThat(end).isBetween(280_000, 300_000);
        for (int i = end; i < piece.length; i++) {
            assertThat(piece[i]).as("byte %d", i).isZero();
        }
        byte[] difference = new byte[whole.length];
        for (int i = 0; i < whole.length; i++) {
            difference[i] = (byte) (piece[i] ^ whole[i]);
        }
        // Up to there both files are the same, and behind it the partial one is as encrypted as the whole one.
        assertThat(Arrays.equals(difference, 0, end, new byte[end], 0, end)).isTrue();
        assertThat(Arrays.equals(difference, end, whole.length, whole, end, whole.length))
                .isTrue();
        int alike = 0;
        for (int i = end; i < whole.length; i++) {
            alike += difference[i] == plain[i] ? 1 : 0;
        }
        assertThat(alike).isLessThan((whole.length - end) / 64);
    }

    private void archived(TdeServer from, String segment) throws IOException {
        if (!Files.exists(bench.data.resolve("pg_tde"))) {
            from.into(bench);
        }
        bench.offer(segment, from.raw().get(segment));
        bench.push(segment).block(Duration.ofSeconds(60));
    }

    private void offerAndPush(String segment) throws IOException {
        archived(server, segment);
    }

    private String normal(String segment) {
        return ObjectNames.segment(server.system(), WalFixtures.name(segment)).value();
    }

    private Answer fetch(String file) {
        Answer answer = bench.fetch(file).block(Duration.ofSeconds(60));
        assertThat(answer).isNotNull();
        return answer;
    }
}
