package io.tidemark.pipeline.repository.catalog.sealed;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.seal.Sealer;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Forms;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.SealStage;
import io.tidemark.pipeline.repository.stage.UnsealStage;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Stores and reads the sealed objects of one repository: whole files, ranges and facts. docs/FORMAT.md describes the objects.
 * If an object is corrupt, the methods read its {@link SecondObject}. If there is none, they tell the {@link DamageWitness} before they fail.
 *
 * <p>Besides the errors of the store, the methods fail with {@link ForeignObject} and {@link IntegrityFailed}. Nothing happens
 * before somebody subscribes. Buffers are given in order and read on demand; none is larger than a sealed segment or a
 * Zstandard frame.
 */
public final class SealedObjects {
    private final ObjectStore store;
    private final Keyring keys;
    private final Scheduler cpu;
    private final SealedReading reading;
    private final SecondObject seconds;
    private final WalDecryption walDecryption;
    private final DamageWitness witness;

    /** Hears of objects that cannot be read, and have no sound second object. */
    @FunctionalInterface
    public interface DamageWitness {
        DamageWitness NOBODY = (objects, name) -> Mono.empty();

        /**
         * Never fails. The object may be sound after all, because a reader also refuses content that is not what it expects.
         *
         * @param objects has no witness itself
         */
        Mono<Void> met(SealedObjects objects, CatalogName name);
    }

    /**
     * @param cluster the cluster's uuid
     * @param keys lent: whoever opened the repository closes them
     */
    public SealedObjects(ObjectStore store, String cluster, Keyring keys, Scheduler cpu) {
        this.store = store;
        this.keys = keys;
        this.cpu = cpu;
        this.reading = new SealedReading(store, cluster, keys, cpu);
        this.seconds = new SecondObject(store, reading);
        this.walDecryption = WalDecryption.WITHOUT_KEYS;
        this.witness = DamageWitness.NOBODY;
    }

    private SealedObjects(
            SealedObjects other, SealedReading reading, WalDecryption walDecryption, DamageWitness witness) {
        this(other, other.store, reading, walDecryption, witness);
    }

    private SealedObjects(
            SealedObjects other,
            ObjectStore store,
            SealedReading reading,
            WalDecryption walDecryption,
            DamageWitness witness) {
        this.store = store;
        this.keys = other.keys;
        this.cpu = other.cpu;
        this.reading = reading;
        this.seconds = other.seconds;
        this.walDecryption = walDecryption;
        this.witness = witness;
    }

    /** Returns the same objects, for which {@link io.tidemark.pipeline.repository.catalog.segments.StoredSegments} can also read WAL that pg_tde still encrypts. */
    public SealedObjects with(WalDecryption decryption) {
        return new SealedObjects(this, reading, decryption, witness);
    }

    /**
     * Returns the same objects, but a read does not compute the SHA-256 of a file. It still notices damage, because AES-GCM checks the stored
     * bytes and Zstandard checks the expanded ones.
     */
    public SealedObjects withoutDigests() {
        return new SealedObjects(this, reading.withoutDigests(), walDecryption, witness);
    }

    /**
     * Returns the same objects, whose facts are read only once. The store is still asked each time whether the object is there. Not for
     * code that looks for damage, or that runs for long.
     */
    public SealedObjects rememberingFacts() {
        return new SealedObjects(this, reading.rememberingFacts(), walDecryption, witness);
    }

    /** Returns the same objects, which are stored and read through a decorator of their store. The witness checks damage without it. */
    public SealedObjects storedThrough(ObjectStore decorator) {
        return new SealedObjects(
                this,
                decorator,
                reading.through(decorator),
                walDecryption,
                (decorated, name) -> witness.met(witnessedBy(DamageWitness.NOBODY), name));
    }

    public SealedObjects witnessedBy(DamageWitness other) {
        return new SealedObjects(this, reading, walDecryption, other);
    }

    public WalDecryption walDecryption() {
        return walDecryption;
    }

    public ObjectStore store() {
        return store;
    }

    /** Returns a reader that does not look for second objects, and tells nobody of damage. */
    public SealedReading exactly() {
        return reading;
    }

    public SecondObject seconds() {
        return seconds;
    }

    /** Whether an error proves that an object is corrupt or missing. A timeout, a missing key and a newer format do not. */
    public boolean isDamage(Throwable error) {
        return Unreadable.isDamagedOrMissing(error) && (keys.isComplete() || !(error instanceof ForeignObject));
    }

    /** Tells the witness of an object that the caller has found corrupt or missing. Never fails. */
    public Mono<Void> met(ObjectName name) {
        return Mono.defer(() -> ObjectNames.parse(name)
                .map(parsed -> witness.met(witnessedBy(DamageWitness.NOBODY), parsed.original()))
                .orElseGet(Mono::empty));
    }

    /**
     * Seals and stores the body, unless an object has the name already. Each attempt seals the body anew.
     *
     * @return what happened, after the object is durable; fails with the errors of the store and of the body
     */
    public Mono<PutReceipt> put(ObjectName name, SealedBody body) {
        return Mono.defer(() -> new SealedPut(this, name, body, () -> seal(name)).run());
    }

    /** Does the same, but stores a second object if the one that has the name is corrupt. */
    public Mono<PutReceipt> putOrBeside(ObjectName name, SealedBody body) {
        return put(name, body)
                .flatMap(receipt -> receipt instanceof PutReceipt.Foreign foreign
                        ? Flux.range(0, SecondObject.MOST)
                                .transform(inTurn(attempt -> put(secondName(foreign, attempt), body), 1))
                                .takeUntil(beside -> !(beside instanceof PutReceipt.Foreign))
                                .last()
                        : Mono.just(receipt));
    }

    /** Two processes that repair one object choose the same name. A second object that is corrupt too leads to the next attempt. */
    private ObjectName secondName(PutReceipt.Foreign foreign, int attempt) {
        ByteBuffer text = StandardCharsets.US_ASCII.encode(foreign.ours().sha256() + ":" + attempt);
        return ObjectNames.again(
                foreign.name(), keys.derivations().newNameDigest().update(text).first16Hex());
    }

    /** Encrypts bytes under the repository's keyset, for a file that is kept outside of the repository. The array is lent. */
    public Mono<byte[]> encrypted(ObjectName name, byte[] plain) {
        return Mono.defer(() -> Buffers.bytes(seal(name).apply(Buffers.of(plain))));
    }

    /** Decrypts what {@link #encrypted} has made under this name. The caller wipes the result. */
    public Mono<byte[]> decrypted(ObjectName name, byte[] encrypted) {
        return Mono.defer(() -> Buffers.bytes(
                new UnsealStage(keys.keyset().newestFirst(), reading.context(name), cpu).apply(Buffers.of(encrypted))));
    }

    private SealStage seal(ObjectName name) {
        return new SealStage(new Sealer(keys.sealing(), reading.context(name)), cpu);
    }

    /** Returns the names that begin with a prefix, in the order of their bytes. No object is opened. */
    public Flux<ObjectName> names(String prefix) {
        return list(prefix).map(StoredObject::name);
    }

    /** Returns the objects whose names begin with a prefix, with their sealed lengths. */
    public Flux<StoredObject> list(String prefix) {
        return store.list(prefix);
    }

    /** Returns the names that begin with a prefix and come after another name. */
    public Flux<ObjectName> names(String prefix, String after) {
        return store.list(prefix, after).map(StoredObject::name);
    }

    /** Returns the threads on which objects are decrypted and expanded. */
    public Scheduler cpu() {
        return cpu;
    }

    /** Returns a compressor that uses the same threads as sealing and unsealing. */
    public Compress compress(int level) {
        return new Compress(level, cpu);
    }

    /** Returns the file in the object, whatever its size and facts. */
    public Flux<ByteBuf> file(ObjectName name) {
        return file(name, Long.MAX_VALUE, anyFacts -> {});
    }

    /**
     * Returns the file in the object, unsealed and expanded. Before it completes, its size and SHA-256 are compared with the
     * facts. All bytes are authentic, but after an error the file is incomplete: use it only after completion.
     *
     * @param limitBytes the largest size the file may have; a larger file is refused before memory is allocated for it
     * @param accept sees the facts before completion and may throw
     */
    public Flux<ByteBuf> file(ObjectName name, long limitBytes, Consumer<Facts> accept) {
        return streamed(name, found -> reading.file(found, limitBytes, accept));
    }

    /**
     * Returns a small file as a whole, on the heap; the caller keeps it. It is emitted only after all checks have passed.
     *
     * @param maxBytes a larger file is refused before memory is allocated for it
     * @param accept sees the facts before completion and may throw
     */
    public Mono<ByteBuffer> smallFile(ObjectName name, int maxBytes, Consumer<Facts> accept) {
        return Buffers.bytes(file(name, maxBytes, accept)).map(ByteBuffer::wrap);
    }

    /** Reads and checks the whole object, then returns its facts. Never reads a second object. */
    public Mono<Facts> verified(ObjectName name) {
        return reading.verified(name);
    }

    /** Returns the whole content, which is the unsealed, still compressed data. */
    public Flux<ByteBuf> content(ObjectName name) {
        return streamed(name, reading::content);
    }

    /**
     * Returns a range of the content.
     *
     * @param plain range in the content; may be empty
     * @param sealedLength length of the object, as the manifest says
     */
    public Flux<ByteBuf> content(ObjectName name, ByteRange plain, long sealedLength) {
        return streamed(name, found -> reading.content(found, plain, sealedLength));
    }

    /** See {@link SealedReading#facts}. */
    public Mono<Facts> facts(ObjectName name) {
        return read(name, reading::facts);
    }

    /** Does the same for an object that a listing has shown, which spares the request for its length. */
    public Mono<Facts> facts(StoredObject listed) {
        return read(listed.name(), found -> found.equals(listed.name()) ? reading.facts(listed) : reading.facts(found));
    }

    /**
     * Reads an object, and its second object if that fails.
     *
     * @param read reads exactly the object that it is given
     */
    public <T> Mono<T> read(ObjectName name, Function<ObjectName, Mono<T>> read) {
        return Mono.defer(() -> read.apply(seconds.known(name)))
                .onErrorResume(
                        why -> mayBeBeside(name, why),
                        why -> seconds.find(name, why).flatMap(read).onErrorResume(lost -> told(name, lost)));
    }

    private Flux<ByteBuf> streamed(ObjectName name, Function<ObjectName, Flux<ByteBuf>> read) {
        return Flux.defer(() -> {
            Resumption given = new Resumption(name);
            return read.apply(seconds.known(name))
                    .doOnNext(given::count)
                    .onErrorResume(
                            why -> mayBeBeside(name, why),
                            why -> seconds.find(name, why)
                                    .flatMapMany(second -> given.rest(read.apply(second)))
                                    .onErrorResume(lost -> told(name, lost)));
        });
    }

    /** Missing WAL is common, and its readers know all forms in which it may be there. */
    private static boolean mayBeBeside(ObjectName name, Throwable why) {
        return Unreadable.isDamagedOrMissing(why)
                && ObjectNames.parse(name)
                        .map(CatalogName::kind)
                        .filter(kind ->
                                Unreadable.isDamaged(why) ? Forms.mayComeAgain(kind) : Forms.isPartOfBackup(kind))
                        .isPresent();
    }

    /** Only a pack is never missing for a good reason while a reader wants it. */
    private <T> Mono<T> told(ObjectName name, Throwable why) {
        if (why instanceof TidemarkException failure) {
            failure.blame(name);
        }
        boolean isNews = Unreadable.isDamaged(why)
                || why instanceof ObjectMissing && ObjectNames.parse(name).orElse(null) instanceof CatalogName.Pack;
        return (isNews ? met(name) : Mono.<Void>empty()).then(Mono.error(why));
    }

    /** Deletes an object of the index that a newer one has replaced. It does no harm if the store refuses that. */
    public Mono<Void> forget(ObjectName index) {
        if (!(ObjectNames.parse(index).orElse(null) instanceof CatalogName.Index)) {
            throw new IllegalArgumentException(index + " is not part of the index");
        }
        return store.delete(index).onErrorComplete(AccessRefused.class);
    }
}
