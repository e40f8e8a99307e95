package io.tidemark.pipeline.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.OwnFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrivateFileTest {
    @TempDir
    Path directory;

    private Path file(String mode) throws IOException {
        Path file = directory.resolve("box.key");
        Files.write(file, new byte[32]);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        return file;
    }

    @Test
    void file_ofTheCallerAlone_isRead() throws IOException {
        assertThat(PrivateFile.read("key file", file("rw-------"), 65)).hasSize(32);
        assertThat(PrivateFile.read("key file", file("r--------"), 32)).hasSize(32);
    }

    @Test
    void fileThatOthersCanReadOrWrite_isRefused() throws IOException {
        for (String mode : new String[] {"rw----r--", "rw-----w-", "rw--w----", "rw-rw----", "rw------x"}) {
            Path file = file(mode);

            assertThatThrownBy(() -> PrivateFile.read("key file", file, 65))
                    .as(mode)
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("open to others");
        }
    }

    @Test
    void groupMayReadAFileOfRoot_asInPostgreSQL() {
        new OwnFile(Path.of("k"), 0, 0, 0100640).requirePrivate("key file");
        int caller = OwnFile.caller();
        if (caller != 0) {
            assertThatThrownBy(() -> new OwnFile(Path.of("k"), caller, 0, 0100640).requirePrivate("key file"))
                    .isInstanceOf(UsageError.class);
        }
        assertThatThrownBy(() -> new OwnFile(Path.of("k"), caller + 4711, 0, 0100600).requirePrivate("key file"))
                .hasMessageContaining("belongs to user");
        assertThatThrownBy(() -> new OwnFile(Path.of("k"), caller + 4711, 0, 0100600).requireTrusted("file"))
                .hasMessageContaining("belongs to user");
    }

    /** After {@code initdb -g}, pg_tde creates its key rings with mode 0640. */
    @Test
    void fileOfAServer_mayBeReadByTheGroupOfItsDataDirectory_andByNobodyElse() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));

        assertThat(PrivateFile.read("key ring", file("rw-r-----"), 65, data)).hasSize(32);
        for (String mode : new String[] {"rw-r--r--", "rw-rw----", "rw-----w-"}) {
            Path file = file(mode);
            assertThatThrownBy(() -> PrivateFile.read("key ring", file, 65, data))
                    .as(mode)
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("open to others");
        }
    }

    @Test
    void fileOfAServer_mayBelongToTheServerAndItsGroup_andToNoOther() {
        int server = OwnFile.caller() + 4711;
        OwnFile data = new OwnFile(Path.of("data"), server, 26, 040750);

        new OwnFile(Path.of("ring"), server, 26, 0100640).requirePrivateToServer("key ring", data);

        OwnFile closed = new OwnFile(Path.of("data"), server, 26, 040700);
        assertThatThrownBy(() ->
                        new OwnFile(Path.of("ring"), server, 26, 0100640).requirePrivateToServer("key ring", closed))
                .as("such a server makes no file for its group")
                .hasMessageContaining("open to others");
        assertThatThrownBy(() ->
                        new OwnFile(Path.of("ring"), server, 27, 0100640).requirePrivateToServer("key ring", data))
                .hasMessageContaining("open to others");
        assertThatThrownBy(() ->
                        new OwnFile(Path.of("ring"), server + 1, 26, 0100640).requirePrivateToServer("key ring", data))
                .hasMessageContaining("belongs to user");
    }

    @Test
    void file_thatIsMissingOrTooLong_isAKeyFailure() throws IOException {
        Path file = file("rw-------");

        assertThatThrownBy(() -> PrivateFile.read("key file", file, 31)).isInstanceOf(KeysFailed.class);
        assertThatThrownBy(() -> PrivateFile.read("key file", directory.resolve("no.key"), 31))
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining("does not exist");
    }
}
