package io.tidemark.pipeline.keys.tde.replay;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.keys.OpenedRepository;
import io.tidemark.pipeline.keys.tde.replay.KeyChange.What;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import io.tidemark.pipeline.postgres.wal.TdeRecordSample;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.sinks.testing.MemoryStore;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Tests which keys a recovery will request, according to facts and to the WAL itself. */
@Tag("slow")
final class KeysOfReplayTest {
    private static final TimelineHistory HISTORY = TimelineHistory.none(TimelineId.FIRST);
    private static final String FIRST = "000000010000000000000001";
    private static final String SECOND = "000000010000000000000002";
    private static final Lsn ALL = new Lsn(3 << 20);

    private final Repository repository = OpenedRepository.on(new MemoryStore());

    /** Says whether the objects have facts about pg_tde's records, as earlier versions did not write them. */
    private enum Told {
        IN_FACTS,
        NOWHERE
    }

    @AfterEach
    void close() {
        repository.close();
    }

    /** Replay requests each key that a rotation names. */
    @ParameterizedTest
    @EnumSource(Told.class)
    void rotationsOfARealServer_areFound(Told told) {
        for (String segment : WalFixtures.BASIC) {
            put(segment, WalFixtures.BASIC_SYSTEM, WalFixtures.basic(segment), told);
        }

        ReplayedKeys found = found(WalFixtures.BASIC_SYSTEM, Lsn.parse("0/C00028"), Lsn.parse("0/E00000"));

        assertThat(found.unread()).isEmpty();
        assertThat(found.changes())
                .extracting(KeyChange::what, KeyChange::database, KeyChange::provider, KeyChange::name)
                .containsExactly(
                        tuple(What.ROTATE_KEY, 1664L, -1, "basic-server-2"),
                        tuple(What.ROTATE_KEY, 1663L, -1, "basic-default-2"),
                        tuple(What.ROTATE_KEY, 5L, -1, "basic-default-2"));
        Lsn second = found.changes().get(1).lsn();
        assertThat(found(WalFixtures.BASIC_SYSTEM, second, second.plus(1)).changes())
                .containsExactly(found.changes().get(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8, 16, 24, 32, 200})
    void recordThatASegmentsEndCuts_isFoundOnce(int before) {
        for (Told first : Told.values()) {
            for (Told second : Told.values()) {
                try (Repository fresh = OpenedRepository.on(new MemoryStore())) {
                    List<byte[]> segments = TdeRecordSample.ROTATE_KEY.acrossSegments(before);
                    put(fresh, FIRST, MadeWal.SYSTEM, segments.get(0), first);
                    put(fresh, SECOND, MadeWal.SYSTEM, segments.get(1), second);

                    assertThat(found(fresh, MadeWal.SYSTEM, new Lsn(1 << 20), ALL)
                                    .changes())
                            .as(first + ", " + second)
                            .hasSize(2)
                            .allSatisfy(change -> assertThat(change.name()).isEqualTo(TdeRecordSample.KEY));
                }
            }
        }
    }

    @Test
    void segmentsThatOnlyTheOldClusterHas_areRead() {
        List<byte[]> segments = TdeRecordSample.ROTATE_KEY.acrossSegments(24);
        Map<WalSegmentName, byte[]> opened =
                Map.of(WalSegmentName.parse(FIRST), segments.get(0), WalSegmentName.parse(SECOND), segments.get(1));

        ReplayedKeys found = new KeysOfReplay(
                        new StoredSegments(repository.objects(), new SystemIdentifier(MadeWal.SYSTEM)),
                        WalSegmentSize.MIN,
                        new KeysOfReplay.Unarchived() {
                            @Override
                            public boolean has(WalSegmentName segment) {
                                return opened.containsKey(segment);
                            }

                            @Override
                            public Flux<ByteBuf> content(WalSegmentName segment) {
                                return Bytes.cut(requireNonNull(opened.get(segment)), 65_536);
                            }
                        })
                .between(HISTORY, new Lsn(1 << 20), ALL)
                .block();

        assertThat(found).isNotNull();
        assertThat(found.changes())
                .hasSize(2)
                .allSatisfy(change -> assertThat(change.name()).isEqualTo(TdeRecordSample.KEY));
        assertThat(found.unread()).isEmpty();
        assertThat(found.firstRecord()).isNotNull();
    }

    @Test
    void facts_nameProvidersWithoutTheirOptions() {
        SegmentReport report = report(
                FIRST,
                MadeWal.SYSTEM,
                TdeRecordSample.WRITE_PROVIDER.acrossSegments(2000).get(0));

        Facts facts = KeyChanges.into(facts(new byte[1]), report);

        assertThat(facts.toJson())
                .contains("{\"lsn\":\"0/1FF830\",\"what\":\"write-provider\",\"database\":16500,\"provider\":-2,"
                        + "\"name\":\"another-kms\"}")
                .doesNotContain("secret");
    }

    @Test
    void unreadableSegments_areListed() {
        List<byte[]> segments = TdeRecordSample.DELETE_KEY.acrossSegments(200);
        put(SECOND, MadeWal.SYSTEM, segments.get(1), Told.IN_FACTS);

        ReplayedKeys found = found(MadeWal.SYSTEM, new Lsn(1 << 20), ALL);

        assertThat(found.unread()).containsExactly(WalSegmentName.parse(FIRST));
        put(FIRST, MadeWal.SYSTEM, new byte[1 << 20], Told.NOWHERE);
        assertThat(found(MadeWal.SYSTEM, new Lsn(1 << 20), ALL)).isEqualTo(found);
    }

    private ReplayedKeys found(long system, Lsn from, Lsn end) {
        return found(repository, system, from, end);
    }

    private static ReplayedKeys found(Repository from, long system, Lsn begin, Lsn end) {
        ReplayedKeys found = new KeysOfReplay(from.objects(), new SystemIdentifier(system), WalSegmentSize.MIN)
                .between(HISTORY, begin, end)
                .block();
        assertThat(found).isNotNull();
        return found;
    }

    private void put(String segment, long system, byte[] content, Told told) {
        put(repository, segment, system, content, told);
    }

    private static void put(Repository into, String segment, long system, byte[] content, Told told) {
        UnaryOperator<Facts> more = told == Told.NOWHERE
                ? facts -> facts
                : facts -> KeyChanges.into(facts, report(segment, system, content));
        PutReceipt receipt = into.objects()
                .put(
                        ObjectNames.segment(new SystemIdentifier(system), WalSegmentName.parse(segment)),
                        SealedBody.ofFile(
                                () -> Bytes.cut(content, 65_536),
                                digest -> more.apply(Facts.of(Facts.WAL, digest, Instant.EPOCH, "test")),
                                new Compress(1, Schedulers.immediate())))
                .block();
        assertThat(receipt).isInstanceOf(PutReceipt.Stored.class);
    }

    private static Facts facts(byte[] content) {
        return Facts.of(Facts.WAL, new ContentDigest("0".repeat(64), content.length), Instant.EPOCH, "test");
    }

    private static SegmentReport report(String segment, long system, byte[] content) {
        SegmentCheck check =
                new SegmentCheck(WalSegmentName.parse(segment), SegmentCheck.Extent.WHOLE, system, HISTORY);
        check.feed(ByteBuffer.wrap(content));
        return check.finish();
    }
}
