package io.tidemark.kmip.client;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.KeyNotFound;
import io.tidemark.kmip.KmipException.NotPermitted;
import io.tidemark.kmip.KmipException.ServerRefused;
import io.tidemark.kmip.KmipException.WrongLifecycleState;
import io.tidemark.kmip.message.BatchResult.Refused;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.message.ResultStatus;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.kmip.tls.KmipTls;

/**
 * Turns a server's refusal into an exception with a message for its operator. Servers use different numbers for the same
 * reason, so the numbers are grouped by {@link io.tidemark.kmip.message.ResultReason#meaning()}; see {@code
 * docs/internals/kmip-servers.md}.
 */
final class Refusal {
    /** Authentication Not Successful. The server refuses the client, not the key. */
    private static final int NOT_AUTHENTICATED = 3;

    private static final int GENERAL_FAILURE = 0x100;

    private final Attempt attempt;
    private final Operation operation;
    private final KmipTls tls;

    Refusal(Attempt attempt, Operation operation, KmipTls tls) {
        this.attempt = attempt;
        this.operation = operation;
        this.tls = tls;
    }

    KmipException of(Refused refused) {
        int code = refused.reason().code();
        if (refused.status() != ResultStatus.OPERATION_FAILED) {
            return new ServerRefused(
                    attempt,
                    "the server answered " + refused.status() + " and no result" + words(refused),
                    "configure the server so that it answers at once; delayed answers are not supported",
                    code);
        }
        if (code == NOT_AUTHENTICATED) {
            return tls.notAuthenticated(attempt, refused.message());
        }
        return switch (refused.reason().meaning()) {
            case KEY_NOT_FOUND ->
                new KeyNotFound(
                        attempt,
                        "the server has no such key (" + refused.reason() + ")" + words(refused),
                        "check whether the key exists, and whether its owner is " + ours()
                                + ": servers hide keys of other owners",
                        code);
            case KEY_DESTROYED ->
                new KeyNotFound(
                        attempt,
                        "the key was destroyed (" + refused.reason() + ")" + words(refused),
                        "data that only this key decrypts is lost, unless the server's operator has a backup with the key in it",
                        code);
            case NOT_PERMITTED ->
                new NotPermitted(
                        attempt,
                        "the server does not permit it (" + refused.reason() + ")" + words(refused),
                        "let the key's owner permit " + operation + " to " + ours()
                                + ", and look at the key's state: servers refuse inactive keys in the same way",
                        code);
            case WRONG_LIFECYCLE_STATE ->
                new WrongLifecycleState(
                        attempt,
                        "the key's state does not allow it (" + refused.reason() + ")" + words(refused),
                        state(),
                        code);
            case NOT_SUPPORTED ->
                new ServerRefused(
                        attempt,
                        "the server does not support this (" + refused.reason() + ")" + words(refused),
                        "Query and Discover Versions show what the server supports",
                        code);
            case NOT_UNDERSTOOD ->
                new ServerRefused(
                        attempt,
                        "the server did not understand it (" + refused.reason() + ")" + words(refused),
                        "check which versions the server supports, and whether its log says more",
                        code);
            case OTHER ->
                new ServerRefused(
                        attempt,
                        "the server refused it (" + refused.reason() + ")" + words(refused),
                        code == GENERAL_FAILURE
                                ? "see the server's log"
                                : "check the request, and see whether the server's log says more",
                        code);
        };
    }

    private String state() {
        return switch (operation) {
            case GET, EXPORT ->
                "see the key's State; if Get refuses a revoked key, Export in KMIP 2.x may still return it, or "
                        + "ask the server's operator";
            case DESTROY -> "revoke the key first; servers do not destroy an active key";
            case ENCRYPT, DECRYPT -> "activate the key; servers use only active keys";
            default -> "see the key's State";
        };
    }

    private String ours() {
        return tls.clientCertificate()
                .map(CertificateFacts::commonName)
                .filter(name -> !name.isEmpty())
                .map(KmipException::quoted)
                .orElse("this client, which shows no name");
    }

    private static String words(Refused refused) {
        return refused.message().isEmpty() ? "" : ": " + KmipException.quoted(refused.message());
    }
}
