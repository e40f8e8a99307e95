package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.crypto.postgres.ForkNumber;

/**
 * Converts relation forks to the words in manifests, which are PostgreSQL's: {@code main}, {@code fsm}, {@code vm} and {@code
 * init}.
 */
final class Forks {
    private Forks() {}

    static ForkNumber parse(String word) {
        for (ForkNumber fork : ForkNumber.values()) {
            if (word(fork).equals(word)) {
                return fork;
            }
        }
        throw new IllegalArgumentException("not a relation fork: '" + word + "'");
    }

    static String word(ForkNumber fork) {
        return switch (fork) {
            case MAIN -> "main";
            case FSM -> "fsm";
            case VM -> "vm";
            case INIT -> "init";
        };
    }
}
