package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.Limits;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.keys.KeyServers;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads, event loops and memory of one process. Everything that depends on a configuration is in a {@link Site}. A
 * process may have several of these, one after the other or at the same time.
 */
public final class Engine {
    private static final Duration SETTLE = Duration.ofSeconds(5);
    /** Time for cancelled operations to clean up while the other threads still work. */
    private static final Duration CLEAN_UP = Duration.ofSeconds(2);

    private static final int LOOPS = 2;

    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, String> environment;
    private final Supplier<String> build;
    private final NetworkThreads network = new NetworkThreads();

    /** A command may use several sites. Their keys are fetched again and again until they are closed. */
    private final Set<KeyServers> keyServers = Collections.newSetFromMap(new WeakHashMap<>());

    private @Nullable FileThreads files;
    private @Nullable Scheduler cpu;
    private @Nullable Scheduler storeTimer;
    private @Nullable EventLoops loops;
    private @Nullable MemoryBudget memory;

    public Engine(Clock clock, Map<String, String> environment, Supplier<String> build) {
        this.build = build;
        this.clock = clock;
        this.environment = Map.copyOf(environment);
    }

    /** Returns the line that names this build of the program, with its commit. Blocks. */
    public String build() {
        return build.get();
    }

    public Clock clock() {
        return clock;
    }

    public SecureRandom random() {
        return random;
    }

    public Map<String, String> environment() {
        return environment;
    }

    /** Keeps idle event loops from delaying the exit. No connection works afterwards, so call this only just before the process ends. */
    public void prepareExit() {
        network.park();
    }

    NetworkThreads network() {
        return network;
    }

    public synchronized FileThreads files() {
        if (files == null) {
            files = new FileThreads("files");
        }
        return files;
    }

    /** The first configuration that needs these threads decides how many there are. */
    synchronized Scheduler cpu(Limits limits) {
        if (cpu == null) {
            cpu = new CpuThreads("cpu", limits.workers());
        }
        return cpu;
    }

    /** Returns the thread for the pauses and time limits of all stores. It outlives each configuration. */
    synchronized Scheduler storeTimer() {
        if (storeTimer == null) {
            storeTimer = Schedulers.newSingle("timer", /* daemon= */ true);
        }
        return storeTimer;
    }

    /** Synchronized, since clients of key servers ask for the loops on any thread. */
    synchronized EventLoops loops() {
        if (loops == null) {
            loops = EventLoops.open(LOOPS);
            network.add(loops.group());
        }
        return loops;
    }

    /** The first configuration that needs the budget decides how large it is. */
    public synchronized MemoryBudget memory(Limits limits) {
        if (memory == null) {
            memory = new MemoryBudget(MemoryBudget.bytesWithin(limits));
        }
        return memory;
    }

    synchronized void closeAtTheEnd(KeyServers servers) {
        keyServers.add(servers);
    }

    private synchronized List<KeyServers> keyServers() {
        return List.copyOf(keyServers);
    }

    /** Wipes the keys, and ends the threads. Waits a moment for tasks that clean up, such as removing temporary files. Blocks. */
    void settle() {
        Await.settle(CLEAN_UP);
        keyServers().forEach(KeyServers::close);
        try {
            Await.awaitCleanUp(
                    SETTLE,
                    Mono.whenDelayError(loops == null ? Mono.empty() : loops.close(), end(cpu), end(files))
                            .onErrorComplete());
        } catch (DeadlinePassed hanging) {
            // A thread that waits for a lost disk cannot be ended.
        }
        if (storeTimer != null) {
            storeTimer.dispose();
        }
    }

    private static Mono<Void> end(@Nullable Scheduler scheduler) {
        return scheduler == null ? Mono.empty() : scheduler.disposeGracefully();
    }
}
