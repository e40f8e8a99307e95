package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Asks a person whether to go on. If standard input or standard error is no terminal, the command is refused without a
 * question.
 */
public final class Confirmation {
    private static final String HINT = "add --yes to do what the plan says, or --dry-run to see it only";

    private final PrintStream question;
    private final @Nullable InputStream person;
    private final Scheduler files;

    /** @param person standard input; null if nobody is there to answer */
    public Confirmation(PrintStream question, @Nullable InputStream person, Scheduler files) {
        this.question = question;
        this.person = person;
        this.files = files;
    }

    public static Confirmation at(CommandContext context) {
        boolean somebody = context.console().errIsTerminal() && Console.isTerminal(0);
        return new Confirmation(
                context.console().err().verbatim(),
                somebody ? new FileInputStream(FileDescriptor.in) : null,
                context.files());
    }

    /**
     * Completes if the answer is yes; fails with {@link UsageError} otherwise.
     *
     * @param command name of the command that asks
     */
    public Mono<Void> ask(String command) {
        return ask(command, "Restore to this moment?", "nothing was restored");
    }

    /**
     * Does the same with another question.
     *
     * @param undone begins the message if the answer is not yes
     */
    public Mono<Void> ask(String command, String words, String undone) {
        return ask(command, words, undone, "yes").then();
    }

    /** Does the same, but one more word means yes too. Returns whether that word was the answer. */
    public Mono<Boolean> ask(String command, String words, String undone, String variant) {
        if (person == null) {
            return Mono.error(new UsageError(undone + ": " + command + " asks first", HINT));
        }
        return line(words + " [y/N] ")
                .flatMap(answer -> answer.matches("(?i)y|yes") || answer.equalsIgnoreCase(variant)
                        ? Mono.just(answer.equalsIgnoreCase(variant))
                        : Mono.error(new UsageError(undone + ": the answer was not yes", HINT)));
    }

    /** Asks for a line of text. Empty if nobody is there. */
    public Mono<String> line(String words) {
        InputStream answers = person;
        return answers == null
                ? Mono.empty()
                : Mono.fromCallable(() -> {
                            question.print(words);
                            question.flush();
                            return answer(answers);
                        })
                        .subscribeOn(files);
    }

    /**
     * Asks which of several numbered lines is meant.
     *
     * @return the number, from 1; empty if nobody is there. Fails with {@link UsageError} for any other answer.
     */
    public Mono<Integer> choose(String words, int lines) {
        return line(words + (lines == 1 ? " [1] " : " [1-" + lines + "] "))
                .map(answer -> answer.matches("[0-9]{1,4}") ? Integer.parseInt(answer) : 0)
                .flatMap(number -> number >= 1 && number <= lines
                        ? Mono.just(number)
                        : Mono.error(new UsageError(
                                "nothing was restored: the answer was not a number from the list",
                                "run the command again, and type the number in the first column")));
    }

    /** Reads a line; empty at the end of the input. The stream belongs to the process, and stays open. */
    private static String answer(InputStream answers) {
        try {
            // A buffer would take the answer to the next question too.
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int next = answers.read(); next >= 0 && next != '\n'; next = answers.read()) {
                line.write(next);
            }
            return line.toString(StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
