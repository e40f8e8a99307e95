package io.tidemark.pipeline;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.text.ErrorText;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A program that runs one command of Tidemark after the other, so that scenarios need not start Java for each. It runs as the
 * servers' user, and connects each command with the product's own {@link Wiring}; that is why it is in this package.
 *
 * <p>The script {@code warm/java} starts it and calls it. The script sends its process id, and this program takes the command from
 * that process. The answer is a line with the exit code and two lengths, then standard output, then standard error.
 */
public final class CommandHost {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int IDLE_SECONDS = 600;

    private CommandHost() {}

    /** @param args the directory in which this process has a file while it is idle */
    public static void main(String[] args) throws Exception {
        Wiring.setSystemProperties();
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path idle = Files.createDirectories(Path.of(args[0])).resolve(Integer.toString(listener.getLocalPort()));
            listener.setSoTimeout(1000);
            System.out.println(listener.getLocalPort());
            // Without its file, the process has been taken by a script. That script may have been killed before its
            // call.
            for (int waited = 0; waited < 2 * IDLE_SECONDS && Files.exists(idle.getParent()); waited++) {
                try (Socket caller = listener.accept()) {
                    answer(caller, idle);
                    waited = 0;
                } catch (SocketTimeoutException nobody) {
                    if (waited == IDLE_SECONDS && Files.deleteIfExists(idle)) {
                        break;
                    }
                }
            }
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private static void answer(Socket caller, Path idle) throws IOException, ReflectiveOperationException {
        BufferedReader request =
                new BufferedReader(new InputStreamReader(caller.getInputStream(), StandardCharsets.US_ASCII));
        CallingProcess process = new CallingProcess(Long.parseLong(request.readLine()));
        AtomicBoolean done = new AtomicBoolean();
        Thread command = Thread.currentThread();
        new Thread(() -> watch(request, command, done), "caller").start();
        process.takeOverSurroundings();

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream errorStream = new PrintStream(err, /* autoFlush= */ true, StandardCharsets.UTF_8);
        // Events are logged there.
        System.setErr(errorStream);
        int code = run(
                process.wordsAfter(Main.class.getName()),
                new Console(
                        new PrintStream(out, /* autoFlush= */ true, StandardCharsets.UTF_8),
                        Console.Sink.OTHER,
                        errorStream,
                        Console.Sink.OTHER,
                        GlobalOptions.Verbosity.NORMAL));
        synchronized (done) {
            done.set(true);
            Thread.interrupted();
        }
        // A process in a data directory would keep its disk from being unmounted.
        CallingProcess.enter(Path.of("/"));
        byte[] output = out.toByteArray();
        byte[] errors = err.toByteArray();
        Files.createFile(idle);
        OutputStream answer = caller.getOutputStream();
        try {
            answer.write((code + " " + output.length + " " + errors.length + "\n").getBytes(StandardCharsets.US_ASCII));
            answer.write(output);
            answer.write(errors);
        } catch (IOException gone) {
            // The script of a cancelled command does not read all of the answer.
        }
    }

    /** Cancels the command if its script asks for that. If the script was killed, the command stops as abruptly as its own process would. */
    private static void watch(BufferedReader request, Thread command, AtomicBoolean done) {
        try {
            while (request.readLine() != null) {
                synchronized (done) {
                    if (!done.get()) {
                        command.interrupt();
                    }
                }
            }
        } catch (IOException closed) {
            // Either side has closed the connection.
        }
        if (!done.get()) {
            Runtime.getRuntime().halt(1);
        }
    }

    private static int run(String[] words, Console streams) {
        Console console = streams;
        Contract contract = Contract.of(words);
        try {
            Invocation invocation = Wiring.parse(words);
            CommandContext context = Wiring.context(invocation.options(), console, contract);
            console = context.console();
            try {
                return contract.number(requireNonNull(
                        Await.sequential(() -> invocation.verb().run(context)).block(LIMIT)));
            } finally {
                Thread.interrupted();
                context.site().settle();
            }
        } catch (RuntimeException failure) {
            ExitCode code = ExitCode.of(failure);
            console.err().println(ErrorText.of(failure));
            if (code == ExitCode.BUG) {
                failure.printStackTrace(console.err().verbatim());
            }
            return contract.number(code);
        }
    }
}
