package io.tidemark.pipeline.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Reports the exit code to the launcher, as the last action of the process. The launcher ignores the exit code of a JVM that
 * did not report it, for example because the JVM could not start. The report contains a random value (nonce) that only the
 * launcher and this process know. The launcher passes the file descriptor and the nonce as {@code
 * -Dtidemark.launcher.descriptor=3 -Dtidemark.launcher.nonce=…}. Without them nothing is reported.
 */
public final class ExitCodeReport {
    private static final ExitCodeReport NOBODY_WAITS = new ExitCodeReport(null, "");

    private final @Nullable Path descriptor;
    private final String nonce;

    private ExitCodeReport(@Nullable Path descriptor, String nonce) {
        this.descriptor = descriptor;
        this.nonce = nonce;
    }

    public static ExitCodeReport ofThisProcess() {
        String number = System.getProperty("tidemark.launcher.descriptor", "");
        String nonce = System.getProperty("tidemark.launcher.nonce", "");
        if (number.isEmpty() || nonce.isEmpty()) {
            return NOBODY_WAITS;
        }
        return new ExitCodeReport(Path.of("/proc/self/fd/" + number), nonce);
    }

    /**
     * Reports the exit code with which the process is about to end. If this fails, the launcher treats the command as failed.
     */
    public void say(int number) throws IOException {
        if (descriptor == null) {
            return;
        }
        try (OutputStream stream = Files.newOutputStream(descriptor, StandardOpenOption.WRITE)) {
            stream.write((nonce + " " + number + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }
}
