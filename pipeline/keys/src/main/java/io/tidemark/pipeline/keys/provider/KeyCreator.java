package io.tidemark.pipeline.keys.provider;

/** A provider that can create keys for Tidemark. It fails as a {@link KeyProvider} does, and waits as {@code control.Await} says. */
public interface KeyCreator {
    /**
     * Creates a usable key of 32 random bytes with this name, unless there is one. An existing key is not changed, except that
     * an inactive one is activated, because an interrupted run may have left it so. If two processes create the same key at the
     * same time, both get the same key or an error, but never two keys.
     *
     * @return whether the key was created or existed before
     */
    Outcome create(String name);

    /** The result of a creation. */
    enum Outcome {
        MADE,
        PRESENT
    }
}
