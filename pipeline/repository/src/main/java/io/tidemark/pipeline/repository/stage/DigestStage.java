package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Computes the SHA-256 and the size of the bytes that pass. Runs on the thread that brings them. For one subscription. */
public final class DigestStage {
    private final Sinks.One<ContentDigest> digest = Sinks.one();

    /** Returns the same buffers, given, in order. */
    public Flux<ByteBuf> apply(Flux<ByteBuf> source) {
        return MachineFlux.inline(source, Digesting::new);
    }

    /** Emits just before the flux completes; empty if the flux does not complete. */
    public Mono<ContentDigest> digest() {
        return digest.asMono();
    }

    ByteMachine machine() {
        return new Digesting();
    }

    private final class Digesting implements ByteMachine {
        private final MessageDigest sha256 = newSha256();
        private long sizeBytes;
        private final PassingBuffer passing = new PassingBuffer();

        @Override
        public void offer(ByteBuf input) {
            passing.hold(input);
            sizeBytes += input.readableBytes();
            sha256.update(input.nioBuffer());
        }

        @Override
        public void end() {
            ContentDigest found = new ContentDigest(HexFormat.of().formatHex(sha256.digest()), sizeBytes);
            digest.tryEmitValue(found).orThrow();
        }

        @Override
        public @Nullable ByteBuf poll() {
            return passing.take();
        }

        @Override
        public void close() {
            passing.release();
            // This has no effect if the digest was emitted. Otherwise the subscriber would wait for ever.
            Sinks.EmitResult ignored = digest.tryEmitEmpty();
            assert ignored != Sinks.EmitResult.FAIL_NON_SERIALIZED;
        }
    }

    public static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
