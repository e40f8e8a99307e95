package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The launcher in a standby's data directory, with a Java that cannot start. A sleeping process stands for the server. */
@Timeout(120)
final class StandbyRoundsTest {
    private static final String SEGMENT = "000000010000000000000003";

    @TempDir
    private Path data;

    private Process server;

    @BeforeEach
    void runAStandby() throws IOException {
        server = new ProcessBuilder("sleep", "600").start();
        Files.createDirectory(data.resolve("pg_wal"));
        Files.createFile(data.resolve("standby.signal"));
        Files.writeString(data.resolve("postmaster.pid"), server.pid() + "\n");
    }

    @AfterEach
    void stop() {
        server.destroyForcibly();
    }

    @Test
    void failure_stopsARecovery_butNoStandby() throws Exception {
        assertThat(call(SEGMENT, "pg_wal/RECOVERYXLOG", SEGMENT).waitFor()).isOne();

        Files.delete(data.resolve("standby.signal"));
        assertThat(call("00000001.history", "pg_wal/RECOVERYHISTORY").waitFor())
                .as("at the end of its promotion")
                .isOne();
        assertThat(call(SEGMENT, "pg_wal/RECOVERYXLOG").waitFor()).isEqualTo(205);
    }

    @Test
    void promotion_waits_untilThePrintedCommandIsRun() throws Exception {
        Files.createFile(data.resolve("promote"));
        assertThat(call("--standby", SEGMENT, "pg_wal/RECOVERYXLOG").waitFor()).isOne();

        Process call = call(SEGMENT, "pg_wal/RECOVERYXLOG");
        new ProcessBuilder("sh", "-c", wayOut(call))
                .directory(data.toFile())
                .start()
                .waitFor();
        assertThat(call.waitFor()).isOne();
    }

    @Test
    void waitingCall_endsWithItsServer_andIsForgottenAtTheNextStart() throws Exception {
        Files.createFile(data.resolve("promote"));
        Process call = call(SEGMENT, "pg_wal/RECOVERYXLOG");
        assertThat(wayOut(call)).startsWith("touch ");
        server.destroyForcibly();
        assertThat(call.waitFor()).isEqualTo(205);

        Files.delete(data.resolve("promote"));
        Files.writeString(
                data.resolve("postmaster.pid"), ProcessHandle.current().pid() + "\n");
        assertThat(call(SEGMENT, "pg_wal/RECOVERYXLOG").waitFor()).isOne();
    }

    private static String wayOut(Process call) {
        return call.errorReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains("the promotion waits"))
                .findFirst()
                .orElseThrow()
                .replaceFirst(".*: ", "");
    }

    private Process call(String... words) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(System.getProperty("tidemark.root") + "/deploy/bin/tidemark", "archive-get");
        builder.command().addAll(List.of(words));
        builder.environment().putAll(Map.of("TIDEMARK_JAVA", "/bin/false", "TIDEMARK_KEYS__MEMORY", data.toString()));
        return builder.directory(data.toFile()).start();
    }
}
