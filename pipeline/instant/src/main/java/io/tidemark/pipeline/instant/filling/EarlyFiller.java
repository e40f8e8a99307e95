package io.tidemark.pipeline.instant.filling;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.postgres.UnfinishedRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Delivers the pages of a replay from the process of the restore, whose code is compiled already. The filler that stays starts when the server is
 * open, when this one fails, or when this process is gone. It takes over when it has opened the backup, so no read waits for its start.
 */
public final class EarlyFiller implements AutoCloseable {

    /** The working directory is that of the filling. The first argument is this process. */
    private static final String WAIT = "while [ -e early-filler ] && { [ -e ../recovery.signal ] || [ -e ../"
            + UnfinishedRestore.GATE + " ]; } && [ -d \"/proc/$0\" ]; do sleep 0.1; done; exec \"$@\"";

    private static final Duration FOR_THE_NEXT = Duration.ofSeconds(15);

    private final FillerRun run;
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final Disposable.Swap running = Disposables.swap();

    EarlyFiller(FillerRun run) {
        this.run = run;
    }

    /** Returns the command that starts the other filler at the right time. */
    List<String> announce(List<String> filler) throws IOException {
        Files.write(run.filling().earlyFiller(), new byte[0]);
        String process = Long.toString(ProcessHandle.current().pid());
        return Stream.concat(Stream.of("/bin/sh", "-c", WAIT, process), filler.stream())
                .toList();
    }

    /** The other filler meets and reports the cause of a failure too. Its connection to the file system ends this one's. */
    void start() {
        running.update(sequential(() -> {
                    run.deliver();
                    return true;
                })
                .onErrorComplete()
                .doFinally(signal -> {
                    letTheNextStart();
                    var unused = ended.tryEmitEmpty();
                })
                .subscribe());
    }

    private void letTheNextStart() {
        try {
            Files.deleteIfExists(run.filling().earlyFiller());
        } catch (IOException stays) {
            // The other filler starts when this process ends.
        }
    }

    /** Waits until the other filler has taken over, unless the thread is interrupted. */
    @Override
    public void close() {
        letTheNextStart();
        try {
            if (!Thread.currentThread().isInterrupted()) {
                awaitDone(ended.asMono()
                        .timeout(FOR_THE_NEXT, Mono.empty(), run.site().files()));
            }
        } finally {
            running.dispose();
        }
    }
}
