package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Returns the options with which a later command, started by PostgreSQL, reads the same configuration as this one. These are
 * the file that was read, and a {@code --set} for each value that came from an option or from the environment, which will be
 * another one then.
 */
final class CarriedConfiguration {

    private CarriedConfiguration() {}

    /** Returns the options without {@code --cluster}. */
    static List<String> words(@Nullable Path namedFile, EffectiveConfiguration effective) {
        List<String> words = new ArrayList<>();
        file(namedFile, effective).ifPresent(file -> {
            words.add("--config");
            words.add(file);
        });
        for (EffectiveConfiguration.Line line : effective.lines()) {
            if (line.origin().isOption() || line.origin().isEnvironment()) {
                words.add("--set");
                words.add(line.key() + "=" + line.value());
            }
        }
        return words;
    }

    private static Optional<String> file(@Nullable Path namedFile, EffectiveConfiguration effective) {
        if (namedFile != null) {
            return Optional.of(namedFile.toString());
        }
        return effective.lines().stream()
                .flatMap(line -> line.origin().inFile().stream())
                .findFirst();
    }
}
