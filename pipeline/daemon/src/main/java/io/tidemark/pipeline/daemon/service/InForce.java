package io.tidemark.pipeline.daemon.service;

import java.util.function.Function;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Holds an object that can be replaced while it is used. Work that has begun with the old object finishes with it. The old
 * object is disposed of when its last user has finished.
 *
 * @param <T> the type of the object
 */
public final class InForce<T extends Disposable> implements Disposable {
    private Used<T> now;

    private static final class Used<T extends Disposable> {
        private final T thing;
        private int users;
        private boolean replaced;

        Used(T thing) {
            this.thing = thing;
        }
    }

    public InForce(T first) {
        this.now = new Used<>(first);
    }

    public <R> Mono<R> use(Function<T, Mono<R>> work) {
        return Mono.using(this::enter, used -> work.apply(used.thing), this::leave);
    }

    /** Returns the current object, for a short look. */
    public synchronized T now() {
        return now.thing;
    }

    public void replace(T next) {
        Used<T> old;
        boolean idle;
        synchronized (this) {
            old = now;
            now = new Used<>(next);
            old.replaced = true;
            idle = old.users == 0;
        }
        if (idle) {
            old.thing.dispose();
        }
    }

    private synchronized Used<T> enter() {
        now.users++;
        return now;
    }

    private void leave(Used<T> used) {
        boolean last;
        synchronized (this) {
            used.users--;
            last = used.replaced && used.users == 0;
        }
        if (last) {
            used.thing.dispose();
        }
    }

    /** Disposes of the current object at once, even if it is in use. */
    @Override
    public void dispose() {
        now().dispose();
    }
}
