package io.tidemark.pipeline.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a tool has two values for one setting, the import takes the one that the tool takes, and never keeps less. */
final class PrecedenceTest {
    private static final Path SAMPLES = Path.of(
            System.getProperty("tidemark.root"),
            "pipeline/tools/src/test/resources/io/tidemark/pipeline/tools/migration");

    @TempDir
    Path directory;

    private Map<String, String> environment = Map.of();
    private String cluster;
    private List<String> advice = List.of();

    /** Returns the settings of the new configuration that contain a word, as {@code key=value}. */
    private List<String> imported(String word, Path... files) throws IOException {
        MigrationResult migrated = new Migration(directory.resolve("tidemark.yaml"), cluster, "tidemark archive-push")
                .of(List.of(files), environment);
        advice = migrated.remarks().stream()
                .filter(remark -> !remark.advice().isEmpty())
                .map(remark -> remark.setting() + " " + remark.advice())
                .toList();
        Path file = file("read.yaml", migrated.configuration());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        return ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory).lines().stream()
                .filter(line -> line.origin().isGiven() && line.key().contains(word))
                .map(line -> line.key() + "=" + line.value())
                .toList();
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private List<String> retention(String text) throws IOException {
        return imported("retention", file("tool.conf", text));
    }

    @Test
    void stanzas_keepTheirOwnRetention() throws IOException {
        Path sample = SAMPLES.resolve("stanza-retention.conf");

        assertThat(imported("retention", sample))
                .containsOnly("cluster.ledger.retention.window=365d", "cluster.scratch.retention.window=3d");
        cluster = "ledger";
        assertThat(imported("retention", sample)).containsOnly("cluster.ledger.retention.window=365d");
    }

    @Test
    void stanzas_withBucketsOfTheirOwn_areImportedOneAtATime() throws IOException {
        Path sample = SAMPLES.resolve("stanza-buckets.conf");

        assertThatThrownBy(() -> imported("bucket", sample))
                .isInstanceOf(UsageError.class)
                .hasMessageContainingAll("alder", "birch", "repo1-s3-bucket");
        cluster = "alder";
        assertThat(imported("bucket", sample)).containsOnly("repository.repo1.s3.bucket=alder-backups");
    }

    @Test
    void sectionOfTheBackupCommand_counts() throws IOException {
        assertThat(imported("", SAMPLES.resolve("command-section.conf")))
                .contains("cluster.ledger.retention.window=21d", "backup.checkpoint=fast");
    }

    @Test
    void pgBackRest_prefersTheStanzaToACommand_andTheEnvironmentToBoth() throws IOException {
        String text = """
                [a:backup]
                repo1-retention-full=40
                [a]
                repo1-retention-full=30
                [b]
                repo1-retention-full=30
                [c]
                pg1-path=/c
                [global:backup]
                repo1-retention-full=20
                [global]
                repo1-retention-full-type=time
                repo1-retention-full=10
                """;

        assertThat(retention(text))
                .containsOnly(
                        "cluster.a.retention.window=40d",
                        "cluster.b.retention.window=30d",
                        "cluster.c.retention.window=20d");
        environment = Map.of("PGBACKREST_REPO1_RETENTION_FULL", "50");
        assertThat(retention(text)).hasSize(3).allMatch(line -> line.endsWith("=50d"));
    }

    @Test
    void backupAndExpire_withDifferentRules_giveTheLongerOne() throws IOException {
        assertThat(retention("""
                [global]
                repo1-retention-full-type=time
                repo1-retention-full=7
                [a:expire]
                repo1-retention-full=90
                """)).containsOnly("cluster.a.retention.window=90d");
    }

    @Test
    void pgBackRest_thatDoesNotExpireByItself_givesNoRule() throws IOException {
        assertThat(retention("""
                [global]
                repo1-retention-full-type=time
                repo1-retention-full=7
                expire-auto=n
                """)).isEmpty();
        assertThat(advice).anyMatch(line -> line.startsWith("expire-auto"));
    }

    @Test
    void repositoryThatCountsBackups_losesNothingByTheRuleOfAnother() throws IOException {
        assertThat(imported("retention", SAMPLES.resolve("count-and-time.conf")))
                .containsOnly("repository.repo1.retention.window=3d");
        assertThat(advice).anyMatch(line -> line.startsWith("repo2-retention-full counts full backups"));
    }

    @Test
    void rulesThatDifferByStanzaAndByRepository_giveEachRepositoryItsLongest() throws IOException {
        assertThat(retention("""
                [global]
                repo1-path=/near/pgbackrest
                repo1-retention-full-type=time
                repo1-retention-full=3
                repo2-path=/far/pgbackrest
                repo2-retention-full-type=time
                repo2-retention-full=30
                [a]
                repo2-retention-full=365
                [b]
                pg1-path=/b
                """))
                .containsOnly("repository.repo1.retention.window=3d", "repository.repo2.retention.window=365d");
        assertThat(advice).anyMatch(line -> line.startsWith("repo2-retention-full") && line.contains("keeps more"));
    }

    @Test
    void repositoryOfWalG_getsNoRuleOfPgBackRest() throws IOException {
        assertThat(imported("retention", SAMPLES.resolve("command-section.conf"), SAMPLES.resolve("wal-g.env")))
                .containsOnly("repository.repo1.retention.window=21d");
    }

    @Test
    void settingThatStanzasDisagreeAbout_isNotSetForAll() throws IOException {
        assertThat(imported(
                        "checkpoint", file("tool.conf", "[global]\nstart-fast=y\n[a]\nstart-fast=n\n[b]\npg1-path=/b")))
                .isEmpty();
        assertThat(advice).anyMatch(line -> line.startsWith("start-fast"));
    }

    @Test
    void barman_minimumRedundancy_isKeptBesideTheWholeWindow() throws IOException {
        assertThat(imported("retention", SAMPLES.resolve("barman-minimum.conf")))
                .containsOnly(
                        "cluster.ledger.retention.keep-last=5",
                        "cluster.ledger.retention.keep-within=7d",
                        "cluster.ledger.retention.window=7d");
    }

    @Test
    void barman_server_overridesTheCommonSection_alsoWithAnEmptyValue() throws IOException {
        assertThat(retention("""
                [barman]
                barman_home = /srv/barman
                retention_policy = REDUNDANCY 2
                minimum_redundancy = 4
                [a]
                conninfo = host=/run
                [b]
                retention_policy =
                [c]
                minimum_redundancy = 0
                """)).containsOnly("cluster.a.retention.keep-last=4", "cluster.c.retention.keep-last=2");
    }

    @Test
    void barman_sectionOfDefaults_isNoServer() throws IOException {
        assertThat(retention("""
                [DEFAULT]
                retention_policy = REDUNDANCY 9
                [barman]
                barman_home = /srv/barman
                retention_policy = REDUNDANCY 2
                [a]
                conninfo = host=/run
                """)).containsOnly("cluster.a.retention.keep-last=9");
    }

    @Test
    void barman_serverWithItsOwnDirectory_getsOneBesideIt() throws IOException {
        Path file = file("tool.conf", "[barman]\nbarman_home = /srv/barman\n[a]\nbackup_directory = /big/barman/a\n");

        assertThat(imported("repository", file)).containsOnly("repository.local.directory=/big/tidemark/a");
    }

    @Test
    void connectionOverTcp_worksAsBeforeOnThisHost_andIsExplainedForAnother() throws IOException {
        assertThat(imported("connection", SAMPLES.resolve("barman-localhost.conf")))
                .containsOnly("cluster.ledger.connection=host=localhost user=keeper dbname=postgres sslmode=prefer");

        imported("connection", SAMPLES.resolve("barman.conf"));
        assertThat(advice).filteredOn(line -> line.contains("sslmode=")).hasSize(1);
    }

    @Test
    void walG_prefersItsOwnNames_variablesToItsFile_andTheCommandToAll() throws IOException {
        Path variables = file("env", "WALG_S3_PREFIX=s3://new/db\nWALE_S3_PREFIX=s3://old/db\n");
        Path json = file("walg.json", "{\"WALG_S3_PREFIX\": \"s3://file/db\"}");
        Path server = file("postgresql.conf", "archive_command = 'WALG_S3_PREFIX=s3://command/db wal-g wal-push %p'\n");

        assertThat(imported("bucket", variables, json)).containsOnly("repository.remote.s3.bucket=new");
        environment = Map.of("WALG_S3_PREFIX", "s3://environment/db");
        assertThat(imported("bucket", server, variables)).containsOnly("repository.remote.s3.bucket=command");
    }
}
