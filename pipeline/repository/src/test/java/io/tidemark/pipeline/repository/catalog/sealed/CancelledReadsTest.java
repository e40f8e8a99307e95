package io.tidemark.pipeline.repository.catalog.sealed;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.pipeline.repository.catalog.SmallObject;
import io.tidemark.pipeline.repository.catalog.testing.FixedKeyring;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.HeldFile;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Reads that are cancelled while data is arriving, as when the first of several answers is enough. Buffers that still arrive
 * must be released; the leak detector of the tests finds those that are not.
 */
@Tag("slow")
final class CancelledReadsTest {
    private static final String CLUSTER = "3f0c9a52-7b1e-4c55-9d0e-2b6f0a1c8e77";
    private static final ObjectName NAME = ObjectName.of("1/wal/00000001.history");
    private static final int ROUNDS = 200;

    private final Scheduler cpu = Schedulers.newParallel("cpu", 2);
    private final FixedKeyring keys = FixedKeyring.owning(SealingKeyset.create(), CLUSTER);
    private final MemoryStore store = new MemoryStore();
    private final SealedObjects objects = new SealedObjects(store, CLUSTER, keys, cpu);
    private final Random random = new Random(20261224);

    @BeforeEach
    void put() {
        byte[] file = Bytes.random(300_000, 7);
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap(file),
                digest -> Facts.of("history", digest, Instant.EPOCH, "test"),
                new Compress(1, cpu));
        assertThat(objects.put(NAME, body).block()).isInstanceOf(PutReceipt.Stored.class);
    }

    @AfterEach
    void close() {
        cpu.disposeGracefully().block(Duration.ofSeconds(10));
        keys.close();
    }

    @Test
    void smallFile() {
        givenUp(objects.smallFile(NAME, 1 << 20, facts -> {}));
    }

    @Test
    void facts_andTheWholeObjectVerified() {
        givenUp(objects.facts(NAME));
        givenUp(objects.verified(NAME));
    }

    @Test
    void rangeOfTheContent() {
        long sealed = store.content(NAME.value()).length;
        ByteRange plain = ByteRange.of(10, SealGeometry.plainLength(sealed) - 10);

        givenUp(Buffers.bytes(objects.content(NAME, plain, sealed)));
    }

    @Test
    void objectThatIsNotSealed() {
        givenUp(SmallObject.read(store, NAME, 1 << 20).subscribeOn(cpu));
    }

    @Test
    void fileThatIsHeldInMemory() {
        givenUp(HeldFile.of(objects.file(NAME)).doOnNext(HeldFile::close));
    }

    private void givenUp(Publisher<?> reading) {
        for (int round = 0; round < ROUNDS; round++) {
            Disposable running = Flux.from(reading).subscribe();
            long until = System.nanoTime() + random.nextInt(2_000_000);
            while (System.nanoTime() < until) {
                Thread.onSpinWait();
            }
            running.dispose();
        }
    }
}
