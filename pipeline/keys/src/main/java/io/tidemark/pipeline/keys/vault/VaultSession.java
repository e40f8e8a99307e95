package io.tidemark.pipeline.keys.vault;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Sends requests with the current token. If the token is refused and its file has a new one, the request is sent again with
 * that.
 */
final class VaultSession {
    private static final int TEMPORARY_REDIRECT = 307;

    private final VaultPlace place;
    private final Function<VaultPlace, VaultTransport> transports;
    private final VaultRefusals refusals;
    private final Scheduler files;
    private final TimeLimit limit;

    VaultSession(
            VaultPlace place,
            Function<VaultPlace, VaultTransport> transports,
            VaultRefusals refusals,
            Scheduler files,
            TimeLimit limit) {
        this.place = place;
        this.transports = transports;
        this.refusals = refusals;
        this.files = files;
        this.limit = limit;
    }

    /** Interprets an answer. All arguments are lent. {@code told} is the server's error text without the token. */
    interface Judgement<T> {
        T of(VaultAnswer answer, KeyVersion read, @Nullable String told);
    }

    /** @param request makes the request from a token, which is given */
    <T> Mono<T> ask(Function<byte[], VaultRequest> request, Judgement<T> judgement) {
        return token().flatMap(token -> {
            byte[] refused = token.clone();
            return asked(token, request, judgement)
                    .onErrorResume(
                            VaultSession::isDenied,
                            denied -> token().filter(now -> isAnother(now, refused))
                                    .flatMap(now -> asked(now, request, judgement))
                                    .switchIfEmpty(Mono.error(denied)))
                    .doFinally(end -> Arrays.fill(refused, (byte) 0));
        });
    }

    private Mono<byte[]> token() {
        Mono<byte[]> read = Mono.fromCallable(() -> VaultToken.read(place.tokenFile(), place.dataDirectory()))
                .subscribeOn(files);
        return limit.on(read, late -> Arrays.fill(late, (byte) 0))
                .onErrorMap(
                        TimeoutException.class,
                        late -> new KeysFailed(
                                Reason.UNREACHABLE,
                                "token file " + place.tokenFile() + " was not read within "
                                        + place.deadline().toMillis() + " ms",
                                "check whether the file system that it is on answers",
                                late));
    }

    private static boolean isAnother(byte[] token, byte[] refused) {
        boolean another = !MessageDigest.isEqual(token, refused);
        if (!another) {
            Arrays.fill(token, (byte) 0);
        }
        return another;
    }

    private <T> Mono<T> asked(byte[] token, Function<byte[], VaultRequest> request, Judgement<T> judgement) {
        return Mono.using(
                () -> request.apply(token),
                made -> transports.apply(place).send(made).flatMap(answer -> followed(answer, made, judgement)),
                VaultRequest::close);
    }

    /** A standby that does not forward requests redirects to the active node. That node's own redirect is not followed. */
    private <T> Mono<T> followed(VaultAnswer answer, VaultRequest request, Judgement<T> judgement) {
        String location = answer.status() == TEMPORARY_REDIRECT ? answer.location() : null;
        VaultPlace node = location == null ? null : place.redirectedTo(location).orElse(null);
        if (node == null) {
            return Mono.just(judged(answer, request, judgement));
        }
        answer.close();
        return Mono.using(
                () -> request.at(node),
                again -> transports.apply(node).send(again).map(second -> judged(second, again, judgement)),
                VaultRequest::close);
    }

    private <T> T judged(VaultAnswer answer, VaultRequest request, Judgement<T> judgement) {
        try (answer;
                KeyVersion read = read(answer)) {
            refusals.requireProof(answer, read);
            String error = read.error();
            return judgement.of(answer, read, error == null || request.isIn(error) ? null : error);
        }
    }

    private KeyVersion read(VaultAnswer answer) {
        try {
            return KeyVersion.read(answer.body());
        } catch (IllegalArgumentException malformed) {
            throw refusals.noJson(answer, malformed);
        }
    }

    static boolean isDenied(Throwable failure) {
        return failure instanceof KeysFailed keys && keys.reason() == Reason.DENIED;
    }
}
