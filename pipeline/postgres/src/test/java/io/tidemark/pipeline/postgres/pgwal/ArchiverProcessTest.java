package io.tidemark.pipeline.postgres.pgwal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchiverProcessTest {

    @TempDir
    Path directory;

    private ArchiverProcess withChildren(String... titles) throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        Path processes = directory.resolve("proc");
        Files.writeString(data.resolve("postmaster.pid"), "7\n");
        Path task = Files.createDirectories(processes.resolve("7/task/7"));
        Files.createSymbolicLink(processes.resolve("7/cwd"), data);
        StringBuilder children = new StringBuilder();
        for (int i = 0; i < titles.length; i++) {
            Files.writeString(
                    Files.createDirectory(processes.resolve("1" + i)).resolve("cmdline"), titles[i] + " \0\0\0");
            children.append('1').append(i).append(' ');
        }
        Files.writeString(task.resolve("children"), children);
        return ArchiverProcess.of(data, processes);
    }

    @Test
    void primaryWithAnArchiver_runs() throws IOException {
        assertThat(withChildren("postgres: 17/main: walwriter", "postgres: 17/main: archiver last was 0001"))
                .isEqualTo(ArchiverProcess.RUNS);
    }

    @Test
    void primaryWithoutOne_isFound() throws IOException {
        assertThat(withChildren("postgres: walwriter", "postgres: app archiver [local] idle"))
                .isEqualTo(ArchiverProcess.MISSING);
    }

    @Test
    void standby_isUnknown() throws IOException {
        assertThat(withChildren("postgres: startup recovering 0001", "postgres: checkpointer"))
                .isEqualTo(ArchiverProcess.UNKNOWN);
    }
}
