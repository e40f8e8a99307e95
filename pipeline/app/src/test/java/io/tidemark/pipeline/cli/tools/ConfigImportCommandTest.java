package io.tidemark.pipeline.cli.tools;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigImportCommandTest {
    @TempDir
    Path directory;

    private TestCommands bench;

    @BeforeEach
    void open() throws IOException {
        bench = new TestCommands(directory);
        Files.writeString(directory.resolve("pgbackrest.conf"), """
                [global]
                repo1-path=/var/lib/pgbackrest
                log-level-file=info
                archive-push-queue-max=1GiB
                [main]
                pg1-path=/data
                """);
        Files.writeString(
                directory.resolve("postgresql.conf"), "archive_command = 'pgbackrest --stanza=main archive-push %p'\n");
    }

    @Test
    void configuration_goesToStandardOutput_andTheStepsToStandardError() {
        Ended ended = bench.run("config", "import", "pgbackrest.conf", "postgresql.conf");

        assertThat(ended.code()).as(ended.err()).isEqualTo(ExitCode.DONE);
        assertThat(ended.out()).startsWith("""
                cluster:
                  main:
                    data-directory: /data    # pgbackrest.conf:6 pg1-path
                repository:
                  repo1:
                    directory: /var/lib/tidemark    # pgbackrest.conf:2 repo1-path
                keys:
                """);
        assertThat(ended.err())
                .contains(
                        directory + "/pgbackrest.conf:4: archive-push-queue-max lets pgBackRest drop WAL",
                        "/pgbackrest.conf: no longer needed: log-level-file (line 3)\n",
                        "  tidemark init\n",
                        "  archive_command = 'pgbackrest --stanza=main archive-push %p && /opt/tidemark/bin/tidemark"
                                + " archive-push %p'\n");
    }

    @Test
    void archiveCommandOfAlterSystem_isFoundUnasked_andWinsInAnyOrder() throws IOException {
        Files.writeString(directory.resolve("postgresql.auto.conf"), "archive_command = 'wal-g wal-push %p'\n");
        assertThat(List.of(
                        bench.run("config", "import", "pgbackrest.conf", "postgresql.conf")
                                .err(),
                        bench.run("config", "import", "pgbackrest.conf", "postgresql.auto.conf", "postgresql.conf")
                                .err()))
                .allSatisfy(said -> assertThat(said).contains("archive_command = 'wal-g wal-push %p && "));
    }

    @Test
    void archiveCommandOfAlterSystem_isFoundInTheDataDirectory_orItsAbsenceIsReported() throws IOException {
        Path data = directory.resolve("data");
        Files.writeString(directory.resolve("postgresql.conf"), "data_directory = '" + data + "'\n");
        assertThat(bench.run("config", "import", "postgresql.conf").err())
                .contains(data + "/postgresql.auto.conf", "SHOW archive_command");

        Files.writeString(
                Files.createDirectory(data).resolve("postgresql.auto.conf"), "archive_command = 'wal-g wal-push %p'\n");
        assertThat(bench.run("config", "import", "postgresql.conf").err())
                .contains("archive_command = 'wal-g wal-push %p && ")
                .doesNotContain("SHOW archive_command");
    }

    @Test
    void newFile_isWrittenWhole_andNoOtherIsOverwritten() throws IOException {
        Ended ended = bench.run("config", "import", "pgbackrest.conf", "--out", "tidemark.yaml");

        assertThat(ended.code()).as(ended.err()).isEqualTo(ExitCode.DONE);
        assertThat(bench.run("config", "show", "--config", "tidemark.yaml").out())
                .contains("cluster.main.data-directory: /data\n", "repository.repo1.directory: /var/lib/tidemark\n");
        String text = Files.readString(directory.resolve("tidemark.yaml"));
        Ended again = bench.run("config", "import", "pgbackrest.conf", "--cluster", "other", "--out", "tidemark.yaml");
        assertThat(again.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(again.err()).contains("tidemark.yaml exists, and is not overwritten");
        assertThat(Files.readString(directory.resolve("tidemark.yaml"))).isEqualTo(text);
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).as("nothing unfinished").hasSize(3);
        }
        assertThat(bench.run("config", "import", "pgbackrest.conf", "--out", "no/tidemark.yaml"))
                .extracting(Ended::code)
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void json_hasTheSame() {
        JsonObject all = JsonParser.parseString(bench.run("config", "import", "pgbackrest.conf", "--json")
                        .out())
                .getAsJsonObject();

        assertThat(all.get("configuration").getAsString()).startsWith("cluster:\n");
        assertThat(all.getAsJsonArray("remarks")
                        .get(1)
                        .getAsJsonObject()
                        .get("setting")
                        .getAsString())
                .isEqualTo("archive-push-queue-max");
        assertThat(all.getAsJsonArray("commands").asList()).hasSize(4);
        assertThat(all.keySet()).containsAll(List.of("archive_commands"));
    }
}
