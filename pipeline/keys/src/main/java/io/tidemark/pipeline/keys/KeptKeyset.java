package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Lets a process that archives or fetches many segments open a distant repository without a request. It keeps the marker and the generation as
 * they are stored, so the repository key is still needed for each segment. For any thread.
 */
public final class KeptKeyset {
    /** After this time, a rotation on another host is looked for. One on this host shows in its memory at once. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    private final RepositoryAccess access;
    private final Scheduler clock;
    private volatile @Nullable Seen seen;

    /** @param closed only its name, its store and its marker are used */
    private record Seen(Repository closed, int generation, ByteBuffer text, long millis) {}

    public KeptKeyset(RepositoryAccess access, Scheduler clock) {
        this.access = access;
        this.clock = clock;
    }

    /** Keeps what an opening has just read from the store. */
    public void keep(Repository opened) {
        OpenedKeyset keyset = keyset(opened);
        seen = keyset.problems().isEmpty()
                ? new Seen(
                        opened,
                        keyset.generation().number(),
                        ByteBuffer.wrap(keyset.text()),
                        clock.now(TimeUnit.MILLISECONDS))
                : null;
    }

    /** Emits the repository as it was lately, which the subscriber closes; empty if it must be read again. This proves nothing about the store. */
    public Mono<Repository> open() {
        return Mono.fromSupplier(() -> seen)
                .filter(last -> Math.abs(clock.now(TimeUnit.MILLISECONDS) - last.millis()) < LIFETIME.toMillis())
                .flatMap(last -> access.openAgain(last.closed(), last.generation(), last.text()));
    }

    /** Emits whether the store still has the generation of such a repository. A put also succeeds in a bucket that was emptied. */
    public Mono<Boolean> isStillThere(Repository opened) {
        OpenedKeyset keyset = keyset(opened);
        return GenerationStore.bytes(opened.store(), keyset.generation().number())
                .map(stored -> Arrays.equals(stored, keyset.text()))
                .onErrorReturn(Unreadable::isAboutOneObject, false)
                .doOnNext(isSame -> {
                    if (!isSame) {
                        seen = null;
                    }
                });
    }

    private static OpenedKeyset keyset(Repository opened) {
        return RepositoryKeyring.of(opened).current();
    }
}
