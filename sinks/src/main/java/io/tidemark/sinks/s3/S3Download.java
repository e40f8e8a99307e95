package io.tidemark.sinks.s3;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.answer.SentBytes;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Takes the bytes of one object from an answer to GetObject, and checks that they are those that were requested. */
record S3Download(S3Requests requests, ObjectName name) {
    Flux<ByteBuf> whole(Mono<ReadObject> request) {
        return request.flatMapMany(answer ->
                bytes(answer, answer.head().contentLength(), sent(answer).whyNotWhole(what())));
    }

    /**
     * Returns the bytes of a range that is not empty.
     *
     * @param request sends the request with this value of the header Range
     */
    Flux<ByteBuf> part(ByteRange range, Function<String, Mono<ReadObject>> request) {
        return request.apply("bytes=" + range.offset() + "-" + (range.end() - 1))
                .onErrorMap(
                        error -> S3Failure.hasCode(error, "InvalidRange"),
                        error -> beyond(range, "the object has fewer"))
                .flatMapMany(
                        answer -> bytes(answer, range.length(), sent(answer).whyNot(range, what())));
    }

    DamagedObject beyond(ByteRange range, String answered) {
        return new DamagedObject(what() + ": " + range + " were requested, but " + answered, null);
    }

    private static SentBytes sent(ReadObject answer) {
        return new SentBytes(answer.head().contentLength(), answer.head().contentRange());
    }

    /** Unwanted bytes are read and dropped, because cancelling in the middle of an answer would close the connection. */
    private Flux<ByteBuf> bytes(ReadObject answer, long length, @Nullable StoreException refusal) {
        if (refusal != null) {
            return answer.bytes().onErrorComplete().thenMany(Flux.error(refusal));
        }
        return SentBytes.exactly(
                length, answer.bytes().onErrorMap(error -> requests.whileReading(name, error)), what());
    }

    private String what() {
        return "GetObject " + requests.where(requests.key(name));
    }
}
