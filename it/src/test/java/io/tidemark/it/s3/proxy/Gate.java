package io.tidemark.it.s3.proxy;

import org.jspecify.annotations.Nullable;

/** Decides which requests may pass. Called by several threads. */
public interface Gate {
    /** The decision: the request to pass on, which can have a new signature, or a refusal. */
    record Verdict(HttpHead request, @Nullable Refusal refusal) {}

    /** An error answer in S3's XML format. */
    record Refusal(int status, String code) {}

    /** Decides about a request before any of it is passed on. */
    Verdict on(HttpHead request);

    /**
     * Returns the answer to send instead of the server's 404; null to pass the 404.
     *
     * @param request the client's original request
     */
    @Nullable
    Refusal onMissing(HttpHead request);

    /** Returns the XML of a listing that is sent in place of the server's; null to ask the server. */
    default @Nullable String listing(HttpHead request) {
        return null;
    }

    /** Lets every request pass. */
    Gate OPEN = new Gate() {
        @Override
        public Verdict on(HttpHead request) {
            return new Verdict(request, null);
        }

        @Override
        public @Nullable Refusal onMissing(HttpHead request) {
            return null;
        }
    };
}
