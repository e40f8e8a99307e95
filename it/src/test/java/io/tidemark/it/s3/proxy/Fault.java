package io.tidemark.it.s3.proxy;

import java.io.IOException;
import java.time.Duration;

/** A fault that one request meets. A number between 0 and 1 says at which point it happens, or how long it takes. */
public enum Fault {
    /** The connection breaks while the request is sent. Its head may arrive, but not its whole body. */
    CUT_REQUEST {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.passRequestPart(where);
            exchange.cut();
        }
    },
    /** The server executes the request, and the connection breaks within the answer's body. */
    CUT_ANSWER {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.passRequest();
            exchange.passAnswerPart(where);
            exchange.cut();
        }
    },
    /** The server executes the request, but the client gets no answer. */
    LOST_ANSWER {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.passRequest();
            exchange.dropAnswer();
            exchange.cut();
        }
    },
    /** The request does not reach the server, and the connection stays open for a while without an answer. */
    STALL {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.readRequest();
            exchange.hold(Duration.ofMillis((long) (200 + 2_000 * where)));
            exchange.cut();
        }
    },
    /**
     * The server executes the request. Its answer stops in the middle of the body, and the connection stays open for a while.
     */
    STALL_IN_ANSWER {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.passRequest();
            exchange.passAnswerPart(where);
            exchange.hold(Duration.ofMillis((long) (200 + 2_000 * where)));
            exchange.cut();
        }
    },
    /** The server executes the request, and the answer comes byte by byte. */
    SLOW_LORIS {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.passRequest();
            exchange.dripAnswer(Duration.ofMillis((long) (300 * where)));
        }
    },
    /** The request is delayed. */
    DELAY {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.hold(Duration.ofMillis((long) (400 * where)));
            exchange.pass();
        }
    },
    INTERNAL_ERROR {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.readRequest();
            exchange.answer(500, "InternalError");
        }
    },
    SLOW_DOWN {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.readRequest();
            exchange.answer(503, "SlowDown");
        }
    },
    /** The store's disk is full. */
    FULL {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.readRequest();
            exchange.answer(507, "InsufficientStorage");
        }
    },
    /**
     * The request is not executed, but the answer has status 200 with an error in its body. S3 may answer
     * CompleteMultipartUpload like this. Other requests get status 500.
     */
    ERROR_IN_200 {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.readRequest();
            exchange.answer(exchange.completesUpload() ? 200 : 500, "InternalError");
        }
    },
    /**
     * The request is not executed, and the answer has status 200 and nothing else. S3 answers CompleteMultipartUpload like this if it fails
     * after it has begun its answer.
     */
    EMPTY_200 {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.readRequest();
            exchange.answerNothing();
        }
    },
    /** This connection breaks, and the next ones break as soon as they are opened. */
    REFUSE {
        @Override
        void play(Exchange exchange, double where) throws IOException {
            exchange.refuseNext((int) (1 + 4 * where));
            exchange.cut();
        }
    };

    /** @param where from 0 to below 1 */
    abstract void play(Exchange exchange, double where) throws IOException;
}
