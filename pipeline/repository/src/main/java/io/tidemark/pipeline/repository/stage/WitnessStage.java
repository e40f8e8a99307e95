package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Checks a sealed object while it passes: everything that reading it would find wrong, from the seal's tags to the facts. So an
 * object is copied and checked by reading it once. Ends with the errors of {@link UnsealStage} and {@link Expand}; the bytes
 * that were emitted before must then be thrown away. Output: the same buffers, given, in order. Runs on the CPU scheduler. For
 * one subscription.
 */
public final class WitnessStage {
    private final UnsealStage unseal;
    private final Expand expand;
    private final DigestStage digest;
    private final Scheduler cpu;

    /**
     * @param expand knows the facts of the object when the flux has completed
     * @param digest knows the digest of the file when the flux has completed
     */
    public WitnessStage(UnsealStage unseal, Expand expand, DigestStage digest, Scheduler cpu) {
        this.unseal = unseal;
        this.expand = expand;
        this.digest = digest;
        this.cpu = cpu;
    }

    public Flux<ByteBuf> apply(Flux<ByteBuf> source) {
        return MachineFlux.on(cpu, source, Witnessing::new);
    }

    private final class Witnessing implements ByteMachine {
        private final List<ByteMachine> machines = List.of(unseal.machine(), expand.machine(), digest.machine());
        private final PassingBuffer passing = new PassingBuffer();

        @Override
        public void offer(ByteBuf input) {
            passing.hold(input);
            take(0, input.retainedDuplicate());
        }

        @Override
        public void end() {
            for (int i = 0; i < machines.size(); i++) {
                machines.get(i).end();
                drain(i);
            }
        }

        /** Passes a buffer to a machine, and its output to the next one. The output of the last machine is not needed. */
        private void take(int machine, ByteBuf buffer) {
            if (machine == machines.size()) {
                buffer.release();
                return;
            }
            machines.get(machine).offer(buffer);
            drain(machine);
        }

        private void drain(int machine) {
            for (ByteBuf out = machines.get(machine).poll();
                    out != null;
                    out = machines.get(machine).poll()) {
                take(machine + 1, out);
            }
        }

        @Override
        public @Nullable ByteBuf poll() {
            return passing.take();
        }

        @Override
        public void close() {
            passing.release();
            machines.forEach(ByteMachine::close);
        }
    }
}
