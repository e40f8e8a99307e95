package io.tidemark.it.history;

import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.CommandHost;
import io.tidemark.pipeline.extras.scratch.Programs;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Starts a {@link CommandHost} with the installed jars, and runs commands in it. */
final class HostedCommands implements AutoCloseable {
    private final Path socket;
    private final Programs.Running host;

    /** @param processors how many processors Java sees there */
    HostedCommands(TestEnvironment environment, int processors) throws IOException {
        String name = environment.nextName();
        Path classes = environment.scratch().readable(name);
        String place = name;
        for (String part : CommandHost.class.getPackageName().split("\\.", -1)) {
            place += "/" + part;
            environment.scratch().readable(place);
        }
        // The servers' user may not be able to read the source tree.
        try (InputStream code = CommandHost.class.getResourceAsStream("CommandHost.class")) {
            environment.scratch().readableFile(place + "/CommandHost.class", code.readAllBytes());
        }
        socket = environment.scratch().given(name + "/run").resolve("socket");
        Path launcher = environment.product().launcher();
        host = environment
                .programs()
                .start(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin/java")
                                        .toString(),
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                // Only the optimizing compiler uses the processor's instructions for AES-GCM. It need
                                // not compile much else.
                                "-XX:Tier4InvocationThreshold=50000",
                                "-XX:Tier4MinInvocationThreshold=6000",
                                "-XX:Tier4CompileThreshold=150000",
                                "-XX:ActiveProcessorCount=" + processors,
                                "-Dtidemark.launcher=" + launcher,
                                "-cp",
                                classes + ":" + launcher.resolve("../../lib").normalize() + "/*",
                                CommandHost.class.getName(),
                                socket.toString()),
                        classes);
        while (!Files.exists(socket)) {
            if (host.endsWithin(Duration.ofMillis(50))) {
                throw new AssertionError("the host of commands has ended\n"
                        + host.outcome(Duration.ZERO).said());
            }
        }
    }

    Programs.Outcome run(List<String> words) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            DataOutputStream request = new DataOutputStream(Channels.newOutputStream(channel));
            request.writeInt(words.size());
            for (String word : words) {
                request.writeUTF(word);
            }
            DataInputStream answer = new DataInputStream(Channels.newInputStream(channel));
            return new Programs.Outcome(words, answer.readInt(), text(answer), text(answer), Duration.ZERO);
        }
    }

    private static String text(DataInputStream answer) throws IOException {
        return new String(answer.readNBytes(answer.readInt()), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        host.killNow();
    }
}
