package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nobody knows a system by its number, so it is shown with its version and dates. */
@Tag("slow")
final class SystemsInWordsTest {
    private static final String DATE = "\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\dZ";
    private static final String SYSTEM = "\\d{19} \\(PostgreSQL 17, " + DATE + " to " + DATE + "\\)";

    @TempDir
    Path directory;

    private RecordedCluster cluster;

    @BeforeEach
    void archive() throws IOException {
        cluster = new RecordedCluster(directory);
        cluster.at("keys").archive("89");
    }

    @Test
    void keysAudit_describesTheSystem() {
        assertThat(cluster.must("keys", "audit").said()).containsPattern("  system +" + SYSTEM);
    }

    @Test
    void lagLines_describeTheSystem_alsoOfARepositoryThatLacksIt() throws IOException {
        cluster.set("repository.second.directory=" + Files.createDirectory(directory.resolve("second")));
        cluster.must("init", "--without-recovery-key");

        assertThat(cluster.run("info").said()).containsPattern("lags +system " + SYSTEM + " has no WAL here");
        assertThat(cluster.run("check", "--dry-run").said())
                .containsPattern("has WAL of system " + SYSTEM + " not at all");
    }

    @Test
    void refusalOfAnUnknownSystem_describesBoth() throws IOException {
        Path control = cluster.data.resolve("global/pg_control");
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(control)).order(ByteOrder.LITTLE_ENDIAN);
        int checksum = 12;
        while (bytes.getInt(checksum) != crc(bytes, checksum)) {
            checksum += 4;
        }
        long other = bytes.getLong(0) + 1;
        Files.write(
                control,
                bytes.putLong(0, other).putInt(checksum, crc(bytes, checksum)).array());

        for (String words : List.of(
                "init --without-recovery-key",
                "check --dry-run",
                "backup --from-directory " + cluster.data,
                "archive-push "
                        + Files.writeString(
                                cluster.data.resolve("pg_wal/00000002.history"), "1\t0/9000000\tno reason\n"))) {
            assertThat(cluster.run(words.split(" ")).said())
                    .as(words)
                    .containsPattern("holds objects of system \\d{19} \\(PostgreSQL 17, WAL since " + DATE
                            + "\\) and none of " + other + " \\(PostgreSQL 17\\)");
        }
    }

    private static int crc(ByteBuffer bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, length));
        return (int) crc.getValue();
    }
}
