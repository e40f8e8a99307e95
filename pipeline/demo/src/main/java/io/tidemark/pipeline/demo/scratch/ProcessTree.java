package io.tidemark.pipeline.demo.scratch;

import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A process and its descendants at one moment. Take it before the process ends, because its children then pass to another parent. An
 * interrupt does not shorten the waits of this class.
 */
public final class ProcessTree {
    private static final long PAUSE_NANOS = 20_000_000;
    /** Each wait takes ten seconds at most. */
    private static final int MOST_PAUSES = 500;

    private final ProcessHandle top;
    private final List<ProcessHandle> descendants;

    public ProcessTree(ProcessHandle top) {
        this.top = top;
        this.descendants = top.descendants().toList();
    }

    /**
     * Asks the process to end, then its descendants, and kills those that stay. PostgreSQL removes its shared memory only if it ends by
     * itself.
     */
    public void end() {
        top.destroy();
        await(List.of(top));
        descendants.forEach(ProcessHandle::destroy);
        await(descendants);
        kill();
    }

    /** Kills all of them, as {@code kill -9} does, and waits until they have ended. */
    public void kill() {
        List<ProcessHandle> all = Stream.concat(Stream.of(top), descendants.stream())
                .flatMap(process ->
                        process.isAlive() ? Stream.concat(Stream.of(process), process.descendants()) : Stream.empty())
                .distinct()
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        await(all);
    }

    private static void await(List<ProcessHandle> processes) {
        boolean interrupted = false;
        for (int pauses = 0; pauses < MOST_PAUSES && processes.stream().anyMatch(ProcessTree::runs); pauses++) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Java counts a zombie as alive. In a container without an init, an orphan stays a zombie for ever. */
    private static boolean runs(ProcessHandle process) {
        try {
            return process.isAlive()
                    && !WholeFile.SMALL
                            .text(Path.of("/proc/" + process.pid() + "/status"))
                            .contains("\nState:\tZ");
        } catch (IOException gone) {
            return false;
        }
    }
}
