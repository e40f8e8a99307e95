package io.tidemark.kmip.client;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.ServerRefused;
import io.tidemark.kmip.KmipException.TimedOut;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.ResultReason;
import io.tidemark.kmip.message.ResultReason.Meaning;
import io.tidemark.kmip.message.operation.DiscoverVersions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The KMIP versions that one server and this client have in common. The server is asked once for all callers. It is asked again
 * after it did not understand a request.
 *
 * <p>Source: KMIP 1.4, Discover Versions.
 */
final class Versions {
    /** Most servers understand 1.4 well. In 2.0 PyKMIP leaves some requests unanswered. */
    static final ProtocolVersion PREFERRED = ProtocolVersion.V1_4;

    private static final DiscoverVersions QUESTION = new DiscoverVersions(ProtocolVersion.SUPPORTED);

    private static final int PERMISSION_DENIED = 0x0C;

    private final Attempt attempt;
    private final AtomicInteger generation = new AtomicInteger();
    private final Mono<Common> asked;
    private volatile @Nullable Common latest;

    /** The versions that were found, the newest first. */
    private record Common(List<ProtocolVersion> versions, int generation) {}

    /** Sends Discover Versions to the server in a given version. */
    interface Asking extends BiFunction<DiscoverVersions, ProtocolVersion, Mono<List<ProtocolVersion>>> {}

    Versions(Attempt attempt, Asking asking) {
        this.attempt = attempt;
        this.asked = Mono.defer(() -> {
                    int now = generation.get();
                    return discover(asking).map(listed -> new Common(known(attempt, listed), now));
                })
                .doOnNext(found -> latest = found)
                .cacheInvalidateIf(this::isForgotten);
    }

    private boolean isForgotten(Common found) {
        return found.generation() != generation.get();
    }

    /**
     * Returns the common versions, the newest first; never empty.
     *
     * @param timers end the wait, because the question may have been sent by a caller with a later deadline
     */
    Mono<List<ProtocolVersion>> common(Deadline deadline, Scheduler timers) {
        return Mono.defer(() -> {
            Common known = latest;
            return known != null && !isForgotten(known)
                    ? Mono.just(known.versions())
                    : asked.map(Common::versions)
                            .timeout(
                                    Mono.delay(Duration.ofNanos(deadline.nanosLeft()), timers), Mono.error(this::late));
        });
    }

    private NoAnswer late() {
        return new NoAnswer(
                new TimedOut(
                        attempt,
                        "the server did not report its versions before the deadline",
                        "check that the server is healthy"),
                NoAnswer.When.UNSENT);
    }

    /** Makes the next caller ask the server again. */
    void forget() {
        generation.incrementAndGet();
    }

    /**
     * Servers without KMIP 1.4 may refuse its header. Discover Versions exists since 1.1, so a server that does not know it has
     * 1.0.
     */
    private static Mono<List<ProtocolVersion>> discover(Asking asking) {
        return askedIn(ProtocolVersion.V1_4, asking)
                .onErrorResume(Versions::isNotUnderstood, minded -> askedIn(ProtocolVersion.V1_1, asking))
                .onErrorResume(Versions::isNotUnderstood, minded -> Mono.just(List.of(ProtocolVersion.V1_0)));
    }

    /** A server that denies the question has read its header, so it has that version. pg_tde never asks, and its role may lack the right. */
    private static Mono<List<ProtocolVersion>> askedIn(ProtocolVersion header, Asking asking) {
        return asking.apply(QUESTION, header)
                .onErrorReturn(
                        Versions::isDenied,
                        ProtocolVersion.SUPPORTED.stream()
                                .filter(header::isAtLeast)
                                .toList());
    }

    /** Returns whether the server knows this client, and does not allow it the operation. */
    static boolean isDenied(Throwable failure) {
        return failure instanceof KmipException.NotPermitted refused
                && refused.resultReason().orElse(0) == PERMISSION_DENIED;
    }

    private static boolean isNotUnderstood(Throwable failure) {
        return failure instanceof ServerRefused refused
                && (ResultReason.hasMeaning(refused, Meaning.NOT_UNDERSTOOD)
                        || ResultReason.hasMeaning(refused, Meaning.NOT_SUPPORTED));
    }

    private static List<ProtocolVersion> known(Attempt attempt, List<ProtocolVersion> listed) {
        List<ProtocolVersion> known =
                ProtocolVersion.SUPPORTED.stream().filter(listed::contains).toList();
        if (known.isEmpty()) {
            throw new ServerRefused(
                    attempt,
                    "no version of KMIP in common: it lists "
                            + (listed.isEmpty() ? "none of " + shown(ProtocolVersion.SUPPORTED) : shown(listed)),
                    "enable one of these versions on the server: " + shown(ProtocolVersion.SUPPORTED));
        }
        return known;
    }

    /** Returns the version for operations that exist in all versions: 1.4, or the next older one that the server has. */
    static ProtocolVersion usual(List<ProtocolVersion> common) {
        return common.stream()
                .filter(one -> PREFERRED.isAtLeast(one))
                .findFirst()
                .orElse(common.get(0));
    }

    /**
     * Returns the version for an operation: 1.4, or the next older one that has it. A newer one is taken only if the operation
     * needs it.
     */
    static ProtocolVersion choose(List<ProtocolVersion> common, RequestPayload<?> payload, Attempt attempt) {
        List<ProtocolVersion> fit =
                common.stream().filter(one -> one.isAtLeast(payload.since())).toList();
        if (fit.isEmpty()) {
            throw new ServerRefused(
                    attempt,
                    "it needs KMIP " + payload.since() + ", and the server has " + shown(common),
                    "use a newer server");
        }
        return usual(fit);
    }

    private static String shown(List<ProtocolVersion> versions) {
        return versions.stream().limit(16).map(ProtocolVersion::toString).collect(Collectors.joining(", "));
    }
}
