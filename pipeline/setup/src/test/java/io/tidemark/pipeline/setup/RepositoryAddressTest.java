package io.tidemark.pipeline.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RepositoryAddressTest {
    private static final Path HERE = Path.of("/home/postgres");

    @Test
    void sftpAddress_hasUserHostPortAndPath() {
        assertThat(RepositoryAddress.parse("sftp://backup@vault/srv/pg/", HERE).settings())
                .isEqualTo(Map.of("sftp.user", "backup", "sftp.host", "vault", "sftp.path", "/srv/pg"));
        assertThat(RepositoryAddress.parse("sftp://me@corp@[fd00::1]:2222/srv", HERE)
                        .settings())
                .isEqualTo(Map.of(
                        "sftp.user", "me@corp", "sftp.host", "fd00::1", "sftp.port", "2222", "sftp.path", "/srv"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sftp://vault/srv",
                "sftp://me@vault",
                "sftp://me@vault:/srv",
                "sftp://me@vault/~/pg",
                "sftp://me:hush@vault/srv"
            })
    void sftpAddress_withAMistake_isRefusedAndNotRepeated(String text) {
        assertThatThrownBy(() -> RepositoryAddress.parse(text, HERE))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("expected sftp://USER@HOST/PATH")
                .hasMessageNotContaining("hush");
    }

    /** The user would believe that the backups are somewhere else. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3:/backups",
                "s3:backups",
                "s3//backups",
                "gs;//backups",
                "backup@vault:/srv",
                "~/backups",
                "ftp://vault"
            })
    void mistypedAddress_isNotTakenForADirectory(String text) {
        assertThatThrownBy(() -> RepositoryAddress.parse(text, HERE))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("neither a directory nor the URL");
    }

    @ParameterizedTest
    @CsvSource({
        "backups, /home/postgres/backups",
        "./s3:backups, /home/postgres/s3:backups",
        "/mnt/a:b//c/, /mnt/a:b/c",
        "../backups, /home/backups"
    })
    void directory_isMadeAbsolute(String text, String directory) {
        assertThat(RepositoryAddress.parse(text, HERE).settings()).containsEntry("directory", directory);
    }
}
