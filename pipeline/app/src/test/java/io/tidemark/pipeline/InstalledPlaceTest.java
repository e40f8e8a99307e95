package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InstalledPlaceTest {
    @TempDir
    Path directory;

    @Test
    void launcher_whereVersionsLieBesideEachOther_isNamedByTheLink() throws IOException {
        Path old = launcher("0.1");
        Path next = launcher("0.2");
        assertThat(InstalledPlace.lasting(old)).as("without a link").isEqualTo(old);

        Path link = Files.createSymbolicLink(directory.resolve("current"), Path.of("0.2"));

        assertThat(InstalledPlace.lasting(next)).isEqualTo(link.resolve("bin/tidemark"));
        assertThat(InstalledPlace.lasting(old))
                .as("a command that an update has overtaken")
                .isEqualTo(link.resolve("bin/tidemark"));
    }

    @Test
    void launcher_besideALinkToSomethingElse_isNamedByItsOwnPath() throws IOException {
        Path launcher = launcher("tidemark");
        Files.createSymbolicLink(directory.resolve("current"), Files.createDirectory(directory.resolve("java")));

        assertThat(InstalledPlace.lasting(launcher)).isEqualTo(launcher);
    }

    private Path launcher(String version) throws IOException {
        Path file = Files.createDirectories(directory.resolve(version).resolve("bin"))
                .resolve("tidemark");
        return Files.createFile(
                file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    }
}
