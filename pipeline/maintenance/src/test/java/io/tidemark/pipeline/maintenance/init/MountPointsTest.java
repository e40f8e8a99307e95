package io.tidemark.pipeline.maintenance.init;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MountPointsTest {
    @TempDir
    Path host;

    private Path backup = Path.of("");

    @BeforeEach
    void resolve() throws IOException {
        backup = Files.createDirectory(host.toRealPath().resolve("back up"));
    }

    private MountPoints with(String table, String unit, String mounted) throws IOException {
        Path units = Files.createDirectories(host.resolve("units"));
        Files.writeString(units.resolve("backup.mount"), unit);
        return new MountPoints(
                Files.writeString(host.resolve("fstab"), table),
                List.of(units, host.resolve("none")),
                Files.writeString(host.resolve("mountinfo"), "22 1 8:1 / / rw - ext4 /dev/sda1 rw\n" + mounted));
    }

    private String point() {
        return backup.toString().replace(" ", "\\040");
    }

    private String mounted() {
        return "40 22 8:17 / " + point() + " rw,relatime - ext4 /dev/sdb1 rw\n";
    }

    @Test
    void repositoryOnAMountPointOfFstab_isRefused_whileNothingIsMounted() throws IOException {
        String table = "# disks\nUUID=1 / ext4 defaults 0 1\nUUID=2\t" + point()
                + "/\text4\tnoauto\t0 2\nUUID=3 none swap sw 0 0\n";

        MountPoints bare = with(table, "", "");
        assertThatThrownBy(() -> bare.requireMounted("local", backup.resolve("tidemark")))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("fstab mounts on " + backup + ", and nothing is mounted there");
        assertThatCode(() -> bare.requireMounted("local", host.resolve("elsewhere")))
                .doesNotThrowAnyException();
        MountPoints whole = with(table, "", mounted());
        assertThatCode(() -> whole.requireMounted("local", backup)).doesNotThrowAnyException();
    }

    @Test
    void mountUnitsOfSystemd_countAsWell() throws IOException {
        MountPoints bare = with("", "[Mount]\nWhat=nas:/backup\nWhere=" + host.toRealPath() + "/nas\n", "");

        assertThatThrownBy(() -> bare.requireMounted("local", host.resolve("nas/pg")))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("backup.mount");
    }
}
