package io.tidemark.sinks.sftp;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnavailable;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads an object, or a range of it, with a limited number of requests ahead of the receiver. */
final class RemoteGet {

    /** The size of an encrypted segment: the next stage can decrypt nothing smaller. */
    private static final int READ_BYTES = 64 << 10;

    private static final int READS_AT_ONCE = 32;

    private final RemoteRoot root;
    private final String name;
    private final @Nullable ByteRange range;

    /** @param range null for the whole object */
    RemoteGet(RemoteRoot root, ObjectName name, @Nullable ByteRange range) {
        this.root = root;
        this.name = name.value();
        this.range = range;
    }

    Flux<ByteBuf> bytes() {
        // The type is checked before the file is opened: the server would wait for the writer of a FIFO.
        return root.ofFile("read", name)
                .switchIfEmpty(Mono.error(this::missing))
                .flatMapMany(found -> {
                    ByteRange wanted = range == null ? ByteRange.of(0, found.size()) : range;
                    if (wanted.end() > found.size()) {
                        throw new DamagedObject(what() + wanted + " of an object of " + found.size() + " bytes", null);
                    }
                    return RemoteFile.reading(
                            root.channel(),
                            Request.open(root.file(name)),
                            opened -> opened.is(Answer.Status.NO_SUCH_FILE)
                                    ? root.requirePresent().then(Mono.error(this::missing))
                                    : read(
                                            root.expect(Answer.Handle.class, opened, "read", root.file(name)),
                                            wanted,
                                            found.size()));
                });
    }

    /** The first request makes sure that the open file is the one whose size is known. Answers are on the heap until they are passed on. */
    private Flux<ByteBuf> read(Answer.Handle file, ByteRange wanted, long size) {
        int reads = Math.toIntExact((wanted.length() + READ_BYTES - 1) / READ_BYTES);
        return Flux.range(-1, reads + 1)
                .transform(sideBySideInOrder(
                        index -> {
                            long offset = wanted.offset() + (long) index * READ_BYTES;
                            return index < 0
                                    ? root.channel()
                                            .ask(Request.fstat(file))
                                            .filter(answer ->
                                                    !(answer instanceof Answer.Attributes now && now.size() == size))
                                    : piece(file, offset, (int) Math.min(READ_BYTES, wanted.end() - offset));
                        },
                        READS_AT_ONCE,
                        2))
                .map(this::buffer);
    }

    /** A server may return less than was asked for. Then the rest is asked for. */
    private Flux<Answer> piece(Answer.Handle file, long offset, int count) {
        return root.channel().ask(Request.read(file, offset, count)).flatMapMany(answer -> {
            if (answer.is(Answer.Status.END)) {
                return earlyEnd(file, offset, answer);
            }
            int got = answer instanceof Answer.Data data ? data.bytes().remaining() : count;
            if (got == 0 || got > count) {
                return Mono.just(new Answer.Status(
                        Answer.Status.INVALID, "the server has sent " + got + " bytes instead of " + count));
            }
            return got == count
                    ? Mono.just(answer)
                    : piece(file, offset + got, count - got).startWith(answer);
        });
    }

    /** An early end means damage only if the size of the file confirms it. */
    private Mono<Answer> earlyEnd(Answer.Handle file, long offset, Answer end) {
        return root.channel()
                .ask(Request.fstat(file))
                .map(answer -> answer instanceof Answer.Attributes now && now.size() <= offset
                        ? end
                        : new Answer.Status(
                                Answer.Status.INVALID,
                                "the server says that the file ends at byte " + offset
                                        + ", but its size does not confirm that"));
    }

    private ByteBuf buffer(Answer answer) {
        if (answer instanceof Answer.Attributes) {
            throw new StoreUnavailable(what() + "the file was replaced meanwhile", null);
        }
        if (answer.is(Answer.Status.END)) {
            throw new DamagedObject(what() + "the file has become shorter", null);
        }
        return Unpooled.wrappedBuffer(
                root.expect(Answer.Data.class, answer, "read", root.file(name)).bytes());
    }

    private ObjectMissing missing() {
        return new ObjectMissing(what() + "no such object", null);
    }

    private String what() {
        return "read " + root.server() + root.file(name) + ": ";
    }
}
