package io.tidemark.pipeline.base.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts programs that must not end with this process, nor get the signals of its terminal. */
public final class OwnSession {
    /** With these variables, a program would report to systemd in the name of the service that has started it. */
    private static final List<String> OF_SYSTEMD = List.of("NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID");

    private OwnSession() {}

    /** Returns a builder for the command, in a session of its own if the host has {@code setsid}. That keeps the process id. */
    public static ProcessBuilder of(List<String> command) {
        List<String> words = new ArrayList<>();
        Stream.of("/usr/bin/setsid", "/bin/setsid")
                .filter(program -> Files.isExecutable(Path.of(program)))
                .findFirst()
                .ifPresent(words::add);
        words.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().keySet().removeAll(OF_SYSTEMD);
        return builder;
    }
}
