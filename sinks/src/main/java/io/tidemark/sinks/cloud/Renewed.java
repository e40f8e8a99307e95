package io.tidemark.sinks.cloud;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A credential that is fetched when it is first needed, and again after half of its life. Callers that come meanwhile share one fetch. If a
 * renewal fails, the old value serves until it expires. Any thread may use it.
 */
public final class Renewed {
    /** A value is not used during its last seconds, because the request needs time to arrive. */
    private static final Duration MARGIN = Duration.ofSeconds(30);

    private static final Duration AFTER_A_FAILURE = Duration.ofSeconds(30);

    private final Mono<Credential> source;
    private final Clock clock;
    private @Nullable Mono<String> running;
    private @Nullable String value;
    private Instant renewal = Instant.MIN;
    private Instant end = Instant.MIN;

    /** @param life how long it is valid from now */
    public record Credential(String value, Duration life) {
        /** @throws IllegalArgumentException if no header can carry the token */
        public static Credential until(String value, Instant end, Clock clock) {
            if (!value.matches("[!-~]+")) {
                throw new IllegalArgumentException("the answer has no token");
            }
            return new Credential(value, Duration.between(clock.instant(), end));
        }

        @Override
        public String toString() {
            return "Credential[valid for " + life + "]";
        }
    }

    /** @param source fetches a new credential at each subscription, and ends within a limited time */
    public Renewed(Mono<Credential> source, Clock clock) {
        this.source = source;
        this.clock = clock;
    }

    public Mono<String> get() {
        return Mono.defer(this::current);
    }

    /** Makes the next caller fetch a new value. Call it when the service has refused this one. */
    public synchronized void forget() {
        value = null;
    }

    /**
     * Sends a request with the credential. If the service refuses it, sends the request once more with a fresh one. After a 403 this happens only if the fresh one differs, because
     * that status usually means a missing permission.
     *
     * @param isRefusal says which statuses may be caused by the credential
     */
    public Mono<Http.Answer> sent(Function<String, Mono<Http.Answer>> sending, IntPredicate isRefusal) {
        Function<String, Mono<Http.Answer>> once = used -> sending.apply(used).doOnNext(answer -> {
            if (isRefusal.test(answer.status())) {
                forget(used);
            }
        });
        return get().flatMap(used -> once.apply(used)
                .flatMap(answer -> isRefusal.test(answer.status())
                        ? get().filter(fresh -> answer.status() == 401 || !fresh.equals(used))
                                .flatMap(once)
                                .defaultIfEmpty(answer)
                        : Mono.just(answer)));
    }

    /** Many requests may be refused at once. The later ones keep the value that the first one has fetched. */
    private synchronized void forget(String refused) {
        if (refused.equals(value)) {
            forget();
        }
    }

    private synchronized Mono<String> current() {
        Instant now = clock.instant();
        if (value != null && (now.isBefore(renewal) || running != null && now.isBefore(end))) {
            return Mono.just(value);
        }
        if (running == null) {
            running = source.single()
                    .map(this::fetched)
                    .onErrorResume(this::failed)
                    .cache();
        }
        return running;
    }

    private synchronized String fetched(Credential credential) {
        Instant now = clock.instant();
        running = null;
        value = credential.value();
        renewal = now.plusMillis(credential.life().toMillis() / 2);
        end = now.plus(credential.life()).minus(MARGIN);
        return credential.value();
    }

    private synchronized Mono<String> failed(Throwable error) {
        Instant now = clock.instant();
        running = null;
        if (value == null || !now.isBefore(end)) {
            return Mono.error(error);
        }
        renewal = now.plus(AFTER_A_FAILURE).isBefore(end) ? now.plus(AFTER_A_FAILURE) : end;
        return Mono.just(value);
    }
}
