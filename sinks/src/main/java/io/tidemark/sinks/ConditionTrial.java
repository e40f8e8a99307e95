package io.tidemark.sinks;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Tests whether a store really never overwrites an object, as {@link ObjectStore} promises. Several writers put different
 * content under one name at once. At most one of them may be told that it has created the object, the object must then have
 * this writer's content, and later puts must not replace it. Whole uploads and uploads in parts are tested separately, because
 * some stores check the condition only for whole ones (MinIO until May 2024).
 */
public final class ConditionTrial {
    private static final int CONTENT_BYTES = 20_000;
    private static final int LATER = 100;
    private static final int RETRIES = 5;

    /** R2 and Google take one write a second for each name. So each of the six writers has its turn within its retries. */
    private static final Duration AFTER_SLOW_DOWN = Duration.ofMillis(1100);

    /** The pause after other failures, which doubles each time. */
    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);

    /** How a trial repeats a request. Its store need not repeat any itself. */
    public static final Retry WHILE_UNAVAILABLE =
            Retry.from(failures -> failures.map(Retry.RetrySignal::copy).transform(inTurn(ConditionTrial::pause)));

    private final ObjectStore store;

    /** How an object is uploaded. */
    private enum PutKind {
        WHOLE(6, "overwrites"),
        IN_PARTS(3, "overwrites objects that are uploaded in parts, as all long ones are");

        private final int writers;
        private final String fault;

        PutKind(int writers, String fault) {
            this.writers = writers;
            this.fault = fault;
        }
    }

    /**
     * The answer that one writer got. If the answer was lost, {@code outcome} is null, and nobody knows whether this writer has
     * made the object.
     */
    private record WriterAnswer(
            int writer,
            @Nullable PutOutcome outcome,
            @Nullable StoreException lost) {}

    public ConditionTrial(ObjectStore store) {
        this.store = store;
    }

    /**
     * Runs the test with one or two objects, and deletes them if the store allows that. Nobody else may use their names.
     *
     * @param name of the first object; the name of the second one begins with it
     * @return fails with {@link StoreUnsuitable} if the store overwrites objects, and with the store's own errors
     */
    public Mono<Void> run(ObjectName name) {
        return test(name, PutKind.WHOLE).then(test(ObjectName.of(name.value() + "-in-parts"), PutKind.IN_PARTS));
    }

    private static Mono<Long> pause(Retry.RetrySignal signal) {
        return signal.failure() instanceof StoreUnavailable failure && signal.totalRetries() < RETRIES
                ? Mono.delay(
                        failure.asksToSlowDown()
                                ? AFTER_SLOW_DOWN
                                : Duration.ofNanos(FIRST_PAUSE.toNanos() << signal.totalRetries()))
                : Mono.error(signal.failure());
    }

    private Mono<Void> test(ObjectName name, PutKind kind) {
        Mono<Void> deleted = Mono.defer(() -> store.delete(name))
                .retryWhen(WHILE_UNAVAILABLE)
                .onErrorComplete(StoreException.class);
        return Flux.range(1, kind.writers)
                .transform(sideBySide(writer -> putBy(name, kind, writer), kind.writers))
                .collectList()
                .flatMap(all -> all.isEmpty()
                        ? Mono.<Void>empty()
                        : judge(name, kind, all).then(deleted))
                .onErrorResume(failed -> deleted.then(Mono.error(failed)));
    }

    /**
     * Repeats the put until the store has decided. If several writers put one name at once, a store may answer "conflict, try
     * again" (409 from Amazon S3), even to all of them.
     */
    private Mono<PutOutcome> put(ObjectName name, PutKind kind, int writer) {
        ObjectBody body = ObjectBody.of(content(writer));
        return Mono.defer(() ->
                        kind == PutKind.WHOLE ? store.putIfAbsent(name, body) : store.putInPartsIfAbsent(name, body))
                .retryWhen(WHILE_UNAVAILABLE);
    }

    private Mono<WriterAnswer> putBy(ObjectName name, PutKind kind, int writer) {
        return put(name, kind, writer)
                .map(outcome -> new WriterAnswer(writer, outcome, null))
                .onErrorResume(StoreUnavailable.class, lost -> Mono.just(new WriterAnswer(writer, null, lost)));
    }

    private Mono<Void> judge(ObjectName name, PutKind kind, List<WriterAnswer> all) {
        List<Integer> winners = all.stream()
                .filter(answer -> answer.outcome() == PutOutcome.CREATED)
                .map(WriterAnswer::writer)
                .toList();
        if (winners.size() > 1) {
            return Mono.error(unsuitable(
                    kind,
                    "of " + kind.writers + " writers of one name " + winners.size()
                            + " were told that they had created it"));
        }
        return writer(name)
                .onErrorMap(ObjectMissing.class, missing -> nobodyMadeIt(kind, all, missing))
                .flatMap(first -> first == 0 || !winners.isEmpty() && !winners.contains(first)
                        ? Mono.error(unsuitable(
                                kind, "the object does not come from the writer who was told that it had created it"))
                        : later(name, kind, first));
    }

    /** Checks that no later put replaces the object, neither a whole upload nor one in parts. */
    private Mono<Void> later(ObjectName name, PutKind first, int writer) {
        return Flux.fromStream(Stream.of(PutKind.values()))
                .transform(inTurn(kind -> put(name, kind, LATER + kind.ordinal())
                        .filter(outcome -> outcome == PutOutcome.CREATED)
                        .flatMap(again -> Mono.<Void>error(unsuitable(kind, "a second put of one name went through")))))
                .then(Mono.defer(() -> writer(name)))
                .flatMap(now -> now == writer
                        ? Mono.empty()
                        : Mono.error(unsuitable(first, "a put was refused, but replaced the object anyway")));
    }

    private Throwable nobodyMadeIt(PutKind kind, List<WriterAnswer> all, Throwable missing) {
        for (WriterAnswer answer : all) {
            if (answer.lost() != null) {
                return answer.lost();
            }
        }
        return new StoreUnsuitable(
                store.location() + " stores nothing: none of " + kind.writers
                        + " concurrent writers created the object",
                missing);
    }

    private StoreUnsuitable unsuitable(PutKind kind, String what) {
        return StoreUnsuitable.withoutConditionalWrites(store.location() + " " + kind.fault + ": " + what, null);
    }

    private static byte[] content(int writer) {
        byte[] content = new byte[CONTENT_BYTES + writer];
        Arrays.fill(content, (byte) writer);
        return content;
    }

    /**
     * Returns the writer whose content the object has, or 0 if it is the content of none. The read is repeated too, because a store
     * may close the connection on which it has refused a put.
     */
    private Mono<Integer> writer(ObjectName name) {
        return Flux.defer(() -> store.get(name))
                .reduceWith(ContentCheck::new, ContentCheck::with)
                .retryWhen(WHILE_UNAVAILABLE)
                .map(ContentCheck::writer);
    }

    /** Finds out which writer's content is read. Each byte of a writer's content is the writer's number. */
    private static final class ContentCheck {
        private int writer;
        private int length;

        ContentCheck with(ByteBuf buffer) {
            try {
                while (buffer.isReadable()) {
                    byte one = buffer.readByte();
                    writer = length == 0 || one == writer ? one : 0;
                    length++;
                }
                return this;
            } finally {
                ReferenceCountUtil.release(buffer);
            }
        }

        int writer() {
            return length == CONTENT_BYTES + writer ? writer : 0;
        }
    }
}
