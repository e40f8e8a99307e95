package io.tidemark.pipeline;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.cli.Commands;
import io.tidemark.pipeline.cli.command.Console;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.GlobalOptions;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.text.ErrorText;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * A program that runs one command of Tidemark after the other, so that a scenario with many commands starts Java only once. It
 * runs as the servers' user, and connects each command with the product's own {@link Wiring}; that is why it is in this
 * package.
 *
 * <p>It listens on the socket that its argument names. A request is the number of words and the words. The answer is the exit
 * code, standard output and standard error.
 */
public final class CommandHost {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private CommandHost() {}

    public static void main(String[] args) throws IOException {
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            // The socket gets its name only when it accepts callers.
            Path early = Path.of(args[0] + ".new");
            listener.bind(UnixDomainSocketAddress.of(early));
            Files.move(early, Path.of(args[0]));
            while (true) {
                try (SocketChannel caller = listener.accept()) {
                    answer(
                            new DataInputStream(Channels.newInputStream(caller)),
                            new DataOutputStream(Channels.newOutputStream(caller)));
                }
            }
        }
    }

    private static void answer(DataInputStream request, DataOutputStream answer) throws IOException {
        String[] words = new String[request.readInt()];
        for (int i = 0; i < words.length; i++) {
            words[i] = request.readUTF();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        answer.writeInt(run(
                words,
                new Console(
                        new PrintStream(out, /* autoFlush= */ true, StandardCharsets.UTF_8),
                        Console.Sink.OTHER,
                        new PrintStream(err, /* autoFlush= */ true, StandardCharsets.UTF_8),
                        Console.Sink.OTHER,
                        GlobalOptions.Verbosity.NORMAL)));
        for (ByteArrayOutputStream text : new ByteArrayOutputStream[] {out, err}) {
            answer.writeInt(text.size());
            text.writeTo(answer);
        }
    }

    private static int run(String[] words, Console console) {
        Contract contract = Contract.of(words);
        try {
            Invocation invocation = Commands.parse(words);
            Wiring wiring = new Wiring(invocation.options(), console, contract);
            try {
                return contract.number(
                        requireNonNull(Mono.defer(() -> invocation.verb().run(wiring))
                                .defaultIfEmpty(ExitCode.DONE)
                                .block(LIMIT)));
            } finally {
                wiring.settle();
            }
        } catch (RuntimeException failure) {
            ExitCode code = ExitCode.of(failure);
            console.err().println(ErrorText.of(failure));
            if (code == ExitCode.BUG) {
                failure.printStackTrace(console.err());
            }
            return contract.number(code);
        }
    }
}
