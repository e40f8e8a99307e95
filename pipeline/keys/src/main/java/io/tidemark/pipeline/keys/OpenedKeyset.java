package io.tidemark.pipeline.keys;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.seal.SealingKey;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The valid generation of a repository, with its opened keyset. Closing it overwrites the keyset and everything derived from
 * it.
 */
public final class OpenedKeyset implements AutoCloseable {
    private final ByteBuffer text;
    private final Generation generation;
    private final SealingKeyset keyset;
    private final KeysetDerivations derivations;
    private final Identity identity;
    private final List<GenerationProblem> problems;
    private final int remembered;

    OpenedKeyset(GenerationReader.Valid valid, List<GenerationProblem> problems, int remembered) {
        this.text = valid.text();
        this.generation = valid.generation();
        this.keyset = valid.keyset();
        this.derivations = valid.derivations();
        this.identity = valid.identity();
        this.problems = List.copyOf(problems);
        this.remembered = remembered;
    }

    /** Returns the generation as it was read, with its number and recipients. */
    public Generation generation() {
        return generation;
    }

    /** Returns the keyset, which this object closes. */
    public SealingKeyset keyset() {
        return keyset;
    }

    /** Returns the derived keys, which this object closes. */
    public KeysetDerivations derivations() {
        return derivations;
    }

    /** Returns the identity that has opened it. */
    public Identity identity() {
        return identity;
    }

    /** Returns the higher generations in the repository that are not valid. */
    public List<GenerationProblem> problems() {
        return problems;
    }

    /** Returns the highest generation that this host remembers; 0 for none. */
    public int remembered() {
        return remembered;
    }

    /**
     * Returns the key for new objects. Fails with {@link IntegrityFailed} if this host has already used a higher generation.
     */
    public SealingKey sealing() {
        if (remembered > generation.number()) {
            throw new IntegrityFailed(
                    "this node has used keyset generation " + remembered
                            + ", the repository's highest that can be decrypted is " + generation.number()
                            + ": nothing is written under an older one",
                    "a generation was deleted, or the repository was replaced by an old copy; `tidemark init` copies "
                            + "a missing generation from another repository");
        }
        return keyset.primary();
    }

    @Override
    public void close() {
        derivations.close();
        keyset.close();
    }

    @Override
    public String toString() {
        return "OpenedKeyset[generation " + generation.number() + "]";
    }

    /** Returns the generation as it is stored. */
    byte[] text() {
        return GenerationStore.array(text);
    }
}
