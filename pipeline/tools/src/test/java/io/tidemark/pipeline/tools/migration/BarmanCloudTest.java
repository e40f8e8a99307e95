package io.tidemark.pipeline.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Translates the calls of Barman's programs for clouds. */
final class BarmanCloudTest {
    private static final String AZURE =
            "--cloud-provider azure-blob-storage https://shopbackups.blob.core.windows.net/postgres/barman shop";

    @TempDir
    Path directory;

    private MigrationResult migrated(@Nullable String cluster, Map<String, String> environment, String... texts)
            throws IOException {
        List<Path> files = new ArrayList<>();
        for (String text : texts) {
            files.add(Files.writeString(directory.resolve("file" + files.size()), text));
        }
        return new Migration(directory.resolve("tidemark.yaml"), cluster, "tidemark archive-push")
                .of(files, environment);
    }

    private static String archiving(String command) {
        return "data_directory = '/srv/pg'\narchive_command = '" + command + " %p'\n";
    }

    /** Reads the new configuration with Tidemark's own reader. */
    private List<String> settings(MigrationResult migrated) throws IOException {
        Path file = Files.writeString(directory.resolve("read.yaml"), migrated.configuration());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        return ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory).lines().stream()
                .filter(line -> line.origin().isGiven()
                        && !line.key().startsWith("keys.")
                        && !line.key().endsWith("data-directory"))
                .map(line -> line.key().replaceFirst("^repository\\.\\w+\\.", "") + "="
                        + line.value().replace(directory + "/", ""))
                .toList();
    }

    private static List<String> advice(MigrationResult migrated) {
        return migrated.remarks().stream()
                .filter(remark -> !remark.advice().isEmpty())
                .map(Remark::setting)
                .toList();
    }

    /** Runs the command that copies a secret, and returns the content of the new file. */
    private String copied(MigrationResult migrated, String name) throws IOException, InterruptedException {
        String command = migrated.commands().stream()
                .filter(one -> one.contains(name))
                .findFirst()
                .orElseThrow();
        assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
        return Files.readString(directory.resolve(name)).strip();
    }

    @Test
    void s3_fromArchiveCommandAndCrontab_keepsPlaceKeyConnectionAndRetention() throws Exception {
        MigrationResult migrated = migrated(
                null,
                Map.of(),
                archiving(
                        "barman-cloud-wal-archive -z --endpoint-url https://minio.example.com:9000 -e AES256 s3://pg-backups/barman/ shop"),
                """
            AWS_ACCESS_KEY_ID=the-id
            AWS_SECRET_ACCESS_KEY=hidden
            # 0 1 * * * barman-cloud-backup s3://old shop
            0 2 * * * /usr/bin/barman-cloud-backup -J4 -U backup --port=5433 --immediate-checkpoint --tags a,b c,d -z s3://pg-backups/barman shop >>/tmp/log 2>&1
            0 5 * * * barman-cloud-backup-delete -r 'RECOVERY WINDOW OF 2 WEEKS' -m 3 s3://pg-backups/barman shop
            0 6 * * * barman-cloud-backup-delete --dry-run -r 'REDUNDANCY 9' s3://pg-backups/barman shop
            """);

        assertThat(settings(migrated))
                .containsOnly(
                        "s3.bucket=pg-backups",
                        "s3.prefix=tidemark/",
                        "s3.endpoint=https://minio.example.com:9000",
                        "s3.encryption=s3",
                        "s3.access-key=file:remote.id",
                        "s3.secret-key=file:remote.secret",
                        "backup.checkpoint=fast",
                        "cluster.shop.connection=port=5433 user=backup dbname=postgres",
                        "cluster.shop.retention.window=2w",
                        "cluster.shop.retention.keep-within=2w",
                        "cluster.shop.retention.keep-last=3");
        assertThat(advice(migrated)).as("the second is the rule of a dry run").containsExactly("--tags", "-r");
        assertThat(migrated.archiveCommands().get(0).command()).contains("shop %p && tidemark archive-push");
        assertThat(migrated.toString()).doesNotContain("hidden");
        assertThat(copied(migrated, "remote.secret")).isEqualTo("hidden");
    }

    @Test
    void azure_takesItsCredentialsInBarmansOrder() throws Exception {
        String server = archiving("barman-cloud-wal-archive " + AZURE);
        String both = "export AZURE_STORAGE_KEY=a2V5\nexport AZURE_STORAGE_SAS_TOKEN='sv=1&sig=hidden'\n";
        MigrationResult signed = migrated(null, Map.of(), server, both);
        assertThat(settings(signed))
                .containsOnly(
                        "azure.account=shopbackups",
                        "azure.container=postgres",
                        "azure.prefix=tidemark/",
                        "azure.sas=file:azure.azure-sas");
        assertThat(copied(signed, "azure.azure-sas")).isEqualTo("sv=1&sig=hidden");

        MigrationResult string = migrated(
                null,
                Map.of(),
                server,
                both
                        + "AZURE_STORAGE_CONNECTION_STRING=\"AccountName=shopbackups;AccountKey=aGlk/GVuLg==;EndpointSuffix=core.windows.net\"\n");
        assertThat(settings(string)).contains("azure.key=file:azure.azure-key");
        assertThat(string.toString()).doesNotContain("aGlk");
        assertThat(copied(string, "azure.azure-key")).isEqualTo("aGlk/GVuLg==");

        assertThat(settings(migrated(null, Map.of("AZURE_STORAGE_KEY", "a2V5"), server)))
                .contains("azure.key=file:azure.azure-key");
        assertThat(settings(migrated(
                        null,
                        Map.of(),
                        archiving("barman-cloud-wal-archive --credential managed-identity " + AZURE),
                        both)))
                .contains("azure.identity=managed");
        assertThat(advice(migrated(
                        null, Map.of(), archiving("barman-cloud-wal-archive --azure-credential=azure-cli " + AZURE))))
                .contains("--azure-credential");
    }

    @Test
    void azure_inAnEmulator_hasItsAccountInThePath() throws IOException {
        MigrationResult migrated = migrated(
                null,
                Map.of(),
                archiving(
                        "AZURE_STORAGE_KEY=aGlkZGVu barman-cloud-wal-archive --cloud-provider=azure-blob-storage http://127.0.0.1:10000/account/postgres shop"));

        assertThat(settings(migrated))
                .contains("azure.endpoint=http://127.0.0.1:10000", "azure.account=account", "azure.container=postgres");
        assertThat(migrated.toString()).doesNotContain("aGlkZGVu");
    }

    @Test
    void google_inAScriptOrAWrapper_keepsBucketAndCredentials() throws IOException {
        MigrationResult migrated = migrated(
                null,
                Map.of(),
                archiving(
                        "pg_tde_archive_decrypt %f %p \"barman-cloud-wal-archive --cloud-provider google-cloud-storage gs://shop-backups/pg shop %%p\" #"),
                """
            #!/bin/sh
            export GOOGLE_APPLICATION_CREDENTIALS=/etc/barman/gcs.json
            barman-cloud-backup --cloud-provider google-cloud-storage --kms-key-name projects/a \\
                -d 'host=db password=hidden' https://console.cloud.google.com/storage/browser/shop-backups/pg shop
            barman-cloud-backup-delete -r 'REDUNDANCY 1' gs://shop-backups/pg "$SERVER"
            """);

        assertThat(settings(migrated))
                .containsOnly(
                        "gcs.bucket=shop-backups",
                        "gcs.prefix=pg-tidemark/",
                        "gcs.credentials=file:/etc/barman/gcs.json");
        assertThat(advice(migrated)).contains("--kms-key-name", "-d", "barman-cloud-backup-delete");
        assertThat(migrated.toString()).doesNotContain("hidden");
    }

    @Test
    void servers_withDifferentDestinations_areImportedOneByOne() throws IOException {
        String script = "barman-cloud-backup -P ops s3://one shop\nbarman-cloud-backup s3://two crm\n";

        assertThatThrownBy(() -> migrated(null, Map.of(), script))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("shop, crm have different destinations");
        assertThat(settings(migrated("shop", Map.of(), script)))
                .containsOnly("s3.bucket=one", "s3.prefix=tidemark/", "s3.profile=ops");
    }
}
