package io.tidemark.kmip.client;

import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.Kind;
import io.tidemark.kmip.KmipException.ServerRefused;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.ResultReason;
import io.tidemark.kmip.message.ResultReason.Meaning;
import java.util.List;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** One host of the key service, with its connections, its versions and its failures. */
final class Host {
    private final KmipHost address;
    private final Pool pool;
    private final Breaker breaker;
    private final Versions versions;
    private final Scheduler timers;

    /** @param patience the time limit for Discover Versions, whose answer serves all callers */
    Host(KmipHost address, Pool pool, Breaker breaker, Scheduler timers, Supplier<Deadline> patience) {
        this.address = address;
        this.pool = pool;
        this.breaker = breaker;
        this.timers = timers;
        this.versions = new Versions(
                attempt("DiscoverVersions"),
                (question, version) -> Mono.defer(() -> exchange(question, version, patience.get())));
    }

    KmipHost address() {
        return address;
    }

    Breaker breaker() {
        return breaker;
    }

    void close() {
        pool.close();
    }

    private Attempt attempt(String operation) {
        return new Attempt(operation, address.toString());
    }

    /** Returns the versions that the server and this client have in common, the newest first. */
    Mono<List<ProtocolVersion>> versions(Deadline deadline) {
        return versions.common(deadline, timers);
    }

    /** Returns the version in which this operation is sent. */
    ProtocolVersion choose(List<ProtocolVersion> common, RequestPayload<?> payload) {
        return Versions.choose(common, payload, attempt(payload.operation().toString()));
    }

    /** Asks in the version that is chosen for the operation. Fails with {@link NoAnswer}, or with the server's refusal. */
    <A> Mono<A> ask(RequestPayload<A> payload, Deadline deadline) {
        return versions(deadline)
                // Only Discover Versions got no answer. The request itself was not sent.
                .onErrorMap(NoAnswer.class, NoAnswer::beforeSending)
                .flatMap(common -> exchange(payload, choose(common, payload), deadline))
                .doOnError(ServerRefused.class, this::forgetVersionsIfOutdated);
    }

    /** Asks in exactly this version. */
    <A> Mono<A> ask(RequestPayload<A> payload, ProtocolVersion version, Deadline deadline) {
        if (!version.isAtLeast(payload.since())) {
            return Mono.error(new ServerRefused(
                    attempt(payload.operation().toString()),
                    "it needs KMIP " + payload.since() + ", and " + version + " was asked for",
                    "use another KMIP version"));
        }
        return exchange(payload, version, deadline);
    }

    /** Asks for the versions again next time: the server may have been replaced by another release. */
    private void forgetVersionsIfOutdated(ServerRefused refused) {
        if (ResultReason.hasMeaning(refused, Meaning.NOT_UNDERSTOOD)) {
            versions.forget();
        }
    }

    private <A> Mono<A> exchange(RequestPayload<A> payload, ProtocolVersion version, Deadline deadline) {
        Mono<A> once = Exchange.of(
                new Exchange.Question<>(
                        payload, version, attempt(payload.operation().toString()), deadline),
                pool);
        Repeating repeating = Repeating.of(payload.operation());
        return once.onErrorResume(failure -> isWorthAnother(failure, repeating) ? once : Mono.error(failure));
    }

    /**
     * Returns whether the request should be sent a second time to this host: if an idle connection had died unnoticed, or if a
     * read operation failed with General Failure, for which PyKMIP gives no cause.
     */
    private static boolean isWorthAnother(Throwable failure, Repeating repeating) {
        if (failure instanceof NoAnswer noAnswer) {
            return switch (noAnswer.when()) {
                case ON_AN_ENDED_CONNECTION -> true;
                case ON_A_USED_CONNECTION ->
                    repeating == Repeating.HARMLESS && noAnswer.failure().kind() == Kind.UNREACHABLE;
                case NOT_TAKEN, UNSENT, ON_A_NEW_CONNECTION, HALF_ANSWERED -> false;
            };
        }
        return repeating == Repeating.HARMLESS
                && failure instanceof ServerRefused refused
                && refused.resultReason().orElse(0) == ResultReason.GENERAL_FAILURE.code();
    }
}
