package io.tidemark.pipeline.archive.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.catalog.testing.FixedKeyring;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreFull;
import io.tidemark.sinks.testing.MemoryStore;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** The next piece is prepared while one is stored, and still no repository gets them out of order. */
@Tag("slow")
final class PieceWriterTest {
    private static final SystemIdentifier SYSTEM = new SystemIdentifier(MadeWal.SYSTEM);
    private static final String CLUSTER = "3f0c9a52-7b1e-4c55-9d0e-2b6f0a1c8e77";
    private static final WalSegmentSize SIZE = WalSegmentSize.DEFAULT;
    private static final TimelineId TIMELINE = TimelineId.of(1);
    private static final int NOOP = 0x20;
    private static final int PAGE = 8192;
    private static final int PIECE = PieceNames.MOST_PIECE_BYTES;
    private static final Lsn START = new Lsn(SIZE.bytes());

    private final SealingKeyset keyset = SealingKeyset.create();
    private final byte[] wal = new byte[PIECE + 100];
    private final MemoryStore quick = new MemoryStore();
    private final MemoryStore slow = new MemoryStore();
    /** The slow store goes on when this completes. */
    private final Sinks.Empty<Void> answer = Sinks.empty();

    private Targets targets;
    private PieceWriter writer;

    @BeforeEach
    void open() {
        MadeWal made = MadeWal.from(START, SIZE.bytes());
        while (made.position().distanceFrom(START) < wal.length) {
            made.record(RmgrId.XLOG.number(), NOOP, new byte[1000]);
        }
        System.arraycopy(made.bytes(), 0, wal, 0, wal.length);
        ObjectStore waiting = new ForwardingStore(slow) {
            @Override
            public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
                return answer.asMono().then(store().putIfAbsent(name, body));
            }
        };
        targets = Targets.open(List.of(repository(quick), repository(waiting)));
        writer = new PieceWriter(
                new Primary(null, SYSTEM, TimelineHistory.none(TIMELINE), START, SIZE, WalState.PLAIN),
                targets,
                new Receiver.Tools(
                        Clock.systemUTC(),
                        Schedulers.single(),
                        new Compress(1, Schedulers.immediate()),
                        "test",
                        event -> {},
                        null),
                new StartSearch.Start(WalSegmentName.of(TIMELINE, START, SIZE), START, List.of()));
    }

    private Mono<Repository> repository(ObjectStore store) {
        return Mono.just(FixedKeyring.lent(keyset, keyset.derive(CLUSTER))
                .repository("any", store, CLUSTER, Instant.EPOCH, Schedulers.immediate()));
    }

    @AfterEach
    void close() {
        writer.close();
        targets.close();
        keyset.close();
    }

    @Test
    void fullPiece_isNotWaitedFor_andCountsOnlyWhenAllRepositoriesHaveIt() {
        writer.take(ByteBuffer.wrap(wal));

        assertThat(writer.received()).isEqualTo(START.plus(wal.length));
        assertThat(writer.stored()).isEqualTo(START);
        assertThat(quick.names()).hasSize(1);

        answer.tryEmitEmpty().orThrow();
        writer.store();

        assertThat(writer.stored()).isEqualTo(writer.received());
        for (Repository repository : targets.all()) {
            StreamedSegments streamed = new StreamedSegments(repository.objects(), SYSTEM);
            ByteBuffer read = ByteBuffer.allocate(wal.length);
            streamed.names()
                    .pieces()
                    .collectList()
                    .block()
                    .forEach(piece -> read.put(streamed.read(piece).block()));
            assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(wal));
        }
    }

    @Test
    void pieceAfterOneThatFailed_reachesNoRepository() {
        writer.take(ByteBuffer.wrap(wal));
        answer.tryEmitError(new StoreFull("the disk is full", null)).orThrow();

        // A session stores once more when its server is lost.
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(writer::store).isInstanceOf(StoreFull.class);
        }

        assertThat(writer.stored()).isEqualTo(START);
        assertThat(quick.names()).hasSize(1);
        assertThat(slow.names()).isEmpty();
    }

    /** The noise begins with a segment, a page, a record, or within a record. */
    @ParameterizedTest
    @ValueSource(ints = {0, 40, PAGE, PAGE + 4096})
    void walThatWasDecryptedWithAnotherKey_isNotStored_andCountsAsAnOutage(int from) {
        answer.tryEmitEmpty().orThrow();
        byte[] noise = new byte[2000];
        new Random(from).nextBytes(noise);
        writer.take(ByteBuffer.wrap(wal, 0, from));

        assertThatThrownBy(() -> writer.take(ByteBuffer.wrap(noise)))
                .isInstanceOfSatisfying(
                        PostgresFailed.class,
                        why -> assertThat(Receiver.isAnOutage(why)).isTrue());

        writer.store();
        assertThat(writer.stored()).isEqualTo(START.plus(from));
    }

    @Test
    void closing_givesUpThePieceThatIsOnItsWay() {
        writer.take(ByteBuffer.wrap(wal));
        assertThat(answer.currentSubscriberCount()).isOne();

        writer.close();

        assertThat(answer.currentSubscriberCount()).isZero();
    }
}
