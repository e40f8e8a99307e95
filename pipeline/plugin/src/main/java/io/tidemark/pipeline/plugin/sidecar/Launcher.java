package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/**
 * Runs Tidemark's commands in the data directory, as PostgreSQL and the service do. What they say goes to the sidecar's log.
 *
 * @param program {@code bin/tidemark}
 */
public record Launcher(Path program, List<String> options, Map<String, String> environment, Path dataDirectory) {
    /** The status of a Kubernetes object has little room, and a failure stands at the end. */
    private static final int MOST_KEPT = 2000;

    /** @param said the end of what the command has written to standard error */
    record Ended(int code, String output, String said) {}

    /** Returns a launcher whose configuration comes from these variables alone. */
    Launcher with(Map<String, String> other) {
        return new Launcher(program, List.of(), other, dataDirectory);
    }

    /** Blocks. If the call is cancelled, the command is told to end. */
    Ended run(List<String> words, Consumer<String> log) {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(words);
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().putAll(environment);
        try {
            Process process = builder.directory(dataDirectory.toFile())
                    .redirectInput(Path.of("/dev/null").toFile())
                    .start();
            try {
                return await(Mono.zip(
                                Await.sequential(() ->
                                        new String(process.getInputStream().readAllBytes(), UTF_8)),
                                Await.sequential(() -> passedOn(process, log)),
                                Mono.fromFuture(process.onExit()))
                        .map(all -> new Ended(process.exitValue(), all.getT1(), all.getT2())));
            } finally {
                process.toHandle().destroy();
            }
        } catch (IOException e) {
            throw new UsageError("cannot run " + program + " in " + dataDirectory + ": " + SystemWords.of(e), e);
        }
    }

    private static String passedOn(Process process, Consumer<String> log) throws IOException {
        StringBuilder kept = new StringBuilder();
        try (BufferedReader lines = process.errorReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                log.accept(line);
                kept.append(line).append('\n').delete(0, Math.max(0, kept.length() - MOST_KEPT));
            }
        }
        return kept.toString().strip();
    }
}
