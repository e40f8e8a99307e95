package io.tidemark.pipeline.restore.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FillingSettingsTest {
    @TempDir
    private Path data;

    private Path restored(String origin, ServerSetting... ofRecovery) throws IOException {
        List<ServerSetting> settings = FillingSettings.addedTo(List.of(ofRecovery), origin, 18);
        return Files.write(
                data.resolve("postgresql.auto.conf"),
                AutoConf.rewrite(origin.getBytes(StandardCharsets.UTF_8), settings, Set.of(), "restored")
                        .bytes());
    }

    @Test
    void linesOfTheOrigin_areHiddenDuringTheFilling_andCountAgainAfterIt() throws IOException {
        String origin = "fsync = 'off'\nrecovery_init_sync_method = 'syncfs'\nwork_mem = '7MB'\n";
        Path file = restored(origin);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(FillingSettings.NEEDED).allMatch(setting -> AutoConf.has(read(file), setting));

        TemporaryUntil.FILLED.removeIn(data);

        assertThat(file).hasContent(origin + "# restored\n");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(data.toFile().list()).hasSize(1);
    }

    @Test
    void lineThatTheOriginOrTheRecoveryHasToo_stays_alsoIfTheEndIsRepeated() throws IOException {
        Path file = restored("fsync = 'on'\n", new ServerSetting("recovery_prefetch", "off"));

        TemporaryUntil.FILLED.removeIn(data);
        TemporaryUntil.FILLED.removeIn(data);

        assertThat(file).hasContent("# restored\nrecovery_prefetch = 'off'\nfsync = 'on'\n");
    }

    @Test
    void fillingOfAnEarlierRelease_keepsItsLines_becauseTheyMayBeTheOrigins() throws IOException {
        Path file = Files.writeString(data.resolve("postgresql.auto.conf"), "fsync = 'on'\n");

        TemporaryUntil.FILLED.removeIn(data);

        assertThat(file).hasContent("fsync = 'on'\n");
    }

    private static String read(Path file) {
        return contentOf(file.toFile());
    }
}
