package io.tidemark.pipeline.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.TidemarkException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SftpServerSettingsTest {

    private static final String LOGIN = "host=vault user=backup path=/srv/pg/ key=file:/key ";
    private static final String FINGERPRINT = SftpServerSettings.FINGERPRINT.example();

    @TempDir
    Path directory;

    private EffectiveConfiguration read(String settings) throws IOException {
        Path file = Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("tidemark.yaml"), ""),
                PosixFilePermissions.fromString("rw-------"));
        List<String> set = Stream.of(settings.split(" "))
                .map(setting -> "repository.far.sftp." + setting)
                .toList();
        return ConfigurationReader.read(file.toString(), set, Map.of(), directory);
    }

    private String place(String settings) throws IOException {
        return read(settings).configuration().repositories().get("far").place().of("prod");
    }

    @Test
    void place_isShownAsAUrl() throws IOException {
        assertThat(place(LOGIN + "known-hosts=/hosts")).isEqualTo("sftp://backup@vault/srv/pg/prod");
        assertThat(place(LOGIN + "known-hosts=/hosts host=fd00::1 port=2222 path=/"))
                .isEqualTo("sftp://backup@[fd00::1]:2222/prod");
    }

    /** The recovery sheet takes it from there. */
    @Test
    void fingerprint_isNotHiddenLikeAKey() throws IOException {
        assertThat(read(LOGIN + "fingerprint=" + FINGERPRINT).lines())
                .extracting(EffectiveConfiguration.Line::value)
                .contains(FINGERPRINT);
    }

    @Test
    void mistakes_areNamed() {
        Map.of(
                        LOGIN.strip(),
                        "expected exactly one of known-hosts and fingerprint",
                        LOGIN + "known-hosts=/hosts fingerprint=" + FINGERPRINT,
                        "expected exactly one of known-hosts and fingerprint",
                        LOGIN + "fingerprint=MD5:12:34",
                        "ssh-keygen -l",
                        LOGIN + "known-hosts=/hosts host=vault:22",
                        "without a user and a port",
                        LOGIN + "known-hosts=/hosts path=pg",
                        "sftp.path",
                        LOGIN + "known-hosts=/hosts port=0",
                        "sftp.port",
                        "host=vault user=backup path=/srv known-hosts=/hosts",
                        "sftp.key")
                .forEach((settings, said) -> assertThatThrownBy(() -> read(settings))
                        .as(settings)
                        .isInstanceOf(TidemarkException.class)
                        .hasMessageContaining(said));
    }
}
