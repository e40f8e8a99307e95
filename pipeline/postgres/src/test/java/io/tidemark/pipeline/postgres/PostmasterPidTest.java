package io.tidemark.pipeline.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PostmasterPidTest {
    @TempDir
    Path data;

    private PostmasterPid written(String text) throws IOException {
        Files.writeString(data.resolve(PostmasterPid.NAME), text, StandardCharsets.ISO_8859_1);
        return PostmasterPid.read(data);
    }

    @Test
    void fileOfARunningServer_givesEachLine_althoughItsPathIsNotUtf8() throws IOException {
        PostmasterPid file =
                written("4711\n/srv/d\u00e4ta\n1790000000\n5433\n/run/postgresql\n*\n  5432001        32\nready   \n");

        assertThat(file.pid()).contains(4711L);
        assertThat(file.started()).contains(Instant.ofEpochSecond(1_790_000_000L));
        assertThat(file.port()).isEqualTo("5433");
        assertThat(file.socketDirectory()).isEqualTo("/run/postgresql");
        assertThat(file.sharedMemory()).isEqualTo("5432001        32");
        assertThat(file.isReady()).isTrue();
        assertThat(file.isStopping()).isFalse();
    }

    @Test
    void linesThatAreNotWrittenYet_areEmpty() throws IOException {
        PostmasterPid file = written("-4711\n");

        assertThat(file.pid()).contains(4711L);
        assertThat(file.started()).isEmpty();
        assertThat(file.port()).isEmpty();
        assertThat(file.isReady()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0\n", "\0\0\0\0", "99999999999999999999\n", "../1\n"})
    void damagedFirstLine_namesNoProcess(String text) throws IOException {
        assertThat(written(text).pid()).isEmpty();
    }
}
