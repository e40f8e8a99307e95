package io.tidemark.sinks.testing.s3;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;

/**
 * A fault of a {@link ScriptedS3}: which requests it hits, and what happens to them.
 * <pre>{@code
 * S3Fault.on(PUT_OBJECT).nth(1).answers(503, "SlowDown")
 * S3Fault.on(COMPLETE_MULTIPART_UPLOAD).answersOkWith("InternalError")
 * S3Fault.on(UPLOAD_PART).nth(2).losesTheAnswer()
 * S3Fault.on(GET_OBJECT).keyHolds("wal/").closesInAnswerAfter(70_000)
 * S3Fault.any().from(3).stalls()
 * }</pre>
 */
public final class S3Fault {

    private final Requests requests;
    private final Effect effect;

    private S3Fault(Requests requests, Effect effect) {
        this.requests = requests;
        this.effect = effect;
    }

    /** Hits requests of these operations, which are counted together. */
    public static Requests on(S3Operation first, S3Operation... others) {
        return new Requests(EnumSet.of(first, others), 1, Long.MAX_VALUE, "");
    }

    /** Hits requests of every kind, which are counted together. */
    public static Requests any() {
        return new Requests(EnumSet.allOf(S3Operation.class), 1, Long.MAX_VALUE, "");
    }

    boolean concerns(S3Request request) {
        return requests.operations.contains(request.operation())
                && request.key().contains(requests.keyHolds);
    }

    /** @param call counted from 1 among the requests that this fault concerns */
    boolean hits(long call) {
        return call >= requests.first && call <= requests.last;
    }

    Effect effect() {
        return effect;
    }

    /** What the server does with a request that is hit. */
    interface Effect {
        void play(Exchange exchange) throws IOException, InterruptedException;
    }

    /**
     * The requests that a fault hits. Without further restrictions, it hits all of them.
     *
     * @param first the first request that is hit, counted from 1
     * @param last the last request that is hit
     * @param keyHolds what the key must contain; empty for any
     */
    public record Requests(Set<S3Operation> operations, long first, long last, String keyHolds) {

        public Requests {
            operations = Set.copyOf(operations);
        }

        /** Hits only the n-th request, counted from 1. */
        public Requests nth(long n) {
            return new Requests(operations, n, n, keyHolds);
        }

        /** Hits the n-th request and all later ones. */
        public Requests from(long n) {
            return new Requests(operations, n, Long.MAX_VALUE, keyHolds);
        }

        /** Hits the first n requests, like a server that recovers after them. */
        public Requests untilAfter(long n) {
            return new Requests(operations, 1, n, keyHolds);
        }

        /** Hits only keys that contain this text. */
        public Requests keyHolds(String part) {
            return new Requests(operations, first, last, part);
        }

        /** The server does nothing, and answers with this status and this code in S3's XML. */
        public S3Fault answers(int status, String code) {
            return answers(status, code, Map.of());
        }

        /** As above, with header fields such as {@code Retry-After}, {@code Date}, {@code x-amz-bucket-region}. */
        public S3Fault answers(int status, String code, Map<String, String> fields) {
            return with(exchange -> {
                exchange.readBody();
                exchange.send(S3Answer.error(status, code).withAll(fields));
            });
        }

        /** As {@link #answers}, but before the server has read any byte of the body. Then it closes the connection. */
        public S3Fault answersEarly(int status, String code) {
            return with(exchange -> {
                exchange.send(S3Answer.error(status, code).with("Connection", "close"));
                exchange.close();
            });
        }

        /**
         * The server does nothing, and answers with status 200 and an error in the body, as CompleteMultipartUpload and
         * CopyObject may.
         */
        public S3Fault answersOkWith(String code) {
            return answers(200, code);
        }

        /**
         * The server does nothing, and answers with this body: an error page of a proxy, half a document, or an answer of
         * another kind of server.
         */
        public S3Fault answersBody(int status, String body) {
            return with(exchange -> {
                exchange.readBody();
                exchange.send(S3Answer.text(status, body));
            });
        }

        /** The server reads this many bytes of the request's body and closes the connection. It does nothing else. */
        public S3Fault closesInRequestAfter(long bytes) {
            return with(exchange -> {
                exchange.skipBody(bytes);
                exchange.close();
            });
        }

        /** The server reads the whole request and closes the connection. It does nothing else. */
        public S3Fault closes() {
            return with(exchange -> {
                exchange.readBody();
                exchange.close();
            });
        }

        /** The server executes the request, and closes the connection without an answer. */
        public S3Fault losesTheAnswer() {
            return with(exchange -> {
                exchange.perform();
                exchange.close();
            });
        }

        /** The server executes the request, sends this many bytes of the answer's body, and closes the connection. */
        public S3Fault closesInAnswerAfter(int bytes) {
            return with(exchange -> {
                exchange.sendPart(exchange.perform(), bytes);
                exchange.close();
            });
        }

        /** The server executes the request and sends this many bytes of the answer's body. The connection stays open. */
        public S3Fault stallsInAnswerAfter(int bytes) {
            return with(exchange -> {
                exchange.sendPart(exchange.perform(), bytes);
                exchange.stall();
            });
        }

        /** The server does nothing and never answers. The connection stays open. */
        public S3Fault stalls() {
            return with(exchange -> {
                exchange.readBody();
                exchange.stall();
            });
        }

        /**
         * The server executes the request. The answer announces this many more bytes than it sends before the connection is
         * closed.
         */
        public S3Fault liesAboutLength(long more) {
            return with(exchange -> {
                exchange.sendAs(exchange.perform(), more);
                exchange.close();
            });
        }

        /** The server executes the request, and flips the lowest bit of this byte of the answer's body. */
        public S3Fault flips(int offset) {
            return with(exchange -> {
                S3Answer answer = exchange.perform();
                byte[] content = answer.body().clone();
                content[offset] ^= 1;
                exchange.send(answer.body(content));
            });
        }

        /** The server waits for the latch before it executes the request. With this, tests see which requests run at once. */
        public S3Fault waitsFor(CountDownLatch latch) {
            return with(exchange -> {
                exchange.readBody();
                latch.await();
                exchange.send(exchange.perform());
            });
        }

        /** The server executes the request, and adds these header fields to the answer. */
        public S3Fault adds(Map<String, String> fields) {
            return with(exchange -> exchange.send(exchange.perform().withAll(fields)));
        }

        /** The server ignores the request's condition, like stores that know {@code If-None-Match} only for some operations. */
        public S3Fault ignoresTheCondition() {
            return with(exchange -> exchange.send(exchange.performWithout("if-none-match")));
        }

        /** The server sends the whole object, like a store behind a proxy that removes the header. */
        public S3Fault ignoresTheRange() {
            return with(exchange -> exchange.send(exchange.performWithout("range")));
        }

        /** The server executes the request, and answers with this status and no body. */
        public S3Fault succeedsWith(int status) {
            return with(exchange -> exchange.send(exchange.perform().as(status).body(new byte[0])));
        }

        /** The server lists uploads as MinIO does: it takes the prefix for a whole key, and finds no uploads without one. */
        public S3Fault takesThePrefixForAKey() {
            return with(exchange -> {
                String key = exchange.query("prefix");
                S3Answer answer = exchange.perform();
                String found = new String(answer.body(), StandardCharsets.UTF_8);
                exchange.send(
                        found.contains("<Key>" + Xml.text(key) + "</Key>")
                                ? answer
                                : answer.body(found.replaceAll("(?s)<Upload>.*</Upload>", "")
                                        .getBytes(StandardCharsets.UTF_8)));
            });
        }

        /**
         * The server refuses requests that are signed for another region.
         *
         * @param more further elements of the error's XML
         */
        public S3Fault demandsRegion(String region, int status, String code, String more) {
            return with(exchange -> {
                exchange.readBody();
                exchange.send(
                        exchange.header("authorization").contains("/" + region + "/s3/")
                                ? exchange.perform()
                                : S3Answer.xml(status, "<Error><Code>" + code + "</Code>" + more + "</Error>"));
            });
        }

        /** The server executes the request, but answers "access denied" if there is no such key. */
        public S3Fault hidesAbsence() {
            return with(exchange -> {
                S3Answer answer = exchange.perform();
                exchange.send(answer.status() == 404 ? S3Answer.error(403, "AccessDenied") : answer);
            });
        }

        private S3Fault with(Effect effect) {
            return new S3Fault(this, effect);
        }
    }
}
