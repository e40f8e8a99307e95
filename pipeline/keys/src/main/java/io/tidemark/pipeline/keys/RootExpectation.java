package io.tidemark.pipeline.keys;

import java.util.regex.Pattern;

/**
 * The root that a keyset must have. Anybody who can write into the repository can make a keyset for the recovery key, because
 * only its public half is needed. The root shows whether the keyset belongs to the cluster.
 */
public sealed interface RootExpectation {

    /** The root in {@code cluster.<c>.root} or {@code --root HEX}. Every keyset is compared with it. */
    record Exactly(String hex) implements RootExpectation {
        private static final Pattern FORM = Pattern.compile("[0-9a-f]{32}");

        public Exactly {
            if (!FORM.matcher(hex).matches()) {
                throw new IllegalArgumentException("not a root of 32 lower-case hex digits: '" + hex + "'");
            }
        }
    }

    /** {@code --root unknown}: any keyset is accepted, with a warning. */
    record Anything() implements RootExpectation {}

    /**
     * No root is configured. A keyset that opens with a provider's key is accepted. One that opens only with the recovery key
     * is not.
     */
    record NotConfigured() implements RootExpectation {}

    static RootExpectation exactly(String hex) {
        return new Exactly(hex);
    }

    static RootExpectation anything() {
        return new Anything();
    }

    static RootExpectation notConfigured() {
        return new NotConfigured();
    }
}
