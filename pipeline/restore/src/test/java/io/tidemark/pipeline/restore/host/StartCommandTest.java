package io.tidemark.pipeline.restore.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination.Lineage;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.run.Requests;
import io.tidemark.pipeline.restore.run.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command that starts the restored server, for the directories of different PostgreSQL packages. */
final class StartCommandTest {
    private static final Header STOPPED =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");

    private final TestRepository repository = new TestRepository();

    @TempDir
    private Path scratch;

    private Path target;

    @BeforeEach
    void place() throws IOException {
        target = scratch.toRealPath().resolve("data");
    }

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    private String command(TestBackup backup, Lineage lineage) {
        backup.store(repository);
        repository.wal(1, 3, 4);
        RestoreRequest latest = RestoreRequest.latest(target);
        RestorePlan plan = Running.plan(
                repository,
                Requests.of(
                        target,
                        latest.goal().target(),
                        latest.goal().inclusion(),
                        latest.destination().action(),
                        lineage,
                        null,
                        null,
                        null,
                        null,
                        latest.destination().locations(),
                        latest.destination().keys()));
        Running.run(plan);
        return new StartCommand(scratch.resolve("etc")).of(plan);
    }

    @Test
    void clusterOfDebians_isStartedByDebiansCommand() throws IOException {
        Path configuration = Files.createDirectories(scratch.resolve("etc/17/main"));
        Files.createDirectories(scratch.resolve("etc/17/other"));
        Files.writeString(configuration.resolve("postgresql.conf"), "port = 5432\ndata_directory = '" + target + "'\n");

        assertThat(command(TestBackup.ofDirectory(STOPPED), Lineage.SAME_CLUSTER))
                .isEqualTo("pg_ctlcluster 17 main start");
        assertThat(target.resolve("postgresql.conf")).doesNotExist();
    }

    /** Debian's configuration names the origin's directory, so a server that reads it would start there. */
    @Test
    void copyOfAClusterWithItsConfigurationElsewhere_startsWithASmallOneOfItsOwn() throws IOException {
        assertThat(command(TestBackup.ofDirectory(STOPPED), Lineage.COPY))
                .endsWith("pg_ctl start -D " + target + " -o '-p 5433'");
        assertThat(target.resolve("postgresql.conf")).exists();
        assertThat(target.resolve("pg_hba.conf")).content().contains("local all all peer");
        assertThat(target.resolve("pg_ident.conf")).exists();
    }

    @Test
    void configurationOfTheBackup_isNotReplaced() throws IOException {
        assertThat(command(
                        TestBackup.ofDirectory(STOPPED)
                                .file("postgresql.conf", "port = 5432")
                                .file("pg_hba.conf", "local all all trust"),
                        Lineage.COPY))
                .endsWith(" -o '-p 5433'");
        assertThat(target.resolve("postgresql.conf")).hasContent("port = 5432");
        assertThat(target.resolve("pg_ident.conf")).doesNotExist();
    }

    @Test
    void configurationElsewhere_isNamedAsTheServerThatWasThereHadIt() throws IOException {
        Path old = Files.createDirectories(scratch.toRealPath().resolve("data.old-20261127T080000Z"));
        Files.writeString(
                old.resolve("postmaster.opts"),
                "/usr/lib/postgresql/17/bin/postgres \"-D\" \"/x\" \"-c\" \"config_file=/srv/my conf/postgresql.conf\"\n");

        assertThat(command(TestBackup.ofDirectory(STOPPED), Lineage.SAME_CLUSTER))
                .endsWith(" -o '-c config_file=\"/srv/my conf/postgresql.conf\"'");
    }
}
