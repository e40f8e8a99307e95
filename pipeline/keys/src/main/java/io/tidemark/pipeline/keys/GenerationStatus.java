package io.tidemark.pipeline.keys;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.Recipient;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of one generation in a repository.
 *
 * @param generation null if it is not valid
 * @param keys the number of keys in its keyset; 0 if it is not valid
 * @param problem why it is not valid; null if it is
 * @param recipients as its file names them, even if no key of this host decrypts it
 */
public record GenerationStatus(
        int number,
        @Nullable Generation generation,
        int keys,
        @Nullable GenerationProblem problem,
        List<Recipient> recipients) {

    static GenerationStatus valid(Generation generation, int keys) {
        return new GenerationStatus(generation.number(), generation, keys, null, generation.recipients());
    }

    static GenerationStatus invalid(int number, GenerationProblem problem, List<Recipient> recipients) {
        return new GenerationStatus(number, null, 0, problem, recipients);
    }
}
