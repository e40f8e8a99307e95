package io.tidemark.pipeline.repository.catalog.testing;

import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.WholeCluster;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** A repository in memory. The test has its sealing key, as a server that archives has it. */
public final class TestRepository {
    static final String CLUSTER = "6f3c2a1e-0b4d-4c8e-9a57-1d2e3f405162";
    public static final Instant ARCHIVED = Instant.parse("2026-11-27T03:00:00Z");

    private final SystemIdentifier system;
    private final MemoryStore store = new MemoryStore();
    private final SealingKeyset keyset = SealingKeyset.create();
    private final FixedKeyring keyring = FixedKeyring.owning(keyset, CLUSTER);
    private final SealedObjects objects = objects(store);

    public TestRepository() {
        this(Backups.SYSTEM);
    }

    /** @param system the cluster whose backups and WAL it holds */
    public TestRepository(SystemIdentifier system) {
        this.system = system;
    }

    public SystemIdentifier system() {
        return system;
    }

    public MemoryStore store() {
        return store;
    }

    public SealedObjects objects() {
        return objects(store);
    }

    public PageDigests pageDigests() {
        return keyring.derivations().pages();
    }

    /** Returns the same repository as a server that archives opens it. The caller closes it. */
    public Repository opened() {
        return FixedKeyring.lent(keyset, keyring.derivations())
                .repository("local", store, CLUSTER, ARCHIVED, Schedulers.immediate());
    }

    public SealedObjects objects(ObjectStore through) {
        return new SealedObjects(through, CLUSTER, keyring, Schedulers.immediate());
    }

    public FixedKeyring keyring() {
        return keyring;
    }

    /** Stores compressed frames that expand to {@code plain}. The frames are stored as they are. */
    public long put(ObjectName name, String kind, byte[] frames, byte[] plain) {
        Facts facts = facts(kind, digest(plain), ARCHIVED);
        PutReceipt receipt = objects.put(
                        name, SealedBody.ofFrames(() -> Flux.just(Unpooled.wrappedBuffer(frames.clone())), () -> facts))
                .block();
        if (!(receipt instanceof PutReceipt.Stored)) {
            throw new AssertionError("not stored: " + receipt);
        }
        return store.content(name.value()).length;
    }

    /** @param more adds to the facts of the object */
    public void put(ObjectName name, byte[] file, UnaryOperator<Facts> more, Instant written) {
        Facts facts = more.apply(Facts.of("wal", digest(file), written, "test"));
        objects.put(name, SealedBody.ofFrames(() -> Flux.just(Unpooled.wrappedBuffer(frame(file))), () -> facts))
                .then()
                .block();
    }

    /** Returns the metadata of a made-up object. A manifest says that it holds a whole cluster, as each one does that a backup stores. */
    public static Facts facts(String kind, ContentDigest digest, Instant written) {
        Facts common = Facts.of(kind, digest, written, "test");
        return kind.equals("manifest") ? WholeCluster.into(common) : common;
    }

    public void putManifest(BackupLabel label, byte[] lines) {
        put(ObjectNames.manifest(system, label), "manifest", frame(lines), lines);
    }

    public TestRepository history(int timeline, String text) {
        byte[] file = text.getBytes(StandardCharsets.UTF_8);
        put(ObjectNames.history(system, Wal.timeline(timeline)), "history", frame(file), file);
        return this;
    }

    /** Stores a history file that was archived at another time than {@link #ARCHIVED}. */
    public TestRepository history(int timeline, Instant archived, String text) {
        put(
                ObjectNames.history(system, Wal.timeline(timeline)),
                text.getBytes(StandardCharsets.UTF_8),
                facts -> facts,
                archived);
        return this;
    }

    /** Stores the history file of another server that was promoted to the same timeline. */
    public TestRepository rivalHistory(int timeline, Instant archived, String text) {
        byte[] file = text.getBytes(StandardCharsets.UTF_8);
        String name = Wal.timeline(timeline) + ".history";
        put(
                ObjectNames.rival(system, Wal.timeline(timeline), name, "0123456789abcdef"),
                file,
                facts -> facts,
                archived);
        return this;
    }

    /** Returns the name that {@code --branch} takes. */
    public static String historyName(int timeline, String text) {
        return Wal.timeline(timeline) + ".history."
                + digest(text.getBytes(StandardCharsets.UTF_8)).sha256().substring(0, 16);
    }

    /**
     * Stores segments that hold only three bytes. A plan does not read them, because their facts say that no record begins
     * there.
     */
    public TestRepository wal(int timeline, long first, long last) {
        byte[] file = {1, 2, 3};
        for (long number = first; number <= last; number++) {
            put(
                    ObjectNames.segment(system, Wal.segment(timeline, number)),
                    file,
                    facts -> LogFactsField.into(facts, LogFacts.NONE),
                    ARCHIVED);
        }
        return this;
    }

    /** Stores a segment that was encrypted on its server, and decrypted when it was archived. */
    public TestRepository walOpened(WalSegmentName segment) {
        return walWith(segment, facts -> facts.with("state", WalState.OPENED.toString()));
    }

    /** Stores a segment with facts about its content. */
    public TestRepository walWith(WalSegmentName segment, UnaryOperator<Facts> found) {
        byte[] file = {1, 2, 3};
        Facts facts = found.apply(Facts.of("wal", digest(file), ARCHIVED, "test"));
        objects.put(
                        ObjectNames.segment(system, segment),
                        SealedBody.ofFrames(() -> Flux.just(Unpooled.wrappedBuffer(frame(file))), () -> facts))
                .then()
                .block();
        return this;
    }

    /** Stores a segment that was archived while the principal key was not available. */
    public ObjectName walAsFound(WalSegmentName segment, Capture capture, byte[] found) {
        return asFound(segment, capture, found, facts -> facts);
    }

    /** @param more adds to the facts of the object */
    public ObjectName asFound(WalSegmentName segment, Capture capture, byte[] found, UnaryOperator<Facts> more) {
        Facts facts = more.apply(Facts.of("wal", digest(found), ARCHIVED, "test")
                .with("state", WalState.AS_FOUND.toString())
                .with("tdeCapture", capture.capture().toString()));
        ObjectName name = ObjectNames.asFound(Backups.SYSTEM, segment, capture.node(), "0123456789abcdef");
        objects.put(name, SealedBody.ofFrames(() -> Flux.just(Unpooled.wrappedBuffer(frame(found))), () -> facts))
                .then()
                .block();
        return name;
    }

    public static byte[] frame(byte[] plain) {
        try (ZstdCompressCtx context = new ZstdCompressCtx()) {
            return context.setChecksum(true).setContentSize(true).compress(plain);
        }
    }

    public static ContentDigest digest(byte[] plain) {
        try {
            byte[] sha256 = MessageDigest.getInstance("SHA-256").digest(plain);
            return new ContentDigest(HexFormat.of().formatHex(sha256), plain.length);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
