package io.tidemark.pipeline.daemon.fetch;

import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.pipeline.repository.stage.DurableFile.Rename;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Lets the latest call for a destination win. If a server is killed, its restore_command lives on, and the next server asks for
 * another file at the same place. The earlier call must not put its file there any more.
 */
final class LatestCalls {
    private final Map<Path, Call> current = new ConcurrentHashMap<>();

    /**
     * Cancels the earlier call for this destination, and begins the work when that call can no longer write there. Fails with
     * {@link Busy} if a later call comes.
     *
     * @param work asks the admission before it puts the file under its name
     */
    <T> Mono<T> run(Path destination, Function<Admission, Mono<T>> work) {
        return Mono.defer(() -> {
            Call call = new Call(destination);
            Call earlier = current.put(destination, call);
            Mono<Void> free = earlier == null ? Mono.empty() : earlier.displace();
            return Mono.firstWithSignal(
                            free.then(Mono.defer(() -> work.apply(call))),
                            call.displaced.asMono().then(Mono.<T>never()))
                    .doFinally(signal -> current.remove(destination, call));
        });
    }

    /** One call. It may rename its file as long as no later call has come. */
    private static final class Call implements Admission {
        private final Path destination;
        private final Sinks.Empty<Void> displaced = Sinks.empty();
        private boolean isDisplaced;
        private Sinks.@Nullable Empty<Void> renaming;

        Call(Path destination) {
            this.destination = destination;
        }

        @Override
        public void admit(Rename rename) throws IOException {
            Sinks.Empty<Void> over = Sinks.empty();
            synchronized (this) {
                if (isDisplaced) {
                    throw taken();
                }
                renaming = over;
            }
            try {
                rename.run();
            } finally {
                synchronized (this) {
                    renaming = null;
                }
                var unused = over.tryEmitEmpty();
            }
        }

        /** Ends this call. Completes when it can no longer put its file at the destination. */
        Mono<Void> displace() {
            Sinks.@Nullable Empty<Void> unfinished;
            synchronized (this) {
                isDisplaced = true;
                unfinished = renaming;
            }
            var unused = displaced.tryEmitError(taken());
            return unfinished == null ? Mono.empty() : unfinished.asMono();
        }

        private Busy taken() {
            return new Busy("a later archive-get asks for a file at " + destination + ", so this one has ended");
        }
    }
}
