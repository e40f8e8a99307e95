package io.tidemark.pipeline.restore.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A library counts as missing only if that is certain. */
final class HostLibrariesTest {
    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(strings = {"lib", "lib/postgresql", "lib64/pgsql"})
    void lacks_looksWherePostgresWould(String layout) throws IOException {
        Path directory = Files.createDirectories(home.resolve(layout));
        Files.createFile(directory.resolve("plpgsql.so"));
        Files.createFile(directory.resolve("vector.so"));
        HostLibraries host = HostLibraries.of(home.resolve("bin"), "");

        assertThat(Stream.of("vector", "vector.so", "$libdir/vector", directory + "/vector"))
                .noneMatch(host::lacks);
        assertThat(Stream.of("citus", "$libdir/citus", directory + "/citus.so")).allMatch(host::lacks);
        assertThat(HostLibraries.of(home.resolve("bin"), "/opt/lib:$libdir").lacks("citus"))
                .isFalse();
    }

    @Test
    void lacks_withoutAKnownInstallation_saysNo() {
        assertThat(HostLibraries.of(null, "").lacks("citus")).isFalse();
        assertThat(HostLibraries.of(home.resolve("bin"), "").lacks("$libdir/citus"))
                .isFalse();
    }
}
