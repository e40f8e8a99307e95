package io.tidemark.kmip.message;

import io.tidemark.kmip.ttlv.Structure;

/** The result for one operation of a batch. */
public sealed interface BatchResult {
    /** @param payload lent by the message; empty for a Ping without one */
    record Success(Structure payload) implements BatchResult {}

    /**
     * @param status failed, pending or undone
     * @param message text from the server. It may have any length and any characters, and may repeat the request
     */
    record Refused(ResultStatus status, ResultReason reason, String message) implements BatchResult {
        /** Leaves out the server's text. */
        @Override
        public String toString() {
            return "Refused[" + status + ", " + reason + "]";
        }
    }

    /** The server sent no result for this operation. It may or may not have carried it out. */
    record Unanswered() implements BatchResult {}
}
