package io.tidemark.sinks.sftp;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One put: writes {@code .tmp/<random>}, synchronises it, links it to the object's name, and synchronises the directories. The link is
 * requested only after the server has confirmed every write, the fsync and the close. It fails if the name is taken.
 */
final class RemotePut {

    /** Every server takes writes of this size. */
    private static final int WRITE_BYTES = 32 << 10;
    /** These writes fill the 2 MiB that OpenSSH allows to be under way. */
    private static final int WRITES_AT_ONCE = 64;

    private final RemoteRoot root;
    private final String name;
    private final String temporary;
    private final ObjectBody body;
    private final AtomicLong written = new AtomicLong();
    private @Nullable CompletableFuture<Answer> removal;

    RemotePut(RemoteRoot root, ObjectName name, String random, ObjectBody body) {
        this.root = root;
        this.name = name.value();
        this.temporary = root.file(RemoteRoot.TEMPORARY + "/" + random);
        this.body = body;
    }

    /** Stores the object. However this ends, the temporary file is removed, unless the connection is lost. */
    Mono<PutOutcome> run() {
        root.requireExtensions();
        Mono<PutOutcome> stored = Mono.usingWhen(
                Mono.fromSupplier(() -> new RemoteFile(root.channel(), Request.create(temporary))),
                file -> file.opened()
                        .flatMap(answer -> answer instanceof Answer.Handle handle
                                ? fill(file, handle)
                                : root.<Void>failedWrite(answer, "create", temporary))
                        .then(Mono.defer(this::link))
                        .flatMap(outcome -> {
                            var unused = removed(file);
                            return root.synchronise(toSynchronise(outcome)).thenReturn(outcome);
                        }),
                file -> Mono.fromFuture(removed(file), /* suppressCancel= */ true));
        return root.makeDirectory(RemoteRoot.TEMPORARY).then(stored);
    }

    private Mono<Void> fill(RemoteFile file, Answer.Handle handle) {
        // Each buffer is copied and released at once. Without hide(), it could wait in a queue that a cancel drops.
        Mono<Answer> refusal = Flux.defer(body::bytes)
                .map(buffer -> writes(handle, buffer))
                .hide()
                .concatMapIterable(Function.identity(), 2)
                .transform(sideBySide(root.channel()::ask, WRITES_AT_ONCE, 1))
                .filter(answer -> !answer.is(Answer.Status.OK))
                .next();
        return refusal.flatMap(answer -> root.<Void>failedWrite(answer, "write", temporary))
                .then(Mono.defer(() -> {
                    requireAnnouncedLength();
                    // These three steps share a round trip. The server keeps the order of the requests for one file.
                    CompletableFuture<Answer> synchronised = root.channel().send(Request.fsync(handle));
                    CompletableFuture<Answer> closed = file.close();
                    return root.makeDirectory(RemoteRoot.parent(name))
                            .then(done(synchronised, "fsync"))
                            .then(done(closed, "close"));
                }));
    }

    private Mono<Void> done(CompletableFuture<Answer> request, String attempt) {
        return Mono.fromFuture(request, /* suppressCancel= */ true)
                .flatMap(answer ->
                        answer.is(Answer.Status.OK) ? Mono.empty() : root.failedWrite(answer, attempt, temporary));
    }

    /** @param buffer given */
    private List<Request> writes(Answer.Handle handle, ByteBuf buffer) {
        try {
            List<Request> writes = new ArrayList<>();
            while (buffer.isReadable()) {
                int count = Math.min(WRITE_BYTES, buffer.readableBytes());
                writes.add(Request.write(handle, written.getAndAdd(count), buffer, count));
            }
            return writes;
        } finally {
            buffer.release();
        }
    }

    private void requireAnnouncedLength() {
        OptionalLong said = body.sizeBytes();
        if (said.isPresent() && said.getAsLong() != written.get()) {
            throw new DamagedObject(
                    "put " + root.server() + root.file(name) + ": the body has " + written + " bytes, but announced "
                            + said.getAsLong(),
                    null);
        }
    }

    private Mono<PutOutcome> link() {
        String file = root.file(name);
        return root.channel().ask(Request.link(temporary, file)).flatMap(answer -> {
            if (answer.is(Answer.Status.OK)) {
                return Mono.just(PutOutcome.CREATED);
            }
            // SFTP has no code for a name that is taken. The link has decided; this only finds out why it has failed.
            return root.ofFile("put", name)
                    .map(there -> PutOutcome.PRESENT)
                    .switchIfEmpty(Mono.defer(() -> answer.is(Answer.Status.DENIED)
                            ? Mono.error(root.unsuitable(
                                    "link",
                                    file,
                                    "the server refuses hard links, or the user may not write to that directory"))
                            : root.failedWrite(answer, "link", file)));
        });
    }

    /** Any directory on the way may be new, and a file that was there may have been copied by hand. */
    private List<String> toSynchronise(PutOutcome outcome) {
        List<String> paths = new ArrayList<>(List.of(root.path()));
        RemoteRoot.way(outcome == PutOutcome.PRESENT ? name : RemoteRoot.parent(name))
                .forEach(part -> paths.add(root.file(part)));
        return paths;
    }

    /** Removes the temporary file once, however often this is called. If that fails, the file stays as a leftover. */
    private synchronized CompletableFuture<Answer> removed(RemoteFile file) {
        if (removal == null) {
            removal = file.close().thenCompose(closed -> root.channel().send(Request.remove(temporary)));
        }
        return removal;
    }
}
