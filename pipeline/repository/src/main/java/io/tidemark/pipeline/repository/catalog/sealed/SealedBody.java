package io.tidemark.pipeline.repository.catalog.sealed;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.repository.stage.FactsFrame;
import io.tidemark.pipeline.repository.stage.SealStage;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The content of a sealed object that is to be written: Zstandard frames, facts and a footer (docs/FORMAT.md). It can be
 * written several times, also to several repositories at once. Each attempt reads the source again, which must return the same file each time.
 */
public final class SealedBody {
    private final Flow flow;

    /** The metadata, if it is known without reading the source. */
    private final @Nullable Facts known;

    private final UnaryOperator<Facts> amendment;

    /** The end of the body is written only after this has completed. */
    private final Mono<Void> turn;

    /** The stages from a source to the bytes of its object. */
    @FunctionalInterface
    public interface Flow {
        /** Returns the bytes, given, for one subscription. Attempts may overlap, so each call makes its own stages. */
        Flux<ByteBuf> bytes(Attempt attempt);
    }

    /** The last two stages of each flow. They belong to one attempt to store the object. */
    public final class Attempt {
        /** Null if only the metadata is wanted. */
        private final @Nullable SealStage seal;

        private final Consumer<Facts> made;

        private Attempt(@Nullable SealStage seal, Consumer<Facts> made) {
            this.seal = seal;
            this.made = made;
        }

        /** Emits the metadata and the footer, which follow the compressed frames. */
        public Mono<ByteBuf> metadata(Mono<Facts> facts) {
            return (seal == null ? facts : turn.then(facts))
                    .map(amendment)
                    .doOnNext(made)
                    .map(all -> FactsFrame.write(all.toJson()));
        }

        /** Encrypts with the repository's key, bound to the object's name. */
        public Flux<ByteBuf> encrypt(Flux<ByteBuf> content) {
            return seal == null ? content : seal.apply(content);
        }

        private Flux<ByteBuf> encryptOnThisThread(Flux<ByteBuf> content) {
            return seal == null ? content : seal.applyAtOnce(content);
        }
    }

    private SealedBody(Flow flow, @Nullable Facts known, UnaryOperator<Facts> amendment, Mono<Void> turn) {
        this.flow = flow;
        this.known = known;
        this.amendment = amendment;
        this.turn = turn;
    }

    public static SealedBody of(Flow flow) {
        return new SealedBody(flow, null, UnaryOperator.identity(), Mono.empty());
    }

    /**
     * Makes a body that compresses a file.
     *
     * @param file the file's bytes, given; requested once per attempt
     * @param factsOf called after the file has been read; the facts must contain the digest it receives
     */
    public static SealedBody ofFile(
            Supplier<Flux<ByteBuf>> file, Function<ContentDigest, Facts> factsOf, Compress compress) {
        return of(attempt -> {
            DigestStage digest = new DigestStage();
            return file.get()
                    .transform(digest::apply)
                    .transform(compress::apply)
                    .concatWith(attempt.metadata(digest.digest().map(factsOf)))
                    .transform(attempt::encrypt);
        });
    }

    /**
     * Makes a body of a small file in memory.
     *
     * @param file lent; it must not change while the body is used
     */
    public static SealedBody ofBytes(ByteBuffer file, Function<ContentDigest, Facts> factsOf, Compress compress) {
        return ofFile(() -> Buffers.of(file), factsOf, compress);
    }

    /**
     * Makes a body of frames that the caller compressed, as for packs and manifests.
     *
     * @param frames Zstandard frames with content size and checksum, given; requested once per attempt
     * @param facts called once per attempt, after all frames have been given out; {@code size} and {@code sha256} describe the
     *     expanded file, or what {@link Facts#digestOfFrames} says
     */
    public static SealedBody ofFrames(Supplier<Flux<ByteBuf>> frames, Supplier<Facts> facts) {
        return of(
                attempt -> attempt.encrypt(Flux.defer(frames).concatWith(attempt.metadata(Mono.fromSupplier(facts)))));
    }

    /**
     * Makes a body of one frame of a few pages, for which somebody waits. It is sealed on the thread that subscribes, because another thread
     * would take longer to wake up.
     *
     * @param frame lent; it must not change while the body is used
     */
    public static SealedBody ofSmallFrame(byte[] frame, Facts facts) {
        return of(attempt ->
                attempt.encryptOnThisThread(Buffers.of(frame).concatWith(attempt.metadata(Mono.just(facts)))));
    }

    /** Makes a body of the content of another object, which has its facts and its footer already. */
    public static SealedBody ofContent(Supplier<Flux<ByteBuf>> content, Facts facts) {
        return new SealedBody(
                attempt -> attempt.encrypt(Flux.defer(content)), facts, UnaryOperator.identity(), Mono.empty());
    }

    /** Returns the same body with one fact added or replaced. */
    public SealedBody with(String fact, String value) {
        return new SealedBody(flow, known, facts -> amendment.apply(facts).with(fact, value), turn);
    }

    /**
     * Returns the same body, whose end is written only after {@code other} has completed. All but the last bytes may be
     * uploaded before that, because no store shows an incomplete object. If {@code other} fails, the body fails.
     */
    public SealedBody after(Mono<Void> other) {
        return new SealedBody(flow, known, amendment, other);
    }

    /** Returns the bytes of the object, given. {@code made} receives new facts before they are written. */
    Flux<ByteBuf> sealed(SealStage seal, Consumer<Facts> made) {
        return Flux.defer(() -> flow.bytes(new Attempt(seal, made)));
    }

    /** Returns the facts alone. Unless they are known, it reads the source once. */
    Mono<Facts> facts() {
        return Mono.justOrEmpty(known).switchIfEmpty(Mono.defer(() -> {
            AtomicReference<Facts> made = new AtomicReference<>();
            return Buffers.drained(flow.bytes(new Attempt(null, made::set))).then(Mono.fromSupplier(made::get));
        }));
    }
}
