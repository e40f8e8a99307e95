package io.tidemark.pipeline.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.ServerUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command that restarts a server depends on who has started it. */
final class LocalServerTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0::/system.slice/postgresql-17.service | 4711 | sudo systemctl restart postgresql-17.service",
                "3:cpu:/;1:name=systemd:/system.slice/postgresql.service | 4711 | sudo systemctl restart postgresql.service",
                "0::/user.slice/user-26.slice/user@26.service/app.slice/db.service | 4711 | systemctl --user restart db.service",
                "0::/system.slice/crond.service | 812 | pg_ctl restart -D DATA",
                "0::/system.slice/postgresql-17.service | | pg_ctl restart -D DATA",
                "0::/user.slice/user-26.slice/session-3.scope | 4711 | pg_ctl restart -D DATA",
                "0::/ | 4711 | pg_ctl restart -D DATA"
            })
    void restartCommand_isSystemds_onlyForTheMainProcessOfAUnit(String groups, String main, String command)
            throws IOException {
        Path data = Files.createDirectory(root.resolve("data"));
        Files.writeString(data.resolve("postmaster.pid"), "4711\n");
        Files.writeString(
                Files.createDirectories(root.resolve("proc/4711")).resolve("cgroup"), groups.replace(';', '\n') + "\n");
        ServerUnit unit = new ServerUnit(
                root.resolve("proc"), asked -> Optional.ofNullable(main).map(pid -> "MainPID=" + pid + "\n"));

        assertThat(new LocalServer(data, "").restartCommand(unit)).isEqualTo(command.replace("DATA", data.toString()));
    }

    @Test
    void directoryThatDoesNotExist_isNotBlamedOnTheUser() {
        assertThatThrownBy(() -> LocalServer.find(Path.of("/nonexistent/data"), null))
                .isInstanceOfSatisfying(
                        UsageError.class,
                        error -> assertThat(error.hint().orElseThrow())
                                .contains("--data-directory", "restore")
                                .doesNotContain("sudo"));
    }
}
