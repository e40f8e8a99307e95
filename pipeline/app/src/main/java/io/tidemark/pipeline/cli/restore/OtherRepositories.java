package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.config.reading.ConfigurationReader;
import io.tidemark.pipeline.engine.Occasion;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.engine.operation.report.NewestSettings;
import io.tidemark.pipeline.engine.text.Printable;
import io.tidemark.pipeline.extras.adoption.SavedRepository;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.hint.OwnCommand;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Keeps a recovery by an old sheet from ending with old data. The newest backup names the repositories that the lost host wrote to. Any node can
 * have forged those addresses, so none is contacted before the user has confirmed it, and each must have the root of the known repository.
 */
final class OtherRepositories {
    @Option(
            names = "--trust-saved",
            paramLabel = "yes|no",
            description =
                    "In a disaster recovery: whether to ask the other repositories that the newest backup names. --yes does not answer this.")
    @Nullable
    String trust;

    @Option(
            names = "--despite-notice",
            description = "Restore from a repository that the cluster has left, although it lacks later data.")
    boolean despiteNotice;

    private final Set<String> seen = new HashSet<>();
    private final List<String> answered = new ArrayList<>();
    private final List<String> notAsked = new ArrayList<>();
    private @Nullable NewestSettings newest;
    private @Nullable String root;

    /** The purpose of a restore. */
    enum Use {
        /** Commits that it leaves out are lost for good. */
        PRODUCTION,
        DRILL
    }

    /** Shows a notice, and fails unless the user wants the old data. */
    void confirm(CommandContext context, String notice, OwnCommand typed) {
        if (despiteNotice) {
            warn(context, notice);
        } else if (!isConfirmed(context, notice + ". Restore the old data all the same?")) {
            throw new RefusedForSafety(
                    notice,
                    "make sure that this is true, and restore from the new place. For the old data: "
                            + typed.offer(List.of(new OwnCommand.Option("--despite-notice", null))));
        }
    }

    /**
     * Returns the context with each other repository that the user has confirmed and that answers.
     *
     * @param named by {@code --repository}, with which the user does without all others
     * @param expected by {@code --root}; null for the configured one
     */
    CommandContext addTo(
            CommandContext given, List<String> named, @Nullable RootExpectation expected, Use use, OwnCommand typed) {
        if (trust != null && !trust.matches("yes|no")) {
            throw new UsageError("--trust-saved '" + trust + "', expected yes or no");
        }
        for (RepositorySettings one : given.configuration().repositories(List.of())) {
            if (named.isEmpty() || named.contains(one.name())) {
                ask(given, one.name(), expected)
                        .filter(why -> one.required())
                        .ifPresent(why -> notAsked.add("\"" + one.name() + "\" (" + why + ")"));
            }
        }
        CommandContext context = given;
        for (Optional<SavedRepository> next = next(context); next.isPresent(); next = next(context)) {
            context = offer(context, next.get(), named, use);
        }
        if (use == Use.PRODUCTION && named.isEmpty() && !notAsked.isEmpty() && !answered.isEmpty()) {
            throw new RefusedForSafety(
                    "a required repository may have newer commits, and was not asked: " + String.join(", ", notAsked),
                    "if it is lost for good, add"
                            + answered.stream()
                                    .map(name -> " --repository " + name)
                                    .collect(Collectors.joining()) + ". "
                            + ("yes".equals(trust) || seen.isEmpty()
                                    ? "Otherwise bring it back, or give its address and credentials with --set"
                                    : "If that address is yours: "
                                            + typed.offer(List.of(new OwnCommand.Option("--trust-saved", "yes")))));
        }
        return context;
    }

    private Optional<SavedRepository> next(CommandContext context) {
        return Optional.ofNullable(newest).stream()
                .flatMap(known ->
                        SavedRepository.missingIn(
                                context.effective(),
                                known.settings(),
                                context.cluster().name())
                                .stream())
                .filter(saved -> !seen.contains(saved.name()))
                .findFirst();
    }

    private CommandContext offer(CommandContext context, SavedRepository saved, List<String> named, Use use) {
        seen.add(saved.name());
        warn(context, "the newest backup names another repository, which may have newer data: " + saved.described());
        String why = "its saved address is not confirmed";
        if ((named.isEmpty() || named.contains(saved.name()))
                && (trust == null
                        ? use == Use.PRODUCTION
                                && isConfirmed(context, "Is this repository yours, and should it be asked?")
                        : trust.equals("yes"))) {
            try {
                CommandContext wider = with(context, saved);
                why = ask(wider, saved.name(), RootExpectation.exactly(requireNonNull(root)))
                        .orElse(null);
                if (why == null) {
                    return wider;
                }
            } catch (UsageError incomplete) {
                why = ErrorText.inOneLine(incomplete);
            }
            warn(context, "repository \"" + saved.name() + "\" cannot be asked: " + why);
        } else if (named.isEmpty()) {
            warn(context, "it is asked only with --trust-saved yes");
        }
        if (saved.isRequired()) {
            notAsked.add("\"" + saved.name() + "\" (" + why + ")");
        }
        return context;
    }

    private static CommandContext with(CommandContext context, SavedRepository saved) {
        Map<String, String> environment = context.site().engine().environment();
        List<String> set = Stream.concat(
                        context.effective().lines().stream()
                                .filter(line -> line.origin().equals("--set"))
                                .map(line -> line.key() + "=" + line.value()),
                        saved.usableHere(environment).stream())
                .toList();
        return context.with(context.site()
                .with(
                        ConfigurationReader.readAgain(
                                context.effective().file(), set, environment, context.workingDirectory()),
                        Occasion.COMMAND,
                        context.site().events()));
    }

    /** Reads the newest settings of a repository. Returns why it does not answer; empty if it does. */
    private Optional<String> ask(CommandContext context, String name, @Nullable RootExpectation expected) {
        try (RestoreOperation operation =
                        new RestoreOperation(context.site(), context.cluster(), List.of(name), expected, List.of());
                Repository repository =
                        await(operation.opening(operation.repositories().get(0)))) {
            root = root == null ? repository.derivations().rootHex() : root;
            newest = NewestSettings.newer(newest, repository);
            answered.add(name);
            return Optional.empty();
        } catch (StoreException | TidemarkException failure) {
            return Optional.of(SystemWords.of(failure));
        }
    }

    private static boolean isConfirmed(CommandContext context, String question) {
        return awaitOptional(Confirmation.at(context).line(Printable.of(question) + " [y/N] "))
                .filter(answer -> answer.matches("(?i)y|yes"))
                .isPresent();
    }

    private static void warn(CommandContext context, String text) {
        context.console().err().println(Printable.of("tidemark: warning: " + text));
    }
}
