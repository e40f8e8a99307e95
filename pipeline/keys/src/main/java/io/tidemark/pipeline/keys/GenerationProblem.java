package io.tidemark.pipeline.keys;

/**
 * Why a generation in a repository is not used. {@code keys status}, {@code info} and {@code check} show it. Archiving
 * continues as long as another generation opens.
 *
 * @param what a text for people, with what came back
 */
public record GenerationProblem(int number, Kind kind, String what) {
    /** The kinds of problems. */
    public enum Kind {
        /** The content is not a generation, has another number than its name, or was changed. */
        DAMAGED,
        /** The generation belongs to another cluster. */
        OTHER_CLUSTER,
        /** None of the configured keys is for one of its recipients. */
        NOT_A_RECIPIENT,
        /** The generation was made for another key than the configured one. */
        OTHER_KEY,
        /** The keyset opens, but does not have the cluster's root. */
        OTHER_ROOT,
        /**
         * The keyset opens with the recovery key, for which anybody can make a keyset, and no root is configured to check it.
         */
        ROOT_NOT_KNOWN,
        /** The store lists the object but does not return it. */
        NOT_READABLE,
        /** The number is too far above the others, so the generation is not read. */
        TOO_FAR
    }

    /** Returns whether the generation may be sound, and only needs a key that this host lacks. */
    public boolean isForOtherKeys() {
        return kind == Kind.NOT_A_RECIPIENT || kind == Kind.OTHER_KEY;
    }

    @Override
    public String toString() {
        return "generation " + number + ": " + what;
    }
}
