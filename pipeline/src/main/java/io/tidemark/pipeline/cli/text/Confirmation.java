package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Console;
import io.tidemark.pipeline.failure.UsageError;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Asks a person whether to go on. If standard input or standard error is no terminal, the command is refused without a
 * question.
 */
public final class Confirmation {
    private static final String HINT = "say --yes to do what the plan says, or --dry-run to see it only";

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
                context.console().err(), somebody ? new FileInputStream(FileDescriptor.in) : null, context.files());
    }

    /**
     * Completes if the answer is yes; fails with {@link UsageError} otherwise.
     *
     * @param command name of the command that asks
     */
    public Mono<Void> ask(String command) {
        InputStream answers = person;
        if (answers == null) {
            return Mono.error(new UsageError("nothing was restored: " + command + " asks first", HINT));
        }
        return Mono.fromCallable(() -> {
                    question.print("Restore to this moment? [y/N] ");
                    question.flush();
                    return answer(answers);
                })
                .subscribeOn(files)
                .flatMap(answer -> answer.matches("y|yes")
                        ? Mono.empty()
                        : Mono.error(new UsageError("nothing was restored: the answer was not yes", HINT)));
    }

    /**
     * Asks which of several numbered lines is meant.
     *
     * @return the number, from 1; empty if nobody is there. Fails with {@link UsageError} for any other answer.
     */
    public Mono<Integer> choose(String words, int lines) {
        InputStream answers = person;
        if (answers == null) {
            return Mono.empty();
        }
        return Mono.fromCallable(() -> {
                    question.print(words + (lines == 1 ? " [1] " : " [1-" + lines + "] "));
                    question.flush();
                    return answer(answers);
                })
                .subscribeOn(files)
                .map(answer -> answer.matches("[0-9]{1,4}") ? Integer.parseInt(answer) : 0)
                .filter(number -> number >= 1 && number <= lines)
                .switchIfEmpty(Mono.error(() -> new UsageError(
                        "nothing was restored: the answer was not a number of the list",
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
            return line.toString(StandardCharsets.UTF_8).strip().toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
