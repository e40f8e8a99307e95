package io.tidemark.pipeline.server.start;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerLogTest {
    private static final String WORDS = "archive command failed";

    @Test
    void words_countOnce_whereverAReadEnds(@TempDir Path data) throws IOException {
        Path output = Files.createFile(data.resolve("server.log"));
        LongSupplier counter = new ServerLog(output, data).counter(WORDS);

        for (int cut = 0; cut <= WORDS.length(); cut++) {
            Files.writeString(output, "LOG:  " + WORDS.substring(0, cut), APPEND);
            assertThat(counter.getAsLong()).isEqualTo(cut < WORDS.length() ? cut : cut + 1);
            Files.writeString(output, WORDS.substring(cut) + "\n", APPEND);
            assertThat(counter.getAsLong()).isEqualTo(cut + 1);
        }
        Files.writeString(output, ("LOG:  " + WORDS + "\n").repeat(100_000), APPEND);

        assertThat(counter.getAsLong()).isEqualTo(WORDS.length() + 1 + 100_000);
    }

    @Test
    void collectedLog_countsFromTheStart_alsoAfterARotation(@TempDir Path data) throws IOException {
        Path monday = Files.createDirectory(data.resolve("log")).resolve("postgresql-Mon.log");
        Files.writeString(monday, (WORDS + " on the origin\n").repeat(3));
        LongSupplier counter = new ServerLog(data.resolve("server.log"), data).counter(WORDS);
        assertThat(counter.getAsLong()).isZero();

        Files.writeString(monday, WORDS + "\n", APPEND);
        Files.writeString(monday.resolveSibling("postgresql-Tue.log"), WORDS + "\n");
        assertThat(counter.getAsLong()).isEqualTo(2);

        Files.writeString(monday, WORDS + "\n");
        assertThat(counter.getAsLong()).isEqualTo(3);
    }
}
