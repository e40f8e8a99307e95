package io.tidemark.sinks.s3;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.async.SdkPublisher;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The answer to a GetObject request: its head, and its bytes on demand for one subscriber.
 *
 * <p>It replaces the SDK's own {@code toPublisher}. When a connection breaks in the middle, the SDK tells this only to the
 * transformer. {@code toPublisher} does not pass it on, so the subscriber of the bytes would wait forever.
 */
record ReadObject(GetObjectResponse head, Flux<ByteBuffer> bytes) {

    /**
     * Runs a request. If it is cancelled before somebody reads the answer, this cancels the answer's bytes. The SDK keeps their buffers and
     * the connection until somebody has subscribed to them.
     *
     * @param request takes a new transformer for each time that it sends
     */
    static Mono<ReadObject> of(
            Function<Supplier<AsyncResponseTransformer<GetObjectResponse, ReadObject>>, Mono<ReadObject>> request) {
        return Mono.defer(() -> {
            Sinks.Empty<Void> unwanted = Sinks.empty();
            Runnable giveUp = () -> {
                var unused = unwanted.tryEmitEmpty();
            };
            return request.apply(() -> new Transformer(unwanted.asMono()))
                    .doOnCancel(giveUp)
                    .doOnError(failure -> giveUp.run());
        });
    }

    private static final class Transformer implements AsyncResponseTransformer<GetObjectResponse, ReadObject> {
        private final Mono<Void> unwanted;
        private final AtomicBoolean isTaken = new AtomicBoolean();
        private final CompletableFuture<ReadObject> answer = new CompletableFuture<>();
        private final Sinks.Empty<Void> failed = Sinks.empty();
        // The client sets it before it opens the stream.
        private volatile @Nullable GetObjectResponse head;

        Transformer(Mono<Void> unwanted) {
            this.unwanted = unwanted;
        }

        @Override
        public CompletableFuture<ReadObject> prepare() {
            return answer;
        }

        @Override
        public void onResponse(GetObjectResponse response) {
            head = response;
        }

        @Override
        public void onStream(SdkPublisher<ByteBuffer> publisher) {
            // The SDK allows one subscriber. There is a second one only after a cancel.
            Flux<ByteBuffer> bytes = Flux.defer(() -> isTaken.getAndSet(true) ? Flux.never() : Flux.from(publisher));
            var unused = unwanted.thenMany(bytes.take(0, /* limitRequest= */ false))
                    .onErrorComplete()
                    .subscribe();
            GetObjectResponse known = head;
            if (known == null) {
                answer.completeExceptionally(new IllegalStateException("bytes without an answer"));
                return;
            }
            answer.complete(new ReadObject(known, bytes.takeUntilOther(failed.asMono())));
        }

        @Override
        public void exceptionOccurred(Throwable error) {
            answer.completeExceptionally(error);
            // The error is kept until somebody subscribes to the bytes.
            var unused = failed.tryEmitError(error);
        }
    }
}
