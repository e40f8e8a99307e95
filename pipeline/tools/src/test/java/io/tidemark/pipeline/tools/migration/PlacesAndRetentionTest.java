package io.tidemark.pipeline.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A setting that says where backups are, or how long they stay, is translated or gets advice. */
final class PlacesAndRetentionTest {
    private static final String BARMAN = """
        [barman]
        barman_home = /var/lib/barman
        [ledger]
        conninfo = host=db1 dbname=postgres user=barman
        """;

    @TempDir
    Path directory;

    private Map<String, String> environment = Map.of();
    private final Map<String, String> advice = new HashMap<>();

    /** Returns the settings for repositories and retention, as {@code key=value}. */
    private List<String> imported(String text) throws IOException {
        MigrationResult migrated = new Migration(directory.resolve("tidemark.yaml"), null, "tidemark archive-push")
                .of(List.of(Files.writeString(directory.resolve("settings"), text)), environment);
        advice.clear();
        migrated.remarks().stream()
                .filter(remark -> !remark.advice().isEmpty())
                .forEach(remark -> advice.merge(remark.setting(), remark.advice(), String::concat));
        return ConfigurationReader.readAgain(
                        new EffectiveConfiguration.Text("new", migrated.configuration()),
                        List.of(),
                        Map.of(),
                        directory)
                .lines()
                .stream()
                .filter(line -> line.origin().isGiven() && line.key().matches("repository.*|.*retention.*"))
                .map(line -> line.key() + "=" + line.value())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"local-to-cloud", "postgres"})
    void barmanThatWritesToABucket_getsThatBucket_andNoDirectory(String method) throws IOException {
        environment = Map.of("AWS_ENDPOINT_URL", "https://s3.example.com");

        assertThat(imported(BARMAN + "backup_method = " + method + """

                basebackups_directory = s3://ledger-backups/pg
                wals_directory = s3://ledger-backups/pg
                aws_region = eu-west-3
                aws_profile = backup
                retention_policy = REDUNDANCY 3
                """))
                .containsOnly(
                        "repository.remote.s3.bucket=ledger-backups",
                        "repository.remote.s3.prefix=pg-tidemark/",
                        "repository.remote.s3.region=eu-west-3",
                        "repository.remote.s3.profile=backup",
                        "repository.remote.s3.endpoint=https://s3.example.com",
                        "cluster.ledger.retention.keep-last=3");
        assertThat(advice).doesNotContainKeys("basebackups_directory", "wals_directory", "aws_region");
    }

    @Test
    void barmanInOtherClouds_getsItsPlaceThere() throws IOException {
        assertThat(imported(BARMAN + "basebackups_directory = gs://ledger/pg\nwals_directory = gs://other/wal\n"))
                .contains("repository.google.gcs.bucket=ledger");
        assertThat(advice).containsKey("wals_directory");
        assertThat(imported(BARMAN + "basebackups_directory = https://acme.blob.core.windows.net/ledger/pg\n"))
                .contains("repository.azure.azure.account=acme", "repository.azure.azure.container=ledger");
    }

    @Test
    void barmanWithoutTheAddressOfItsCloud_getsNoDirectory() throws IOException {
        assertThat(imported(BARMAN + "backup_method = local-to-cloud\n")).isEmpty();
        assertThat(advice.get("backup_method")).contains("bucket");
    }

    @Test
    void serversInACloudAndOnADisk_areImportedOneAtATime() {
        assertThatThrownBy(() ->
                        imported(BARMAN + "basebackups_directory = s3://ledger/pg\n[shop]\nconninfo = host=db2\n"))
                .isInstanceOf(UsageError.class)
                .hasMessageContainingAll("ledger", "shop", "different");
    }

    @Test
    void barmanWithItsBackupsOnAnotherDisk_staysOnThatDisk() throws IOException {
        assertThat(imported(BARMAN + "basebackups_directory = /mnt/nas/base\nwals_directory = /mnt/fast/wal\n"))
                .containsOnly("repository.local.directory=/mnt/nas/base-tidemark");
        assertThat(advice).containsKey("wals_directory");
    }

    @Test
    void spilo_keepsItsBucket_andAsManyBackupsAndDays() throws IOException {
        assertThat(imported("WAL_S3_BUCKET=acme\nBACKUP_NUM_TO_RETAIN=5\nCLONE_WAL_S3_BUCKET=old\n"))
                .containsOnly(
                        "repository.remote.s3.bucket=acme",
                        "repository.remote.s3.prefix=tidemark/",
                        "cluster.main.retention.window=5d",
                        "cluster.main.retention.keep-within=5d",
                        "cluster.main.retention.keep-last=5");
        assertThat(advice).containsKey("CLONE_WAL_S3_BUCKET");
        assertThat(imported("WALG_FILE_PREFIX=/backup/wal-g\nBACKUP_NUM_TO_RETAIN=1\nDAYS_TO_RETAIN=9\n"))
                .contains("cluster.main.retention.window=9d", "cluster.main.retention.keep-last=2");
        assertThat(imported("WALG_FILE_PREFIX=/backup/wal-g\nBACKUP_NUM_TO_RETAIN=many\n"))
                .noneMatch(line -> line.contains("retention"));
        assertThat(advice).containsKey("BACKUP_NUM_TO_RETAIN");
    }

    @Test
    void rulesAndPlacesWithoutACounterpart_areNeverCalledUnneeded() throws IOException {
        imported("""
            export WALG_FILE_PREFIX=/backup/wal-g
            export WALG_RETAIN_FULL_BACKUPS=7
            export KEEP_DAYS=30
            wal-g delete retain FULL 7 --confirm
            """);
        assertThat(advice).containsKeys("WALG_RETAIN_FULL_BACKUPS", "KEEP_DAYS", "wal-g delete");

        imported("""
            [global]
            repo1-path=/backup/pgbackrest
            repo1-s3-bucket=forgotten
            repo1-retention-diff=4
            repo1-retention-archive=2
            [main]
            pg1-path=/data
            """);
        assertThat(advice).containsKeys("repo1-s3-bucket", "repo1-retention-diff", "repo1-retention-archive");
    }
}
