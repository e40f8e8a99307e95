package io.tidemark.pipeline.daemon.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

final class InForceTest {
    private final Thing old = new Thing();
    private final Thing next = new Thing();
    private final InForce<Thing> inForce = new InForce<>(old);

    private static final class Thing implements Disposable {
        private boolean disposed;

        @Override
        public void dispose() {
            disposed = true;
        }

        @Override
        public boolean isDisposed() {
            return disposed;
        }
    }

    @Test
    void objectReplacedWhileInUse_isDisposedOfAfterItsLastUse() {
        Disposable first = inForce.use(thing -> Mono.never()).subscribe();
        Disposable second = inForce.use(thing -> Mono.never()).subscribe();

        inForce.replace(next);

        assertThat(inForce.use(Mono::just).block()).isSameAs(next);
        first.dispose();
        assertThat(old.isDisposed()).isFalse();
        second.dispose();
        assertThat(old.isDisposed()).isTrue();
        assertThat(next.isDisposed()).isFalse();
    }

    @Test
    void objectReplacedWhileUnused_isDisposedOfAtOnce() {
        inForce.replace(next);

        assertThat(old.isDisposed()).isTrue();
    }
}
