package io.tidemark.sinks.sftp;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A file or directory that is open on the server. It can be closed at any time, even before the server has opened it. */
final class RemoteFile {

    private final SftpChannel channel;
    private final CompletableFuture<Answer> opened;
    private @Nullable CompletableFuture<Answer> closed;

    /** Sends the request that opens the file. */
    RemoteFile(SftpChannel channel, Request open) {
        this.channel = channel;
        this.opened = channel.send(open);
    }

    /** Opens a file for some work, and closes it afterwards without waiting. The work gets the answer to the request. */
    static <T> Flux<T> reading(SftpChannel channel, Request open, Function<Answer, Publisher<T>> work) {
        return Flux.using(
                () -> new RemoteFile(channel, open), file -> file.opened().flatMapMany(work), file -> {
                    var unused = file.close();
                });
    }

    Mono<Answer> opened() {
        return Mono.fromFuture(opened, /* suppressCancel= */ true);
    }

    /** Closes the file once, however often this is called. The result never fails. */
    synchronized CompletableFuture<Answer> close() {
        if (closed == null) {
            closed = opened.thenCompose(answer -> answer instanceof Answer.Handle handle
                    ? channel.send(Request.close(handle))
                    : CompletableFuture.completedFuture(answer));
        }
        return closed;
    }
}
