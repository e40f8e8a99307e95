package io.tidemark.pipeline.maintenance.expire;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Runs several tasks so that only one of them makes a call to the store at a time. A seed decides the order, so the same seed
 * gives the same race. Each task has its own thread, but only one thread runs at any moment.
 */
final class Turns {
    private final Random random;
    private final List<Thread> waiting = new ArrayList<>();
    private final Map<String, Runnable> works = new LinkedHashMap<>();
    private final Map<String, Throwable> failures = new ConcurrentHashMap<>();
    private Thread current = Thread.currentThread();

    Turns(long seed) {
        this.random = new Random(seed);
    }

    void add(String name, Runnable work) {
        works.put(name, work);
    }

    /**
     * Runs all tasks to their end.
     *
     * @return the failures, by the name of the task
     */
    Map<String, Throwable> run() throws InterruptedException {
        List<Thread> all = new ArrayList<>();
        works.forEach((name, work) -> all.add(new Thread(
                () -> {
                    try {
                        await();
                        work.run();
                    } catch (Throwable failure) {
                        failures.put(name, failure);
                    } finally {
                        ended();
                    }
                },
                name)));
        synchronized (this) {
            waiting.addAll(all);
            current = all.get(random.nextInt(all.size()));
        }
        all.forEach(Thread::start);
        for (Thread thread : all) {
            thread.join();
        }
        return failures;
    }

    private synchronized void await() {
        boolean interrupted = false;
        while (current != Thread.currentThread()) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void ended() {
        waiting.remove(Thread.currentThread());
        if (!waiting.isEmpty()) {
            next();
        }
    }

    private void next() {
        current = waiting.get(random.nextInt(waiting.size()));
        notifyAll();
    }

    /** Gives another task the chance to run. Does nothing outside of a race. */
    private void pass() {
        synchronized (this) {
            if (!waiting.contains(Thread.currentThread())) {
                return;
            }
            next();
        }
        await();
    }

    /** Returns the store, with a possible change of tasks before each call. */
    ObjectStore through(ObjectStore store) {
        return new ForwardingStore(store) {
            @Override
            public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
                return Mono.defer(() -> {
                    pass();
                    return super.putIfAbsent(name, body);
                });
            }

            @Override
            public Flux<ByteBuf> get(ObjectName name) {
                return Flux.defer(() -> {
                    pass();
                    return super.get(name);
                });
            }

            @Override
            public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
                return Flux.defer(() -> {
                    pass();
                    return super.get(name, range);
                });
            }

            @Override
            public Mono<StoredObject> stat(ObjectName name) {
                return Mono.defer(() -> {
                    pass();
                    return super.stat(name);
                });
            }

            @Override
            public Flux<StoredObject> list(String prefix) {
                return Flux.defer(() -> {
                    pass();
                    return super.list(prefix);
                });
            }

            @Override
            public Mono<Void> delete(ObjectName name) {
                return Mono.defer(() -> {
                    pass();
                    return super.delete(name);
                });
            }
        };
    }
}
