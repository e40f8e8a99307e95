package io.tidemark.kmip.client;

import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.ProtocolViolation;
import io.tidemark.kmip.KmipException.ServerRefused;
import io.tidemark.kmip.KmipException.TimedOut;
import io.tidemark.kmip.KmipException.Unreachable;
import io.tidemark.kmip.message.RequestMessage;
import io.tidemark.kmip.ttlv.MalformedMessage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The messages for requests that got no answer. */
final class RequestFailures {
    private RequestFailures() {}

    /** The deadline passed before the request was sent. */
    static TimedOut unsent(Attempt attempt) {
        return new TimedOut(
                attempt,
                "no connection was available before the deadline",
                "check whether the server is up, and how many requests are made at once");
    }

    static TimedOut late(Attempt attempt, long nanos) {
        return new TimedOut(
                attempt,
                "no answer within " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms",
                "check that the server is healthy; some servers do not answer after an internal error");
    }

    /** The connection was closed because another request on it got no answer in time. */
    static Unreachable behind(Attempt attempt, Attempt late) {
        return new Unreachable(
                attempt,
                "the connection was closed, because " + late.operation() + " got no answer on it",
                "check that the server is healthy",
                null);
    }

    static TimedOut tooSlow(Attempt attempt, long bytes) {
        return new TimedOut(
                attempt,
                "the answer has begun, but its " + bytes + " bytes arrive too slowly",
                "check whether the server, or the network, is overloaded");
    }

    static Unreachable closed(Attempt attempt, String why) {
        return new Unreachable(attempt, why, "ask again", null);
    }

    static Unreachable gone(Attempt attempt, @Nullable Throwable cause) {
        return new Unreachable(
                attempt,
                "the connection ended before the answer",
                "check whether the server was stopped, and whether its log says why it closed the connection",
                cause);
    }

    static ProtocolViolation violated(Attempt attempt, Throwable cause) {
        String what = cause instanceof MalformedMessage
                ? String.valueOf(cause.getMessage())
                : cause.getClass().getSimpleName();
        return new ProtocolViolation(
                attempt,
                "the answer violates the protocol: " + what,
                "check whether this is a KMIP server, and report it to its vendor; the connection was closed",
                cause);
    }

    static ServerRefused unwritable(Attempt attempt, RequestMessage request, RuntimeException cause) {
        return new ServerRefused(
                attempt,
                "the request cannot be sent in KMIP " + request.version() + ": " + cause.getMessage(),
                "use another KMIP version, or another operation");
    }
}
