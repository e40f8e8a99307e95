package io.tidemark.pipeline;

import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.cli.BugReport;
import io.tidemark.pipeline.cli.ExitCodeReport;
import io.tidemark.pipeline.cli.QuickAnswers;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.command.PassedOn;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.repository.stage.ZstdLoading;
import io.tidemark.pipeline.runtime.Engine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Schedulers;

/** The program: finds out which command is meant, runs it, and ends with its exit code. */
public final class Main {
    private static final long LOOK_EVERY_MILLIS = 1000;

    private final String[] args;
    /** Becomes the console of the command, whose messages name its cluster. */
    private volatile Console console;

    private final Contract contract;
    private final AtomicBoolean interrupted = new AtomicBoolean();
    private boolean isAnsweredQuickly;
    private @Nullable Engine engine;

    private Main(String[] args, Console console) {
        this.args = args;
        this.console = console;
        this.contract = Contract.of(args);
    }

    public static void main(String[] args) {
        Wiring.setSystemProperties();
        Main main = new Main(args, Console.standard(System.getenv(), Verbosity.NORMAL));
        int number = main.run();
        if (main.isAnsweredQuickly) {
            // Nothing has to be undone. From Java 21 on, System.exit would search all jars for a logger.
            Runtime.getRuntime().halt(number);
        }
        try {
            // After a signal, its thread needs the connections to clean up.
            if (main.engine != null && !main.interrupted.get()) {
                main.engine.prepareExit();
            }
        } finally {
            System.exit(number);
        }
    }

    private int run() {
        int number = answer();
        say(number);
        return number;
    }

    /** Runs the command. Every failure, also an error of the JVM, becomes an exit code that the caller understands. */
    private int answer() {
        try {
            if ("?".equals(System.getProperty("user.name"))) {
                // Files show a user without an entry in passwd by number.
                System.setProperty("user.name", ownProcess("", Files::getOwner));
            }
            isAnsweredQuickly = QuickAnswers.print(args, console);
            ExitCode code = isAnsweredQuickly ? ExitCode.DONE : await(Wiring.parse(args));
            if (console.out().verbatim().checkError()) {
                StoreFailed unwritten = new StoreFailed("standard output could not be written");
                // A reader such as head has had enough, which needs no message.
                return contract.number(
                        ownProcess("fd/1", Files::readSymbolicLink).startsWith("pipe:")
                                ? ExitCode.of(unwritten)
                                : told(unwritten));
            }
            return contract.number(code);
        } catch (PassedOn status) {
            return status.number();
        } catch (Throwable failure) {
            if (interrupted.get()) {
                // The command fails because the signal has stopped its threads. The thread of the signal ends the
                // process.
                LockSupport.park(this);
            }
            return contract.number(told(failure));
        }
    }

    private void say(int number) {
        try {
            ExitCodeReport.ofThisProcess().say(number);
        } catch (IOException e) {
            console.err().println("tidemark: cannot tell the launcher how this ended: " + SystemWords.of(e));
        }
    }

    /**
     * Runs the command on a thread of its own, while this thread only waits. So signals and the deadline work even if the
     * operating system does not answer when the command opens a file.
     */
    private ExitCode await(Invocation invocation) throws Throwable {
        CommandContext context = Wiring.context(invocation.options(), console, contract);
        console = context.console();
        engine = context.site().engine();
        CompletableFuture<ExitCode> answer = new CompletableFuture<>();
        Disposable.Swap running = Disposables.swap();
        // Without these two handlers, an error that ends a task on some thread would leave this thread waiting until
        // the deadline, or for ever. Reactor passes on errors of the JVM itself, such as a library that cannot be
        // loaded, and reports those of its own threads only to this hook.
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> answer.completeExceptionally(error));
        Schedulers.onHandleError("main", (thread, error) -> {
            if (error instanceof Error) {
                answer.completeExceptionally(error);
            }
        });
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> interrupted(answer, running, context, invocation.verb()), "signal"));
        running.update(Await.sequential(() -> invocation.verb().run(context))
                .subscribe(answer::complete, answer::completeExceptionally));
        try {
            return within(answer, context);
        } catch (TimeoutException e) {
            running.dispose();
            context.site().settle();
            // The shutdown hook would otherwise take the exit for a signal, and change its code.
            answer.cancel(/* mayInterruptIfRunning= */ false);
            throw new DeadlinePassed(
                    CommandWords.command(args) + " did not end within "
                            + Wiring.deadline(context, contract).toSeconds() + " s",
                    e);
        } catch (ExecutionException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /**
     * Waits for the answer until the deadline. The deadline is looked up once a second, since it is known only when the command
     * has read the configuration. The heap is watched meanwhile.
     */
    private ExitCode within(CompletableFuture<ExitCode> answer, CommandContext context)
            throws InterruptedException, ExecutionException, TimeoutException {
        long start = System.nanoTime();
        Runnable heapWatch = HeapWatch.ofThisProcess();
        while (true) {
            Duration left = Wiring.deadline(context, contract).minusNanos(System.nanoTime() - start);
            if (left.isNegative() || left.isZero()) {
                throw new TimeoutException();
            }
            try {
                return answer.get(Math.min(left.toMillis() + 1, LOOK_EVERY_MILLIS), TimeUnit.MILLISECONDS);
            } catch (TimeoutException notYet) {
                heapWatch.run();
            }
        }
    }

    /** Runs at SIGTERM and SIGINT: undoes what is half done, and ends with the exit code that the caller expects. */
    private void interrupted(
            CompletableFuture<ExitCode> answer, Disposable running, CommandContext context, Verb verb) {
        if (answer.isDone()) {
            return;
        }
        interrupted.set(true);
        // Libraries would log each of their threads that ends now.
        System.setErr(new PrintStream(OutputStream.nullOutputStream(), /* autoFlush= */ false, StandardCharsets.UTF_8));
        running.dispose();
        console.erase();
        console.err().println("tidemark: interrupted" + verb.whatIsLeft());
        Await.settle(verb.timeToCleanUp());
        context.site().settle();
        say(contract.interrupted());
        Runtime.getRuntime().halt(contract.interrupted());
    }

    private ExitCode told(Throwable thrown) {
        Throwable failure = thrown instanceof LinkageError error ? ZstdLoading.explained(error) : thrown;
        ExitCode code = ExitCode.of(failure);
        console.err().println(code == ExitCode.BUG ? BugReport.of(failure, args).tell() : ErrorText.of(failure));
        return code;
    }

    private interface Question {
        Object about(Path file) throws IOException;
    }

    private static String ownProcess(String file, Question question) {
        try {
            return question.about(Path.of("/proc/self", file)).toString();
        } catch (IOException unknown) {
            return "?";
        }
    }
}
