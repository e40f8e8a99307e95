package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.await;

import io.netty.buffer.Unpooled;
import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.testing.FixedKeyring;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A repository in memory with WAL that a test has made. */
public final class MadeArchive implements AutoCloseable {
    public static final SystemIdentifier SYSTEM = SystemIdentifier.parse(Long.toUnsignedString(MadeWal.SYSTEM));
    public static final WalSegmentSize SIZE = WalSegmentSize.MIN;
    public static final Instant ARCHIVED = Instant.parse("2026-11-22T16:00:00Z");

    private static final String CLUSTER = "3f0c9a52-7b1e-4c55-9d0e-2b6f0a1c8e77";

    private final Scheduler cpu = Schedulers.newParallel("cpu", 2);
    private final SealingKeyset keys = SealingKeyset.create();
    private final KeysetDerivations derivations = keys.derive(CLUSTER);
    private final MemoryStore store = new MemoryStore();
    private SystemIdentifier filled = SYSTEM;

    /** From now on, WAL is stored for another system. */
    public void upgradeTo(SystemIdentifier system) {
        filled = system;
    }

    public MemoryStore store() {
        return store;
    }

    public SealedObjects objects() {
        return objectsOn(store);
    }

    /** Returns the same objects, read through another store. */
    public SealedObjects objectsOn(ObjectStore other) {
        return new SealedObjects(other, CLUSTER, FixedKeyring.lent(keys, derivations), cpu);
    }

    /** Returns the repository as commands open it. It need not be closed. */
    public Repository repository() {
        return FixedKeyring.lent(keys, derivations).repository("made", store, CLUSTER, ARCHIVED, cpu);
    }

    public Scheduler cpu() {
        return cpu;
    }

    public ArchivedLog log() {
        return new ArchivedLog(objects(), SYSTEM, SIZE);
    }

    /**
     * Stores all segments of the WAL without inspecting them.
     *
     * @return the last segment
     */
    public WalSegmentName put(MadeWal wal, TimelineId timeline) {
        byte[] all = wal.wholeSegments();
        WalSegmentName segment = WalSegmentName.of(timeline, wal.start(), SIZE);
        WalSegmentName last = segment;
        for (int at = 0; at < all.length; at += SIZE.bytes()) {
            put(segment, Arrays.copyOfRange(all, at, at + SIZE.bytes()), facts -> facts);
            last = segment;
            segment = segment.next(SIZE);
        }
        return last;
    }

    /** Stores an empty segment with the given facts. Its content must not be read. */
    public void putFacts(WalSegmentName segment, LogFacts found) {
        put(segment, new byte[0], facts -> LogFactsField.into(facts, found));
    }

    /** Stores WAL with the metadata that archive-push finds, after a change to it. */
    public void putInspected(MadeWal wal, UnaryOperator<LogFacts> change) {
        byte[] all = wal.wholeSegments();
        try (MadeArchive other = new MadeArchive()) {
            other.put(wal, TimelineId.FIRST);
            for (int at = 0; at < all.length; at += SIZE.bytes()) {
                WalSegmentName segment =
                        WalSegmentName.of(TimelineId.FIRST, wal.start().plus(at), SIZE);
                LogFacts found = change.apply(await(other.log().of(segment)).facts());
                put(segment, Arrays.copyOfRange(all, at, at + SIZE.bytes()), facts -> LogFactsField.into(facts, found));
            }
        }
    }

    private void put(WalSegmentName segment, byte[] content, UnaryOperator<Facts> more) {
        SealedBody body = SealedBody.ofFile(
                () -> Flux.just(Unpooled.wrappedBuffer(content)),
                digest -> more.apply(Facts.of(Facts.WAL, digest, ARCHIVED, "test")
                        .with("timeline", segment.timeline().number())
                        .with("segmentSize", SIZE.bytes())
                        .with("inspected", 0)),
                new Compress(1, cpu));
        PutReceipt receipt =
                objects().put(ObjectNames.segment(filled, segment), body).block(Duration.ofSeconds(30));
        if (!(receipt instanceof PutReceipt.Stored)) {
            throw new IllegalStateException(segment + " was not stored: " + receipt);
        }
    }

    @Override
    public void close() {
        cpu.disposeGracefully().block(Duration.ofSeconds(10));
        derivations.close();
        keys.close();
    }
}
