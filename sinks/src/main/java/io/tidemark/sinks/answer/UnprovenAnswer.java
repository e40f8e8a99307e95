package io.tidemark.sinks.answer;

import io.tidemark.sinks.StoreUnavailable;

/** An answer lacks what would prove its result. The request may or may not have been carried out. Callers of a store see {@link #failureOf}. */
public final class UnprovenAnswer extends RuntimeException {
    /** What a user can do about an answer that proves nothing. */
    public static final String HINT =
            "the store has failed while it answered, or something else has answered in its place."
                    + " If this goes on, check the repository's endpoint and the log of any proxy in front of it";

    private static final long serialVersionUID = 1L;

    /** @param fault continues the sentence "the answer ...", such as {@code has no ETag} */
    public UnprovenAnswer(int status, String fault) {
        super("the answer with status " + status + " " + fault + ", so the result is unknown");
    }

    /** @param request names the request and its object */
    public StoreUnavailable failureOf(String request) {
        return new StoreUnavailable(request + ": " + getMessage() + "\nHINT: " + HINT, this);
    }

    /** Returns whether a failure was made by {@link #failureOf}. */
    public static boolean hasCaused(Throwable failure) {
        return failure.getCause() instanceof UnprovenAnswer;
    }
}
