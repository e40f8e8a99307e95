package io.tidemark.pipeline.base.failure;

import org.jspecify.annotations.Nullable;

/**
 * A key cannot be used. {@link Reason} says why: "there is no such key" and "the server did not answer" must never be confused,
 * because a caller that takes an outage for an absent key would make a second key.
 */
public final class KeysFailed extends TidemarkException {
    private final Reason reason;

    /** Why the key cannot be used. */
    public enum Reason {
        /** The key provider answered that it has no such key, or none that we may see. */
        ABSENT,
        /** The key provider refused us: because of the token, the certificate, a policy or the mode of a file. */
        DENIED,
        /** The key provider did not answer, or not in time. The key may exist. */
        UNREACHABLE,
        /** The server that answered could not prove that it is the configured one. The key may exist. */
        UNTRUSTED,
        /** Several keys match, and nothing says which of them is meant. */
        AMBIGUOUS,
        /** The provider returned a key for the name, but nothing proves that the key has this name. */
        UNNAMED,
        /** There is an object of this name, but it is another key than the expected one, or no key at all. */
        WRONG,
        /** The key exists, but the server does not give it out in its current state. */
        STATE,
        /** The key was destroyed and cannot be recovered. */
        LOST,
        /** Any other cause, for example a file or an answer that does not contain a key. */
        UNUSABLE
    }

    public KeysFailed(String message) {
        this(Reason.UNUSABLE, message, null, null);
    }

    public KeysFailed(String message, @Nullable Throwable cause) {
        this(Reason.UNUSABLE, message, null, cause);
    }

    public KeysFailed(String message, String hint) {
        this(Reason.UNUSABLE, message, hint, null);
    }

    public KeysFailed(String message, String hint, @Nullable Throwable cause) {
        this(Reason.UNUSABLE, message, hint, cause);
    }

    public KeysFailed(Reason reason, String message, @Nullable String hint, @Nullable Throwable cause) {
        super(message, hint, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    @Override
    public FailureKind kind() {
        return FailureKind.KEYS;
    }

    @Override
    public boolean isTransient() {
        return reason == Reason.UNREACHABLE;
    }
}
