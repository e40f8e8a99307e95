package io.tidemark.pipeline.postgres;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Asks a program on the server's host that answers at once and in a few lines. Blocks. */
public final class ShortProgram {
    private static final int SECONDS_TO_ANSWER = 10;
    private static final int MOST_BYTES = 4096;

    private ShortProgram() {}

    /**
     * Returns the output and the errors of the program. Empty if it is not installed, fails, or does not end in time.
     *
     * @param variables are added to the environment
     */
    public static Optional<String> answer(List<String> command, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(variables);
        try {
            Process process = builder.start();
            try {
                process.getOutputStream().close();
                return process.waitFor(SECONDS_TO_ANSWER, TimeUnit.SECONDS) && process.exitValue() == 0
                        ? Optional.of(
                                new String(process.getInputStream().readNBytes(MOST_BYTES), StandardCharsets.UTF_8))
                        : Optional.empty();
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException notInstalled) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
