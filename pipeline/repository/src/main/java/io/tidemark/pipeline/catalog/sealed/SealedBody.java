package io.tidemark.pipeline.catalog.sealed;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.stage.Buffers;
import io.tidemark.pipeline.stage.Compress;
import io.tidemark.pipeline.stage.ContentDigest;
import io.tidemark.pipeline.stage.DigestStage;
import io.tidemark.pipeline.stage.FactsFrame;
import io.tidemark.pipeline.stage.SealStage;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The content of a sealed object that is to be written: Zstandard frames, facts and a footer (docs/FORMAT.md). It can be
 * written several times, also to several repositories at once. Each attempt reads the source again, which must return the same file each time.
 */
public final class SealedBody {
    /** A placeholder for frames that the caller made: the caller also knows their facts. */
    private static final ContentDigest NOT_ASKED = new ContentDigest("0".repeat(64), 0);

    private final Supplier<Attempt> attempts;
    // null if the source gives frames already
    private final @Nullable Compress compress;
    /** The end of the body is written only after this has completed. */
    private final Mono<Void> turn;

    private final Source source;

    /** What the source of a body gives. */
    private enum Source {
        /** A file or its frames. Facts and footer are added. */
        STREAM,
        /** The same, but so little that another thread would take longer to wake up than to seal it. */
        SMALL_FRAME,
        /** Frames, facts and footer. */
        WHOLE_CONTENT
    }

    /**
     * One reading of the source.
     *
     * @param source given; subscribed to once
     * @param factsOf called after this reading has ended; the facts must contain the digest it receives
     */
    public record Attempt(Flux<ByteBuf> source, Function<ContentDigest, Facts> factsOf) {
        private Attempt with(String fact, String value) {
            return new Attempt(source, factsOf.andThen(facts -> facts.with(fact, value)));
        }
    }

    private SealedBody(Supplier<Attempt> attempts, @Nullable Compress compress, Mono<Void> turn, Source source) {
        this.source = source;
        this.attempts = attempts;
        this.compress = compress;
        this.turn = turn;
    }

    /**
     * Makes a body that compresses a file.
     *
     * @param file the file's bytes, given; requested once per attempt
     * @param factsOf called after the file has been read; the facts must contain the digest it receives
     */
    public static SealedBody ofFile(
            Supplier<Flux<ByteBuf>> file, Function<ContentDigest, Facts> factsOf, Compress compress) {
        return ofAttempts(() -> new Attempt(file.get(), factsOf), compress);
    }

    /** Makes a body that compresses a file, and learns facts while it reads. Attempts overlap, so each needs its own state. */
    public static SealedBody ofAttempts(Supplier<Attempt> attempts, Compress compress) {
        return new SealedBody(attempts, compress, Mono.empty(), Source.STREAM);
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
        return new SealedBody(
                () -> new Attempt(frames.get(), ignoredDigestOfFrames -> facts.get()),
                null,
                Mono.empty(),
                Source.STREAM);
    }

    /**
     * Makes a body of one frame of a few pages, for which somebody waits. It is sealed on the thread that subscribes.
     *
     * @param frame lent; it must not change while the body is used
     */
    public static SealedBody ofSmallFrame(byte[] frame, Facts facts) {
        return new SealedBody(
                () -> new Attempt(Buffers.of(frame), ignoredDigest -> facts), null, Mono.empty(), Source.SMALL_FRAME);
    }

    /** Makes a body of the content of another object, which has its facts and its footer already. */
    public static SealedBody ofContent(Supplier<Flux<ByteBuf>> content, Facts facts) {
        return new SealedBody(
                () -> new Attempt(Flux.defer(content), ignoredDigest -> facts),
                null,
                Mono.empty(),
                Source.WHOLE_CONTENT);
    }

    /** Returns the same body with one fact added or replaced. */
    public SealedBody with(String fact, String value) {
        return new SealedBody(() -> attempts.get().with(fact, value), compress, turn, source);
    }

    /**
     * Returns the same body, whose end is written only after {@code other} has completed. All but the last bytes may be
     * uploaded before that, because no store shows an incomplete object. If {@code other} fails, the body fails.
     */
    public SealedBody after(Mono<Void> other) {
        return new SealedBody(attempts, compress, other, source);
    }

    /** Returns the bytes of the object, given. {@code made} receives the facts before they are written. */
    Flux<ByteBuf> sealed(SealStage seal, Consumer<Facts> made) {
        return source == Source.SMALL_FRAME ? seal.applyAtOnce(content(made)) : seal.apply(content(made));
    }

    /** Returns frames, facts and footer. */
    private Flux<ByteBuf> content(Consumer<Facts> made) {
        return Flux.defer(() -> {
            Attempt attempt = attempts.get();
            if (source == Source.WHOLE_CONTENT) {
                made.accept(attempt.factsOf().apply(NOT_ASKED));
                return attempt.source();
            }
            if (compress == null) {
                return ended(attempt.source(), Mono.just(NOT_ASKED).map(attempt.factsOf()), made);
            }
            DigestStage digest = new DigestStage();
            return ended(
                    attempt.source().transform(digest::apply).transform(compress::apply),
                    digest.digest().map(attempt.factsOf()),
                    made);
        });
    }

    private Flux<ByteBuf> ended(Flux<ByteBuf> frames, Mono<Facts> facts, Consumer<Facts> made) {
        return frames.concatWith(turn.then(Mono.empty()))
                .concatWith(facts.doOnNext(made).map(all -> FactsFrame.write(all.toJson())));
    }

    /** Returns the facts alone. To do so, it reads the source once. */
    Mono<Facts> facts() {
        return Mono.defer(() -> {
            Attempt attempt = attempts.get();
            if (source == Source.WHOLE_CONTENT) {
                return Mono.just(attempt.factsOf().apply(NOT_ASKED));
            }
            DigestStage digest = new DigestStage();
            return Buffers.drained(digest.apply(attempt.source()))
                    .then(digest.digest())
                    .map(attempt.factsOf());
        });
    }
}
