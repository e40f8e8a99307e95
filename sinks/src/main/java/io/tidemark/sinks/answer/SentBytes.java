package io.tidemark.sinks.answer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Says which bytes of an object an answer brings.
 *
 * @param length as the answer announces it; negative if it does not
 * @param range the header Content-Range. An answer without it has the whole object
 */
public record SentBytes(long length, @Nullable String range) {
    private static final Pattern TOTAL = Pattern.compile("/([0-9]{1,18})$");

    /** Returns null if the answer has the whole object, and otherwise the failure of this request. */
    public @Nullable StoreException whyNotWhole(String request) {
        return length >= 0 && (range == null || range.equals("bytes 0-" + (length - 1) + "/" + length))
                ? null
                : new StoreUnavailable(request + ": the answer does not say that it has the whole object", null);
    }

    /** Returns null if the answer has exactly these bytes. Other bytes mean damage only if the answer shows that the object is too short. */
    public @Nullable StoreException whyNot(ByteRange wanted, String request) {
        if (range == null
                ? wanted.offset() == 0 && length == wanted.length()
                : range.startsWith("bytes " + wanted.offset() + "-" + (wanted.end() - 1) + "/")) {
            return null;
        }
        String said = request + ": " + wanted + " were requested, but the store returned "
                + (range == null ? length + " bytes" : range);
        long size = objectSize();
        return size >= 0 && size < wanted.end()
                ? new DamagedObject(said, null)
                : new StoreUnavailable(
                        said + "\nHINT: does a proxy in front of the store remove the header Range?", null);
    }

    /** Passes on the body of an answer, and fails as soon as it is longer or shorter than {@code length}. The buffers are given to the subscriber. */
    public static Flux<ByteBuf> exactly(long length, Flux<ByteBuffer> body, String request) {
        return Flux.defer(() -> {
            AtomicLong left = new AtomicLong(length);
            return body.<ByteBuf>handle((bytes, sink) -> {
                        if (left.addAndGet(-bytes.remaining()) < 0) {
                            sink.error(otherLength(length, request));
                        } else if (bytes.hasRemaining()) {
                            sink.next(Unpooled.wrappedBuffer(bytes));
                        }
                    })
                    .concatWith(Mono.defer(
                            () -> left.get() == 0 ? Mono.empty() : Mono.error(otherLength(length, request))));
        });
    }

    private static StoreUnavailable otherLength(long length, String request) {
        return new StoreUnavailable(
                request + ": the answer announced " + length + " bytes, but had a different length", null);
    }

    private long objectSize() {
        if (range == null) {
            return length;
        }
        Matcher total = TOTAL.matcher(range);
        return total.find() ? Long.parseLong(total.group(1)) : -1;
    }
}
