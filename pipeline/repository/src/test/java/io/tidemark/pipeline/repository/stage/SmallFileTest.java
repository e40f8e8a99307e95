package io.tidemark.pipeline.repository.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SmallFileTest {
    private static final byte[] CONTENT = "new".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    @Test
    void create_writesTheContentWithItsPermissions() throws IOException {
        Path file = directory.resolve("key");

        SmallFile.create(file, CONTENT, "rw-------");

        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(permissions(file)).isEqualTo("rw-------");
    }

    @Test
    void create_whereAFileExists_leavesItAlone() throws IOException {
        Path file = Files.writeString(directory.resolve("key"), "old");

        assertThatThrownBy(() -> SmallFile.create(file, CONTENT, "rw-------"))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThat(file).hasContent("old");
    }

    @Test
    void createWhole_leavesNoTemporaryFile_alsoWhereAFileExists() throws IOException {
        Path file = directory.resolve("tidemark.yaml");

        SmallFile.createWhole(file, CONTENT, "rw-r-----");

        assertThatThrownBy(() -> SmallFile.createWhole(file, new byte[1], "rw-r-----"))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(permissions(file)).isEqualTo("rw-r-----");
        assertThat(names()).containsExactly("tidemark.yaml");
    }

    @Test
    void replace_keepsThePermissions_andLeavesNoTemporaryFile() throws IOException {
        Path file = Files.writeString(directory.resolve("1664_providers"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Files.writeString(directory.resolve(".1664_providers.tidemark"), "left by a process that was killed");

        SmallFile.replace(file, CONTENT);

        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(permissions(file)).isEqualTo("rw-r-----");
        assertThat(names()).containsExactly("1664_providers");
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
