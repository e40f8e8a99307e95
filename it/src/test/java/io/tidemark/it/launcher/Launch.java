package io.tidemark.it.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One start of the launcher: its command line, its environment, and commands before it that change its surroundings. It
 * inherits no variables except PATH.
 */
record Launch(List<String> before, Map<String, String> environment, List<String> command) {

    static final Path JAVA = Path.of(System.getProperty("java.home"), "bin/java");

    static Launch of(Path launcher, String... arguments) {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(Arrays.asList(arguments));
        return new Launch(List.of(), Map.of("PATH", "/usr/bin:/bin", "TIDEMARK_JAVA", JAVA.toString()), command);
    }

    Launch with(String variable, String value) {
        Map<String, String> changed = new LinkedHashMap<>(environment);
        changed.put(variable, value);
        return new Launch(before, changed, command);
    }

    Launch without(String variable) {
        Map<String, String> changed = new LinkedHashMap<>(environment);
        changed.remove(variable);
        return new Launch(before, changed, command);
    }

    /** Runs the launcher through a shell script, in which {@code "$@"} stands for the launcher and its arguments. */
    Launch through(String script) {
        return new Launch(List.of("/bin/sh", "-c", script, "sh"), environment, command);
    }

    Launch by(String shell) {
        return new Launch(List.of(shell), environment, command);
    }

    Ended run() throws IOException, InterruptedException {
        Path output = Files.createTempFile("launch", ".out");
        try {
            Process process = start(output);
            if (!process.waitFor(120, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError("did not end within two minutes: " + command);
            }
            return new Ended(process.exitValue(), Files.readString(output, StandardCharsets.UTF_8));
        } finally {
            Files.delete(output);
        }
    }

    /** Starts the launcher with its output in a file. */
    Process start(Path output) throws IOException {
        List<String> all = new ArrayList<>(before);
        all.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(all)
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** The exit code and the output. */
    record Ended(int code, String said) {}
}
