package io.tidemark.pipeline.daemon.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SocketPlaceTest {
    private static final Path HOME = Path.of("/home/postgres");

    @TempDir
    Path run;

    private Path place(Map<String, String> environment) {
        return SocketPlace.all(environment, run, HOME).get(0).directory();
    }

    @Test
    void place_isFoundByTheRule_theServicesDirectoryFirst() throws IOException {
        assertThat(place(Map.of("HOME", "/elsewhere"))).isEqualTo(HOME.resolve(".local/state/tidemark"));
        assertThat(place(Map.of("XDG_STATE_HOME", "/state"))).isEqualTo(Path.of("/state/tidemark"));
        Map<String, String> both = Map.of("XDG_STATE_HOME", "/state", "TIDEMARK_KEYS__MEMORY", "/memory");
        assertThat(place(both)).isEqualTo(Path.of("/memory"));
        assertThat(place(Map.of("XDG_STATE_HOME", "state", "TIDEMARK_KEYS__MEMORY", "memory")))
                .as("relative paths would be another place for each caller")
                .isEqualTo(HOME.resolve(".local/state/tidemark"));
        Path ofService = Files.createDirectory(run.resolve(Integer.toString(SocketPlace.uid())));
        assertThat(place(both)).isEqualTo(ofService);
        assertThat(SocketPlace.all(both, run, HOME)).hasSize(2);
    }

    @Test
    void user_withoutHome_isToldWhatToSet() {
        assertThatThrownBy(() -> SocketPlace.all(Map.of(), run, null))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("no place for the daemon's socket");
    }

    @Test
    void directory_thatOthersCanWrite_isRefused() throws IOException {
        SocketPlace place = new SocketPlace(run.resolve("state/tidemark"));
        place.requireOwn();
        place.make();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(place.directory())))
                .isEqualTo("rwx------");
        Files.setPosixFilePermissions(place.directory(), PosixFilePermissions.fromString("rwxrwx---"));
        assertThatThrownBy(place::requireOwn)
                .isInstanceOfSatisfying(
                        UsageError.class, error -> assertThat(error.hint()).contains("chmod go-w " + place.directory()))
                .hasMessageContaining("has mode 770");
    }

    @Test
    void path_thatNoSocketCanHave_isRefusedWithWhatToSet() {
        SocketPlace place = new SocketPlace(run.resolve("x".repeat(90)));
        assertThatThrownBy(place::make).isInstanceOf(UsageError.class).hasMessageContaining("106 are possible");
    }
}
