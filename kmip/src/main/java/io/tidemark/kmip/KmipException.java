package io.tidemark.kmip;

import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A failure at a key server. The subclasses tell what can be done about it. The message says what was tried, at which host, and
 * what came back (in lower case, without a full stop). The hint says what the operator can do.
 *
 * <p>No exception contains key bytes or a password. Text from the server is included only through {@link #quoted}.
 */
public abstract sealed class KmipException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MOST_SERVER_WORDS = 256;
    private static final int NO_REASON = -1;
    private static final String DOUBT = "; it is not known whether the server carried it out";

    private final transient Attempt attempt;
    private final String found;
    private final String hint;
    private final int resultReason;

    private KmipException(Attempt attempt, String found, String hint, int resultReason, @Nullable Throwable cause) {
        super(attempt + ": " + found + (attempt.outcome() == Outcome.UNKNOWN ? DOUBT : ""), cause);
        this.attempt = attempt;
        this.found = found;
        this.hint = hint;
        this.resultReason = resultReason;
    }

    /** Returns the kind of failure, for a {@code switch} that the compiler checks. */
    public abstract Kind kind();

    /** Returns the server, for example {@code kms.example:5696}; for {@link FilesUnusable} the file. */
    public final String host() {
        return attempt.host();
    }

    /** Returns what was tried: a KMIP operation such as {@code Get}, or a verb such as {@code connect}. */
    public final String operation() {
        return attempt.operation();
    }

    /** Returns what came back, without the operation and the host. */
    public final String found() {
        return found;
    }

    /** Returns what the operator can do, in one sentence without a full stop. */
    public final String hint() {
        return hint;
    }

    /** Returns KMIP's Result Reason if the server refused, for example 0x37 for Object Not Found. */
    public final OptionalInt resultReason() {
        return resultReason == NO_REASON ? OptionalInt.empty() : OptionalInt.of(resultReason);
    }

    /** Returns whether the same call may succeed later or at another host, although nobody changes anything. */
    public boolean isTransient() {
        return kind() == Kind.UNREACHABLE || kind() == Kind.TIMED_OUT;
    }

    /**
     * Returns whether the server may have carried out the operation, although it did not say so. Look at the server before you
     * try again: a second Create makes a second key. Never true for operations that only read.
     */
    public final boolean isInDoubt() {
        return attempt.outcome() == Outcome.UNKNOWN;
    }

    /** Returns a name that never changes, for scripts and metrics, for example {@code kmip-key-not-found}. */
    public final String code() {
        return kind().code;
    }

    /**
     * Returns text from a server in a form that is safe to print: at most 256 characters, because servers repeat whole
     * requests, and question marks instead of control characters, which could change a terminal.
     */
    public static String quoted(String serverWords) {
        StringBuilder shown = new StringBuilder("\"");
        serverWords.codePoints().limit(MOST_SERVER_WORDS).forEach(point -> shown.appendCodePoint(plain(point)));
        return shown.append(serverWords.codePointCount(0, serverWords.length()) > MOST_SERVER_WORDS ? "…\"" : "\"")
                .toString();
    }

    private static int plain(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.UNASSIGNED,
                    Character.PRIVATE_USE -> '?';
            default -> point;
        };
    }

    /**
     * What was tried, and where.
     *
     * @param operation a KMIP operation such as {@code Get}, or a verb such as {@code connect}
     * @param host with its port, for example {@code kms.example:5696}
     * @param outcome whether the server may have changed something
     */
    public record Attempt(String operation, String host, Outcome outcome) {
        /** An attempt that has changed nothing yet. */
        public Attempt(String operation, String host) {
            this(operation, host, Outcome.NOT_DONE);
        }

        public Attempt with(Outcome other) {
            return new Attempt(operation, host, other);
        }

        @Override
        public String toString() {
            return operation + " at " + host;
        }
    }

    /** What is known about the effect of an attempt at the server. */
    public enum Outcome {
        /** The attempt has changed nothing. */
        NOT_DONE,
        /** A request that changes something was sent, and no answer came. */
        UNKNOWN
    }

    /** The kinds of failure, one for each subclass. */
    public enum Kind {
        KEY_NOT_FOUND("kmip-key-not-found"),
        NOT_PERMITTED("kmip-not-permitted"),
        WRONG_LIFECYCLE_STATE("kmip-wrong-lifecycle-state"),
        SERVER_REFUSED("kmip-server-refused"),
        UNREACHABLE("kmip-unreachable"),
        TLS_REFUSED("kmip-tls-refused"),
        PROTOCOL_VIOLATION("kmip-protocol-violation"),
        TIMED_OUT("kmip-timed-out"),
        FILES_UNUSABLE("kmip-files-unusable");

        private final String code;

        Kind(String code) {
            this.code = code;
        }
    }

    /**
     * The server has no such key, or hides it: many servers treat the key of another owner as missing. Result reasons 0x01 and
     * 0x37, and 0x36 for a destroyed key.
     */
    public static final class KeyNotFound extends KmipException {
        private static final long serialVersionUID = 1L;

        public KeyNotFound(Attempt attempt, String found, String hint, int resultReason) {
            super(attempt, found, hint, resultReason, null);
        }

        @Override
        public Kind kind() {
            return Kind.KEY_NOT_FOUND;
        }
    }

    /** The server knows the client and does not allow the operation. */
    public static final class NotPermitted extends KmipException {
        private static final long serialVersionUID = 1L;

        public NotPermitted(Attempt attempt, String found, String hint, int resultReason) {
            super(attempt, found, hint, resultReason, null);
        }

        @Override
        public Kind kind() {
            return Kind.NOT_PERMITTED;
        }
    }

    /** The key's state does not allow the operation, for example because the key was deactivated. */
    public static final class WrongLifecycleState extends KmipException {
        private static final long serialVersionUID = 1L;

        public WrongLifecycleState(Attempt attempt, String found, String hint, int resultReason) {
            super(attempt, found, hint, resultReason, null);
        }

        @Override
        public Kind kind() {
            return Kind.WRONG_LIFECYCLE_STATE;
        }
    }

    /** The server refused for a reason that has no class of its own, for example an unknown operation or an internal error. */
    public static final class ServerRefused extends KmipException {
        private static final long serialVersionUID = 1L;

        /** For a request that was not sent, because the server lacks what it needs. */
        public ServerRefused(Attempt attempt, String found, String hint) {
            super(attempt, found, hint, NO_REASON, null);
        }

        public ServerRefused(Attempt attempt, String found, String hint, int resultReason) {
            super(attempt, found, hint, resultReason, null);
        }

        @Override
        public Kind kind() {
            return Kind.SERVER_REFUSED;
        }
    }

    /** There was no connection, or it ended before the answer. This says nothing about the key. */
    public static final class Unreachable extends KmipException {
        private static final long serialVersionUID = 1L;

        public Unreachable(Attempt attempt, String found, String hint, @Nullable Throwable cause) {
            super(attempt, found, hint, NO_REASON, cause);
        }

        @Override
        public Kind kind() {
            return Kind.UNREACHABLE;
        }
    }

    /** One side did not accept the other's certificate, or they have no TLS version or cipher suite in common. */
    public static final class TlsRefused extends KmipException {
        private static final long serialVersionUID = 1L;

        private final Check check;

        public TlsRefused(Attempt attempt, Check check, String found, String hint, @Nullable Throwable cause) {
            // If a certificate was refused, the server has carried out nothing that was sent on the connection.
            super(
                    check == Check.CLIENT_SUSPECTED ? attempt : attempt.with(Outcome.NOT_DONE),
                    found,
                    hint,
                    NO_REASON,
                    cause);
            this.check = check;
        }

        /** Returns the check that failed. */
        public Check check() {
            return check;
        }

        @Override
        public Kind kind() {
            return Kind.TLS_REFUSED;
        }

        /** True for {@link Check#CLIENT_SUSPECTED}, because the server may just have been stopping. */
        @Override
        public boolean isTransient() {
            return check == Check.CLIENT_SUSPECTED;
        }

        /** The checks of a handshake: first ours of the server, then the server's of us. */
        public enum Check {
            /** The server's certificate is for other names than the host's. */
            SERVER_NAME(Whose.SERVERS),
            /** The server's certificate has no subject alternative name at all. */
            SERVER_WITHOUT_NAMES(Whose.SERVERS),
            SERVER_EXPIRED(Whose.SERVERS),
            SERVER_NOT_YET_VALID(Whose.SERVERS),
            /** The server's certificate was not issued by an authority that we trust. */
            SERVER_ISSUER(Whose.SERVERS),
            /** The server's certificate is not meant for servers. */
            SERVER_USAGE(Whose.SERVERS),
            /** Any other fault of the server's certificate. */
            SERVER_CERTIFICATE(Whose.SERVERS),
            CLIENT_MISSING(Whose.OURS),
            CLIENT_EXPIRED(Whose.OURS),
            /** The server does not know the authority that issued our certificate. */
            CLIENT_ISSUER(Whose.OURS),
            /** Our certificate is not meant for clients. */
            CLIENT_USAGE(Whose.OURS),
            /** The server refused our certificate for another reason. */
            CLIENT_CERTIFICATE(Whose.OURS),
            /**
             * The server closed the connection before its first answer. Servers do this when they refuse a certificate, and
             * when they stop.
             */
            CLIENT_SUSPECTED(Whose.OURS),
            /**
             * There is no common TLS version or cipher suite. Some servers report the same when they refuse our certificate.
             */
            NOTHING_IN_COMMON(Whose.NOBODYS),
            /** Any other failure. Perhaps the server does not speak TLS on this port. */
            HANDSHAKE(Whose.NOBODYS);

            private final Whose whose;

            Check(Whose whose) {
                this.whose = whose;
            }

            /** Returns whose certificate the check is about. */
            public Whose whose() {
                return whose;
            }
        }

        /** Whose certificate a check is about. */
        public enum Whose {
            SERVERS,
            OURS,
            /** The check is not about a certificate, or the server did not say. */
            NOBODYS
        }
    }

    /** The answer breaks the rules of KMIP or one of our limits. The connection was closed, and the answer was not used. */
    public static final class ProtocolViolation extends KmipException {
        private static final long serialVersionUID = 1L;

        public ProtocolViolation(Attempt attempt, String found, String hint, @Nullable Throwable cause) {
            super(attempt, found, hint, NO_REASON, cause);
        }

        @Override
        public Kind kind() {
            return Kind.PROTOCOL_VIOLATION;
        }
    }

    /** There was no complete answer in time. */
    public static final class TimedOut extends KmipException {
        private static final long serialVersionUID = 1L;

        public TimedOut(Attempt attempt, String found, String hint) {
            super(attempt, found, hint, NO_REASON, null);
        }

        @Override
        public Kind kind() {
            return Kind.TIMED_OUT;
        }
    }

    /** A file of certificates or keys cannot be used. No server was asked. */
    public static final class FilesUnusable extends KmipException {
        private static final long serialVersionUID = 1L;

        public FilesUnusable(Attempt attempt, String found, String hint, @Nullable Throwable cause) {
            super(attempt, found, hint, NO_REASON, cause);
        }

        @Override
        public Kind kind() {
            return Kind.FILES_UNUSABLE;
        }
    }
}
