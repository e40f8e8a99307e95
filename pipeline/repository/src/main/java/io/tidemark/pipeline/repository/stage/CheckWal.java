package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Checks a segment while it passes. The flux ends with an error at the first page that is wrong, or at the end if the segment
 * is not whole. Runs on the thread that brings the bytes. For one subscription.
 */
public final class CheckWal {
    private final SegmentCheck check;
    private final Sinks.One<SegmentReport> report = Sinks.one();

    public CheckWal(SegmentCheck check) {
        this.check = check;
    }

    /** Returns the same buffers, given, in order. */
    public Flux<ByteBuf> apply(Flux<ByteBuf> source) {
        return MachineFlux.inline(source, Checking::new);
    }

    /** Emits just before the flux completes; empty if the flux does not complete. */
    public Mono<SegmentReport> report() {
        return report.asMono();
    }

    private final class Checking implements ByteMachine {
        private final PassingBuffer passing = new PassingBuffer();

        @Override
        public void offer(ByteBuf input) {
            passing.hold(input);
            check.feed(input.nioBuffer());
        }

        @Override
        public void end() {
            report.tryEmitValue(check.finish()).orThrow();
        }

        @Override
        public @Nullable ByteBuf poll() {
            return passing.take();
        }

        @Override
        public void close() {
            passing.release();
            Sinks.EmitResult ignored = report.tryEmitEmpty();
            assert ignored != Sinks.EmitResult.FAIL_NON_SERIALIZED;
        }
    }
}
