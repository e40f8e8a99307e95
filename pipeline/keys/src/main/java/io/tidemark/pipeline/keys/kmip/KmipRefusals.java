package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.message.ResultReason;
import io.tidemark.kmip.message.ResultReason.Meaning;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Messages for failures of the KMIP client, for somebody who needs a certain key. */
final class KmipRefusals {
    private static final int SENSITIVE = 0x16;
    private static final int NOT_EXTRACTABLE = 0x17;
    private static final String LOSS =
            "everything that only this key decrypts is lost; another recipient, or the recovery key, still decrypts the keyset";

    private final KmipAccess server;

    KmipRefusals(KmipAccess server) {
        this.server = server;
    }

    /** Returns the failure in Tidemark's terms. {@link #named} adds the name of the provider. */
    Mono<TidemarkException> of(KmipException failure, KeyReference reference) {
        return switch (failure.kind()) {
            case KEY_NOT_FOUND ->
                ResultReason.hasMeaning(failure, Meaning.KEY_DESTROYED)
                        ? Mono.just(lost(reference, failure))
                        : absent(reference, said(failure), failure);
            case NOT_PERMITTED -> denied(failure, reference);
            case WRONG_LIFECYCLE_STATE ->
                failed(
                        Reason.STATE,
                        reference.described() + " does not allow this in its state: " + said(failure),
                        failure.hint(),
                        failure);
            case SERVER_REFUSED, PROTOCOL_VIOLATION ->
                failed(Reason.UNUSABLE, reference.described() + ": " + said(failure), failure.hint(), failure);
            case UNREACHABLE, TIMED_OUT -> away(failure, reference);
            case TLS_REFUSED -> {
                Reason reason = KmipFailure.reason(failure);
                yield reason == Reason.UNREACHABLE
                        ? away(failure, reference)
                        : failed(reason, said(failure), KmipFailure.hint(failure, server.settings()), failure);
            }
            case FILES_UNUSABLE -> Mono.just(new UsageError(named(said(failure)), failure.hint(), failure));
        };
    }

    private static Mono<TidemarkException> failed(Reason reason, String what, String hint, KmipException cause) {
        return Mono.just(new KeysFailed(reason, what, hint, cause));
    }

    private static Mono<TidemarkException> away(KmipException failure, KeyReference reference) {
        return failed(
                Reason.UNREACHABLE,
                said(failure),
                failure.hint() + "; nothing is known about " + reference.described() + ": it is not lost",
                failure);
    }

    /**
     * The failure for a key that the server does not show. Servers hide keys of other owners, so the message says as whom we
     * asked.
     */
    Mono<TidemarkException> absent(KeyReference reference, @Nullable String said, @Nullable KmipException cause) {
        return server.whoAsks()
                .map(who -> new KeysFailed(
                        Reason.ABSENT,
                        "there is no " + reference.described() + " that we may see" + (said == null ? "" : ": " + said),
                        "servers hide a key of another owner too: we asked as " + who
                                + ", the common name of our certificate " + certificate(),
                        cause));
    }

    private Mono<TidemarkException> denied(KmipException failure, KeyReference reference) {
        int reason = reason(failure);
        if (reason == SENSITIVE || reason == NOT_EXTRACTABLE) {
            return failed(
                    Reason.DENIED,
                    reference.described() + " may not leave its server: " + said(failure),
                    "a key that is sensitive or not extractable can be used with `how: encrypt`",
                    failure);
        }
        return server.whoAsks()
                .map(who -> new KeysFailed(
                        Reason.DENIED,
                        reference.described() + " is denied to this client: " + said(failure),
                        "the client is " + who + ", the common name of our certificate " + certificate() + "; "
                                + failure.hint(),
                        failure));
    }

    private String certificate() {
        return server.settings().certificate().toString();
    }

    static KeysFailed lost(KeyReference reference, @Nullable Throwable cause) {
        return new KeysFailed(
                Reason.LOST, reference.described() + " was destroyed: it cannot be recovered", LOSS, cause);
    }

    static KeysFailed late(Throwable timeout, KeyReference reference, long milliseconds) {
        return new KeysFailed(
                Reason.UNREACHABLE,
                "did not finish within " + milliseconds + " ms",
                "is the server overloaded? nothing is known about " + reference.described() + ": it is not lost",
                timeout);
    }

    /** Returns the same failure with the name of this provider. */
    KeysFailed named(KeysFailed failure) {
        return new KeysFailed(
                failure.reason(),
                named(String.valueOf(failure.getMessage())),
                failure.hint().orElse(null),
                failure.getCause());
    }

    private String named(String what) {
        return "key provider \"" + server.settings().name() + "\" (" + server.hosts() + "): " + what;
    }

    /** Returns KMIP's result reason, which administrators find in the server's log; -1 if the server gave none. */
    static int reason(KmipException failure) {
        return failure.resultReason().orElse(-1);
    }

    /** Returns the client's message, with the result reason if it is not in there. */
    static String said(KmipException failure) {
        String message = String.valueOf(failure.getMessage());
        int reason = reason(failure);
        String number = String.format(Locale.ROOT, "0x%02X", reason);
        return reason < 0 || message.contains(number) ? message : message + " (KMIP reason " + number + ")";
    }
}
