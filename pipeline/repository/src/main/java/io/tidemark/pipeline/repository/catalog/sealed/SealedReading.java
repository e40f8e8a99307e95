package io.tidemark.pipeline.repository.catalog.sealed;

import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.AuthenticationFailed;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.seal.SealContext;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.crypto.seal.SealHeader;
import io.tidemark.crypto.seal.SealingKey;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.repository.stage.Expand;
import io.tidemark.pipeline.repository.stage.FactsFrame;
import io.tidemark.pipeline.repository.stage.UnsealRange;
import io.tidemark.pipeline.repository.stage.UnsealStage;
import io.tidemark.pipeline.repository.stage.WitnessStage;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads exactly the sealed object that a name stands for, and no second object beside it. If no known key opens an object, this
 * class reads the keysets below {@code keys/} again, once per call, before it reports the object as foreign.
 */
public final class SealedReading {
    /** One read of this range at the end of an object finds the footer, and almost always all facts. */
    private static final int TAIL_BYTES = 8192;

    /** That is enough for some thousand WAL segments. */
    private static final int REMEMBERED_CHARACTERS = 4 << 20;

    private final ObjectStore store;
    private final String cluster;
    private final Keyring keys;
    private final Scheduler cpu;
    /** Whether the SHA-256 of a file is computed and compared with its facts. */
    private final boolean digests;

    private final FactsMemory memory;

    SealedReading(ObjectStore store, String cluster, Keyring keys, Scheduler cpu) {
        this(store, cluster, keys, cpu, /* digests= */ true, FactsMemory.NONE);
    }

    private SealedReading(
            ObjectStore store, String cluster, Keyring keys, Scheduler cpu, boolean digests, FactsMemory memory) {
        this.digests = digests;
        this.memory = memory;
        this.store = store;
        this.cluster = cluster;
        this.keys = keys;
        this.cpu = cpu;
    }

    /** See {@link SealedObjects#withoutDigests}. */
    SealedReading withoutDigests() {
        return new SealedReading(store, cluster, keys, cpu, /* digests= */ false, memory);
    }

    SealedReading through(ObjectStore decorator) {
        return new SealedReading(decorator, cluster, keys, cpu, digests, memory);
    }

    /** See {@link SealedObjects#rememberingFacts}. */
    SealedReading rememberingFacts() {
        return new SealedReading(store, cluster, keys, cpu, digests, new FactsMemory(REMEMBERED_CHARACTERS));
    }

    /** See {@link SealedObjects#file(ObjectName, long, Consumer)}. */
    public Flux<ByteBuf> file(ObjectName name, long limitBytes, Consumer<Facts> accept) {
        return withKeys(known -> out(name, limitBytes, accept, known));
    }

    /** Returns the whole content, authenticated and still compressed. That is the cheapest proof that no byte has changed. */
    public Flux<ByteBuf> content(ObjectName name) {
        return withKeys(known -> unsealed(name, known));
    }

    private Flux<ByteBuf> unsealed(ObjectName name, List<SealingKey> known) {
        return get(name).transform(decryption(name, known)::apply);
    }

    private UnsealStage decryption(ObjectName name, List<SealingKey> known) {
        return new UnsealStage(known, context(name), cpu);
    }

    /**
     * Reads and checks a whole pack as {@link #verified} does, and shows each of its frames to a watcher.
     *
     * @param watchers makes a watcher for each attempt
     */
    public Mono<Facts> watched(ObjectName pack, Supplier<Expand.FrameWatcher> watchers) {
        return Mono.defer(() -> {
            AtomicReference<Expand> last = new AtomicReference<>();
            AtomicLong size = new AtomicLong();
            return Buffers.each(
                            withKeys(known -> {
                                Expand expand = (digests
                                                ? expand(pack, Long.MAX_VALUE)
                                                : new Expand(pack.value(), Long.MAX_VALUE, cpu))
                                        .watchedBy(watchers.get());
                                last.set(expand);
                                return unsealed(pack, known).transform(expand::apply);
                            }),
                            buffer -> size.addAndGet(buffer.readableBytes()))
                    .then(Mono.defer(() -> {
                        Expand expand = requireNonNull(last.get());
                        if (!digests) {
                            return expand.facts().map(json -> ofSize(pack, json, size.get()));
                        }
                        // Only the first packs of format 1 have a digest of their expanded content. They are read once
                        // more for it.
                        return expand.facts()
                                .flatMap(json -> Facts.parse(pack.value(), json).isDigestOfFrames()
                                        ? Mono.just(compared(
                                                pack, json, new ContentDigest("0".repeat(64), size.get()), expand))
                                        : verified(pack));
                    }));
        });
    }

    /** A file out. Recovery, planning and {@code verify} share these stages. */
    private Flux<ByteBuf> out(ObjectName name, long limitBytes, Consumer<Facts> accept, List<SealingKey> known) {
        UnsealStage decrypt = decryption(name, known);
        Expand expand = digests ? expand(name, limitBytes) : new Expand(name.value(), limitBytes, cpu);
        UnaryOperator<Flux<ByteBuf>> check = digests
                ? file -> checkDigest(file, name, expand, accept)
                : file -> checkSize(file, name, expand, accept);
        return get(name).transform(decrypt::apply).transform(expand::apply).transform(check);
    }

    private Flux<ByteBuf> checkDigest(Flux<ByteBuf> file, ObjectName name, Expand expand, Consumer<Facts> accept) {
        DigestStage digest = new DigestStage();
        return file.transform(digest::apply)
                .concatWith(Mono.zip(expand.facts(), digest.digest())
                        .doOnNext(both -> accept.accept(compared(name, both.getT1(), both.getT2(), expand)))
                        .then(Mono.empty()));
    }

    private Flux<ByteBuf> checkSize(Flux<ByteBuf> file, ObjectName name, Expand expand, Consumer<Facts> accept) {
        AtomicLong size = new AtomicLong();
        return file.doOnNext(buffer -> size.addAndGet(buffer.readableBytes()))
                .concatWith(expand.facts()
                        .doOnNext(json -> accept.accept(ofSize(name, json, size.get())))
                        .then(Mono.empty()));
    }

    private Expand expand(ObjectName name, long limitBytes) {
        Expand expand = new Expand(name.value(), limitBytes, cpu);
        return name.value().contains("/pack/") ? expand.digestingFrames() : expand;
    }

    private static Facts ofSize(ObjectName name, String json, long size) {
        Facts facts = Facts.parse(name.value(), json);
        if (facts.size() != size) {
            throw new IntegrityFailed(name + " holds " + size + " bytes, but its metadata says " + facts.size());
        }
        return facts;
    }

    private static Facts compared(ObjectName name, String json, ContentDigest expanded, Expand expand) {
        Facts facts = Facts.parse(name.value(), json);
        ContentDigest found =
                facts.isDigestOfFrames() ? new ContentDigest(expand.framesSha256(), expanded.sizeBytes()) : expanded;
        if (!facts.digest().equals(found)) {
            throw new IntegrityFailed(name + " holds " + found.sizeBytes() + " bytes with sha256 " + found.sha256()
                    + ", but its metadata says " + facts.size() + " bytes with " + facts.sha256());
        }
        return facts;
    }

    /**
     * Returns the sealed bytes of an object, to copy them into another repository, and checks them on the way. It fails before
     * completion if {@link #verified} would fail, and the caller must then discard the copy.
     *
     * @param known keys, tried in this order; {@code keys/} is not read again
     */
    public Flux<ByteBuf> sealedBytes(ObjectName name, List<SealingKey> known) {
        return Flux.defer(() -> {
            Expand expand = expand(name, Long.MAX_VALUE);
            DigestStage digest = new DigestStage();
            UnsealStage unseal = new UnsealStage(known, context(name), cpu);
            return get(name)
                    .transform(new WitnessStage(unseal, expand, digest, cpu)::apply)
                    .concatWith(Mono.zip(expand.facts(), digest.digest())
                            .doOnNext(both -> compared(name, both.getT1(), both.getT2(), expand))
                            .then(Mono.empty()));
        });
    }

    /** Returns the whole content, still compressed. It fails before completion if {@link #verified} would fail. */
    public Flux<ByteBuf> checkedContent(ObjectName name) {
        return withKeys(known -> sealedBytes(name, known).transform(new UnsealStage(known, context(name), cpu)::apply));
    }

    /** Emits which key of the keyset has encrypted an object, counted from 1 in the order in which they were made; nothing if none has. */
    public Mono<Integer> keyNumber(StoredObject object) {
        List<SealingKey> known = keys.keyset().newestFirst();
        if (!SealGeometry.isPossible(object.sizeBytes()) || SealGeometry.plainLength(object.sizeBytes()) == 0) {
            return Mono.empty();
        }
        int length = (int) Math.min(object.sizeBytes(), SealGeometry.SEGMENT_BYTES);
        int headerBytes = SealGeometry.HEADER_BYTES;
        return collected(get(object.name(), ByteRange.of(0, length)), length)
                .flatMapMany(first -> Flux.range(0, known.size())
                        .transform(inTurn(
                                i -> Buffers.drained(new UnsealRange(
                                                        List.of(known.get(i)),
                                                        context(object.name()),
                                                        SealHeader.parse(first.slice(0, headerBytes)),
                                                        ByteRange.of(0, 1),
                                                        object.sizeBytes(),
                                                        cpu)
                                                .apply(Buffers.of(first.slice(headerBytes, length - headerBytes))))
                                        .thenReturn(known.size() - i)
                                        .onErrorComplete(Unreadable::isDamaged),
                                1)))
                .next()
                .onErrorComplete(AuthenticationFailed.class);
    }

    /** Returns the header that is needed to open ranges of an object. A caller that reads several ranges asks for it once. */
    public Mono<SealHeader> opening(ObjectName name) {
        return header(name).onErrorMap(AuthenticationFailed.class, e -> noSealedObject(name, e));
    }

    /**
     * Returns a range of the content with one request.
     *
     * @param header the header of this object
     * @param plain range in the content; the object must be long enough, and the range not empty
     */
    public Flux<ByteBuf> content(ObjectName name, SealHeader header, ByteRange plain, long sealedLength) {
        return withKeys(known -> range(name, plain, sealedLength, header, known));
    }

    private Flux<ByteBuf> range(
            ObjectName name, ByteRange plain, long sealedLength, SealHeader header, List<SealingKey> known) {
        return get(name, UnsealRange.sealedRange(plain, sealedLength))
                .transform(new UnsealRange(known, context(name), header, plain, sealedLength, cpu)::apply);
    }

    private static ForeignObject noSealedObject(ObjectName name, AuthenticationFailed why) {
        return new ForeignObject(name + " is corrupt: " + why.getMessage(), why);
    }

    /**
     * Returns the facts alone, by reading only the end of the object. The facts are authentic, and it is certain that the
     * object ends there, but the file itself is not checked.
     *
     * @return fails with {@link ObjectMissing} if there is no such object
     */
    public Mono<Facts> facts(ObjectName name) {
        return store.stat(name)
                .switchIfEmpty(Mono.error(() -> new ObjectMissing(name + " is not in " + store.location(), null)))
                .flatMap(this::facts);
    }

    /** Does the same for an object that a listing has shown, which spares the request for its length. */
    public Mono<Facts> facts(StoredObject object) {
        return memory.of(object, Mono.defer(() -> factsJson(object.name(), object.sizeBytes())))
                .map(json -> Facts.parse(object.name().value(), json));
    }

    private Mono<String> factsJson(ObjectName name, long sealedLength) {
        if (!SealGeometry.isPossible(sealedLength)) {
            return Mono.error(new ForeignObject(
                    name + " is corrupt: no encrypted object can have " + sealedLength + " bytes", null));
        }
        long content = SealGeometry.plainLength(sealedLength);
        // Whole encrypted segments are fetched in any case.
        int tail = (int) (content
                - SealGeometry.plainOffsetOfSegment(SealGeometry.segmentOf(Math.max(0, content - TAIL_BYTES))));
        int footerAt = tail - FactsFrame.FOOTER_BYTES;
        if (footerAt < 0) {
            return Mono.error(new IntegrityFailed(name + " is too short for its metadata and footer"));
        }
        return bytes(name, ByteRange.of(content - tail, tail), sealedLength)
                .flatMap(end -> {
                    ByteBuffer footer = end.slice(footerAt, FactsFrame.FOOTER_BYTES);
                    int frame = FactsFrame.HEADER_BYTES + FactsFrame.jsonLength(footer, name.value());
                    if (frame <= footerAt) {
                        return Mono.just(end.slice(footerAt - frame, frame));
                    }
                    long from = content - FactsFrame.FOOTER_BYTES - frame;
                    return from < 0
                            ? Mono.error(new IntegrityFailed(name + " is shorter than its metadata"))
                            : bytes(name, ByteRange.of(from, frame), sealedLength);
                })
                .map(frame -> text(name, FactsFrame.json(frame, name.value())));
    }

    private static String text(ObjectName name, ByteBuffer utf8) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(utf8).toString();
        } catch (CharacterCodingException e) {
            throw new IntegrityFailed(name + " has metadata that is not UTF-8", e);
        }
    }

    /** Reads a short range of the content. If it lies directly behind the header, one request fetches both. */
    private Mono<ByteBuffer> bytes(ObjectName name, ByteRange plain, long sealedLength) {
        ByteRange sealed = UnsealRange.sealedRange(plain, sealedLength);
        Flux<ByteBuf> content = sealed.offset() == SealGeometry.HEADER_BYTES
                ? collected(get(name, ByteRange.of(0, sealed.end())), (int) sealed.end())
                        .flatMapMany(both -> unsealed(name, both, plain, sealedLength))
                : content(name, plain, sealedLength);
        return collected(content, (int) plain.length());
    }

    /** @param beginning of the object, with its header */
    private Flux<ByteBuf> unsealed(ObjectName name, ByteBuffer beginning, ByteRange plain, long sealedLength) {
        int headerBytes = SealGeometry.HEADER_BYTES;
        Flux<ByteBuf> segments = Buffers.of(beginning.slice(headerBytes, beginning.limit() - headerBytes));
        return Mono.fromCallable(() -> SealHeader.parse(beginning.slice(0, headerBytes)))
                .onErrorMap(AuthenticationFailed.class, e -> noSealedObject(name, e))
                .flatMapMany(header -> withKeys(known ->
                        new UnsealRange(known, context(name), header, plain, sealedLength, cpu).apply(segments)));
    }

    /**
     * Returns the header, which is the first 40 bytes. Fails with {@link AuthenticationFailed} if these bytes are no header.
     */
    public Mono<SealHeader> header(ObjectName name) {
        return collected(get(name, ByteRange.of(0, SealGeometry.HEADER_BYTES)), SealGeometry.HEADER_BYTES)
                .map(SealHeader::parse);
    }

    private Flux<ByteBuf> get(ObjectName name) {
        return store.get(name).onErrorMap(AccessRefused.class, why -> Unreadable.refusal(name, why));
    }

    private Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return store.get(name, range).onErrorMap(AccessRefused.class, why -> Unreadable.refusal(name, why));
    }

    /** Collects a source that is known to have exactly {@code length} bytes. */
    private static Mono<ByteBuffer> collected(Flux<ByteBuf> source, int length) {
        return Buffers.fold(source, () -> ByteBuffer.allocate(length), (all, buffer) -> all.put(buffer.nioBuffer()))
                .map(ByteBuffer::flip);
    }

    /**
     * Reads with the known keys, and again with newly read keys if the object is foreign. That is safe because a foreign object
     * is recognised before its first byte is given out.
     */
    private Flux<ByteBuf> withKeys(Function<List<SealingKey>, Flux<ByteBuf>> reading) {
        return Flux.defer(() -> {
            List<SealingKey> known = keys.keyset().newestFirst();
            return reading.apply(known)
                    .onErrorResume(
                            ForeignObject.class,
                            foreign -> refreshed()
                                    .flatMapMany(fresh -> ids(fresh).equals(ids(known))
                                            ? Flux.error(explained(foreign))
                                            : reading.apply(fresh)));
        });
    }

    /**
     * Turns the absence of a keyset generation into another error. Otherwise the caller would believe that the object itself is
     * missing.
     */
    private Mono<List<SealingKey>> refreshed() {
        return keys.refresh()
                .map(SealingKeyset::newestFirst)
                .onErrorMap(
                        ObjectMissing.class,
                        e -> new StoreFailed(
                                "a keyset generation of " + store.location() + " vanished while it was being read", e));
    }

    private static List<Long> ids(List<SealingKey> keys) {
        return keys.stream().map(SealingKey::id).toList();
    }

    /**
     * Returns a range of the object's content, which is the unsealed, still compressed data. Packs and manifests are read this
     * way.
     *
     * @param plain range in the content; may be empty
     * @param sealedLength length of the object, as the manifest says
     */
    public Flux<ByteBuf> content(ObjectName name, ByteRange plain, long sealedLength) {
        if (plain.length() == 0) {
            return Flux.empty();
        }
        return Flux.defer(() -> {
            if (!SealGeometry.isPossible(sealedLength) || plain.end() > SealGeometry.plainLength(sealedLength)) {
                return Flux.error(new IntegrityFailed(
                        name + " of " + sealedLength + " bytes cannot hold " + plain + " of content"));
            }
            return opening(name).flatMapMany(header -> content(name, header, plain, sealedLength));
        });
    }

    /** Reads and checks the whole object, then returns its facts. */
    public Mono<Facts> verified(ObjectName name) {
        return Mono.defer(() -> {
            AtomicReference<Facts> found = new AtomicReference<>();
            return Buffers.drained(file(name, Long.MAX_VALUE, found::set)).then(Mono.fromSupplier(found::get));
        });
    }

    SealContext context(ObjectName name) {
        return new SealContext(cluster, name.value());
    }

    /** An object that is sealed under a key which this process lacks looks like a corrupt one. */
    private ForeignObject explained(ForeignObject foreign) {
        return keys.isComplete()
                ? foreign
                : new ForeignObject(
                        foreign.getMessage()
                                + "; or it is encrypted with a newer generation of the keyset, which cannot be decrypted here (`tidemark keys status`) or was deleted (`tidemark init` puts it back)",
                        foreign);
    }
}
