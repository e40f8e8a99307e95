package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.base.config.NearestWord;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Translates picocli's errors into Tidemark's own messages. They never repeat the value of an option, because it can be a
 * secret.
 */
final class PicocliErrors {
    private PicocliErrors() {}

    static TidemarkException translate(CommandLine.ParameterException error) {
        CommandSpec spec = error.getCommandLine().getCommandSpec();
        if (error instanceof CommandLine.UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String argument = unmatched.getUnmatched().get(0);
            return argument.startsWith("-") ? unknownOption(spec, argument) : unknownWord(spec, argument);
        }
        if (error instanceof CommandLine.MissingParameterException missing) {
            List<String> labels = new ArrayList<>();
            for (ArgSpec argument : missing.getMissing()) {
                labels.add(argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel());
            }
            return usage(spec, spec.qualifiedName() + " needs " + String.join(", ", labels));
        }
        String message = String.valueOf(error.getMessage());
        return usage(spec, message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1));
    }

    private static TidemarkException unknownOption(CommandSpec spec, String argument) {
        int equals = argument.indexOf('=');
        String name = equals < 0 ? argument : argument.substring(0, equals);
        Optional<String> nearest = NearestWord.of(name, spec.optionsMap().keySet());
        return usage(
                spec,
                spec.qualifiedName() + " has no option " + name
                        + nearest.map(n -> "; nearest: " + n).orElse(""));
    }

    private static TidemarkException unknownWord(CommandSpec spec, String word) {
        if (spec.subcommands().isEmpty()) {
            return usage(
                    spec,
                    spec.qualifiedName() + " takes "
                            + spec.positionalParameters().size() + " arguments, not more");
        }

        Optional<String> nearest = spec.parent() == null && word.matches("status|list|ls")
                ? Optional.of("info")
                : NearestWord.of(word, spec.subcommands().keySet());
        return usage(
                spec,
                spec.qualifiedName() + " has no command \"" + word + "\""
                        + nearest.map(n -> "; nearest: " + n).orElse(""));
    }

    private static UsageError usage(CommandSpec spec, String message) {
        return new UsageError(message, spec.qualifiedName() + " --help");
    }
}
