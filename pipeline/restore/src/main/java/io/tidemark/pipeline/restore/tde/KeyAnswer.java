package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import java.nio.file.NoSuchFileException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a key provider has answered when it was asked for a principal key. Not secret.
 *
 * @param bits the length of the key; 0 if it is not known
 * @param failure null if the key was given
 */
record KeyAnswer(State state, int bits, @Nullable KeysFailed failure) {
    private static final Set<Reason> PROOFS =
            Set.of(Reason.ABSENT, Reason.WRONG, Reason.LOST, Reason.STATE, Reason.AMBIGUOUS);

    /** From the best to the worst. */
    enum State {
        GIVEN,
        /** The provider gives a key for the name, and does not tell whether the key has this name. */
        UNNAMED,
        /** A provider in {@code tde.providers} gives the key, but pg_tde's own record does not lead to it on this host. */
        ONLY_FOR_TIDEMARK,
        /** The provider cannot be asked from this host. It may have the key. */
        UNREACHABLE,
        /** The provider has answered, and pg_tde would not get the right key from it. */
        MISSING
    }

    static KeyAnswer given(FetchedKey key) {
        return new KeyAnswer(State.GIVEN, key.bytes().length() * Byte.SIZE, null);
    }

    /** A key ring that does not exist has no key. A certificate or a token that does not exist says nothing about the keys. */
    static KeyAnswer refused(Provider provider, KeysFailed why) {
        if (why.reason() == Reason.UNNAMED) {
            return new KeyAnswer(State.UNNAMED, 0, why);
        }
        boolean proved = PROOFS.contains(why.reason())
                && (provider.options() instanceof ProviderFile.FileOptions || !isAboutAbsentFile(why));
        return new KeyAnswer(proved ? State.MISSING : State.UNREACHABLE, 0, why);
    }

    static boolean isAboutAbsentFile(@Nullable Throwable why) {
        return why != null && (why instanceof NoSuchFileException || isAboutAbsentFile(why.getCause()));
    }

    KeyAnswer as(State other) {
        return new KeyAnswer(other, bits, failure);
    }

    boolean isGiven() {
        return state == State.GIVEN || state == State.UNNAMED;
    }

    String why() {
        return failure == null ? "" : String.valueOf(failure.getMessage());
    }
}
