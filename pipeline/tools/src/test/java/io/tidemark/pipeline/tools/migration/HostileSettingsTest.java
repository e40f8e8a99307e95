package io.tidemark.pipeline.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.failure.UsageError;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For any input there must be a valid configuration or an error message, never an exception of another kind. */
final class HostileSettingsTest {
    private static final int ROUNDS = 150 * Integer.getInteger("tidemark.effort", 1);
    private static final Path SAMPLES = Path.of(
            System.getProperty("tidemark.root"),
            "pipeline/tools/src/test/resources/io/tidemark/pipeline/tools/migration");
    private static final List<String> NAMES = List.of(
            "pgbackrest.conf",
            "pgbackrest-minio.conf",
            "wal-g.env",
            "walg.json",
            "barman.conf",
            "barman.d/shop.conf",
            "barman.d/crm.conf",
            "postgresql.conf",
            "patroni.yml");

    private static final String SPECIAL = "\"'\\=:#;[]{}&*!|>%@`$~\0\t\r\n ,<\u00e9";

    @TempDir
    Path directory;

    @Test
    void damagedSettings_giveAValidConfigurationOrAnErrorMessage() throws IOException {
        List<byte[]> samples = new ArrayList<>();
        for (String name : NAMES) {
            samples.add(Files.readAllBytes(SAMPLES.resolve(name)));
        }
        int taken = 0;
        for (int seed = 0; seed < ROUNDS; seed++) {
            Random random = new Random(seed);
            byte[] content = damaged(samples, random);

            // A value that is not UTF-8 is refused, and the user then converts the file.
            byte[] converted = new String(content, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.UTF_8);

            taken += isTaken(content, "seed " + seed) || isTaken(converted, "converted, seed " + seed) ? 1 : 0;
        }
        assertThat(taken).as("those that were read in spite of the damage").isGreaterThan(ROUNDS / 2);
    }

    private boolean isTaken(byte[] content, String what) throws IOException {
        Path file = Files.write(directory.resolve("settings"), content);
        try {
            MigrationResult migrated = new Migration(
                            Path.of("/etc/tidemark/tidemark.yaml"), null, "tidemark archive-push")
                    .of(List.of(file), Map.of());
            assertThat(migrated.remarks())
                    .as(what)
                    .noneMatch(remark -> remark.setting().equals("the new configuration"));
            return true;
        } catch (UsageError refused) {
            return false;
        } catch (RuntimeException | StackOverflowError unexpected) {
            throw new AssertionError(what, unexpected);
        }
    }

    private static byte[] damaged(List<byte[]> samples, Random random) {
        byte[] sample = samples.get(random.nextInt(samples.size())).clone();
        for (int i = random.nextInt(8); i > 0; i--) {
            byte[] special = SPECIAL.getBytes(StandardCharsets.UTF_8);
            sample[random.nextInt(sample.length)] =
                    random.nextInt(4) == 0 ? (byte) random.nextInt(256) : special[random.nextInt(special.length)];
        }
        int from = random.nextInt(4) == 0 ? random.nextInt(sample.length) : 0;
        int to = random.nextInt(4) == 0 ? from + random.nextInt(sample.length - from) : sample.length;
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.write(sample, from, to - from);
        if (random.nextInt(4) == 0) {
            content.writeBytes(samples.get(random.nextInt(samples.size())));
        }
        return content.toByteArray();
    }

    /** Input on which a careless parser would recurse deeply, or start again at each character. */
    @Test
    @Tag("slow")
    void longRepetitions_areReadWithoutRecursion() throws IOException {
        for (String unit : List.of(
                "[",
                "{a: ",
                "- ",
                "\"",
                "'",
                "\\'",
                "\\\"",
                "A='",
                "a=${",
                "\n [x]\n y=1",
                "%(a)s",
                "export A=1 ",
                "<",
                "''")) {
            for (String start : List.of(
                    "",
                    "[global]\nrepo1-path=",
                    "[barman]\nconninfo=",
                    "WALG_S3_PREFIX=",
                    "archive_command = '",
                    "scope: ")) {
                isTaken((start + unit.repeat(20_000)).getBytes(StandardCharsets.UTF_8), start + unit);
            }
        }
    }
}
