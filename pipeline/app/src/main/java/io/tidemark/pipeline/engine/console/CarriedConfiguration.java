package io.tidemark.pipeline.engine.console;

import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.EffectiveConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Returns the options with which a later command, started by PostgreSQL, reads the same configuration as this one. These are
 * the file that was read, and a {@code --set} for each value that came from an option or from the environment, which will be
 * another one then.
 */
public final class CarriedConfiguration {
    private static final Pattern FILE_AND_LINE = Pattern.compile("(/.*):[0-9]+", Pattern.DOTALL);

    private CarriedConfiguration() {}

    /** Returns the options without {@code --cluster}. */
    public static List<String> words(GlobalOptions options, EffectiveConfiguration effective, Path workingDirectory) {
        List<String> words = new ArrayList<>();
        file(options, effective, workingDirectory).ifPresent(file -> {
            words.add("--config");
            words.add(file);
        });
        for (EffectiveConfiguration.Line line : effective.lines()) {
            if (line.origin().equals("--set") || line.origin().startsWith("environment ")) {
                words.add("--set");
                words.add(line.key() + "=" + line.value());
            }
        }
        return words;
    }

    public static List<String> words(
            GlobalOptions options, EffectiveConfiguration effective, Path workingDirectory, ClusterSettings cluster) {
        List<String> words = words(options, effective, workingDirectory);
        words.add("--cluster");
        words.add(cluster.name());
        return words;
    }

    private static Optional<String> file(
            GlobalOptions options, EffectiveConfiguration effective, Path workingDirectory) {
        if (options.config() != null) {
            return Optional.of(workingDirectory.resolve(options.config()).toString());
        }
        return effective.lines().stream()
                .map(line -> FILE_AND_LINE.matcher(line.origin()))
                .filter(Matcher::matches)
                .map(matcher -> matcher.group(1))
                .findFirst();
    }
}
