package io.tidemark.pipeline.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Translates sample configurations of other tools in the forms in which people write them. */
final class MigrationTest {
    private static final Path SAMPLES = Path.of(
            System.getProperty("tidemark.root"),
            "pipeline/tools/src/test/resources/io/tidemark/pipeline/tools/migration");

    private static final String PUSH = "/opt/tidemark/bin/tidemark archive-push";

    @TempDir
    Path directory;

    private MigrationResult migrated(Map<String, String> environment, String... samples) {
        return new Migration(directory.resolve("tidemark.yaml"), null, PUSH)
                .of(List.of(samples).stream().map(SAMPLES::resolve).toList(), environment);
    }

    private MigrationResult migrated(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("settings"), text);
        return new Migration(directory.resolve("tidemark.yaml"), null, PUSH).of(List.of(file), Map.of());
    }

    /** Reads the new configuration with Tidemark's own reader, and returns its settings without defaults. */
    private Map<String, String> settings(MigrationResult migrated) throws IOException {
        Path file = Files.writeString(directory.resolve("read.yaml"), migrated.configuration());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        EffectiveConfiguration read = ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory);
        Map<String, String> settings = new TreeMap<>();
        read.lines().stream()
                .filter(line -> line.origin().isGiven() && !line.key().startsWith("keys."))
                .forEach(line -> settings.put(line.key(), line.value().replace(directory + "/", "")));
        return settings;
    }

    private static List<String> advice(MigrationResult migrated) {
        return migrated.remarks().stream()
                .filter(remark -> !remark.advice().isEmpty())
                .map(remark -> remark.place().replaceFirst(".*/", "") + " " + remark.setting())
                .toList();
    }

    @Test
    void pgBackRest_withADirectoryAndABucket_keepsBoth() throws IOException {
        MigrationResult migrated = migrated(Map.of(), "pgbackrest.conf", "postgresql.conf");

        assertThat(settings(migrated))
                .containsOnly(
                        Map.entry("cluster.shop-db.data-directory", "/var/lib/postgresql/17/main"),
                        Map.entry("cluster.shop-db.connection", "host=/var/run/postgresql port=5433 dbname=postgres"),
                        Map.entry("repository.repo2.retention.window", "30d"),
                        Map.entry("repository.repo1.directory", "/var/lib/tidemark"),
                        Map.entry("repository.repo2.s3.bucket", "shop-backups"),
                        Map.entry("repository.repo2.s3.prefix", "tidemark/shop/"),
                        Map.entry("repository.repo2.s3.region", "eu-central-1"),
                        Map.entry("repository.repo2.s3.access-key", "file:repo2.id"),
                        Map.entry("repository.repo2.s3.secret-key", "file:repo2.secret"),
                        Map.entry("backup.checkpoint", "fast"),
                        Map.entry("compression.level", "3"));
        assertThat(advice(migrated))
                .containsExactly("pgbackrest.conf:4 repo1-retention-full", "pgbackrest.conf:14 repo2-cipher-pass");
        assertThat(migrated.archiveCommands())
                .extracting(MigrationResult.SideBySide::command)
                .containsExactly("pgbackrest --stanza=Shop_DB archive-push %p && " + PUSH + " --config "
                        + directory.resolve("tidemark.yaml") + " %p");
    }

    @Test
    void pgBackRest_withAnotherStoreThanAmazons_keepsAddressAndPort() throws IOException {
        MigrationResult migrated = migrated(Map.of(), "pgbackrest-minio.conf");

        assertThat(settings(migrated))
                .containsEntry("repository.repo1.s3.endpoint", "https://minio.example.com:9000")
                .containsEntry("repository.repo1.s3.addressing", "path")
                .containsEntry("repository.repo1.s3.prefix", "tidemark/")
                .containsEntry("cluster.main.backup.prefer", "standby")
                .containsEntry("cluster.main.retention.window", "14d");
        assertThat(advice(migrated))
                .containsExactly(
                        "pgbackrest-minio.conf:11 repo1-storage-verify-tls",
                        "pgbackrest-minio.conf:14 archive-push-queue-max",
                        "pgbackrest-minio.conf:15 tls-server-address",
                        "pgbackrest-minio.conf:20 pg2-host",
                        "pgbackrest-minio.conf:21 pg2-path");
    }

    @Test
    void pgBackRest_inTheEnvironment_overridesTheFile() throws IOException {
        MigrationResult migrated = migrated(
                Map.of("PGBACKREST_REPO2_S3_BUCKET", "other", "PGBACKREST_REPO2_S3_KEY", "id", "HOME", "/root"),
                "pgbackrest.conf");

        assertThat(settings(migrated)).containsEntry("repository.repo2.s3.bucket", "other");
        assertThat(migrated.commands())
                .contains("(umask 077 && printenv PGBACKREST_REPO2_S3_KEY > " + directory.resolve("repo2.id") + ")");
    }

    /** {@code install -d} would give a directory such as /tmp to postgres alone. */
    @Test
    void directoryOfTheNewFile_thatOthersMayUse_keepsItsOwnerAndMode() throws IOException {
        assertThat(migrated(Map.of(), "pgbackrest.conf").commands())
                .filteredOn(command -> command.startsWith("install -d"))
                .singleElement()
                .asString()
                .contains("tidemark")
                .doesNotContain(directory + " ");
    }

    @Test
    void walG_isReadFromAScriptAndFromJson() throws IOException {
        MigrationResult script = migrated(Map.of(), "wal-g.env");

        assertThat(settings(script))
                .containsOnly(
                        Map.entry("cluster.main.data-directory", "/var/lib/postgresql/17/main"),
                        Map.entry(
                                "cluster.main.connection",
                                "host=/var/run/postgresql port=5433 user=postgres passfile=main.pgpass dbname=postgres"),
                        Map.entry("repository.remote.s3.bucket", "shop-wal"),
                        Map.entry("repository.remote.s3.prefix", "production/tidemark/"),
                        Map.entry("repository.remote.s3.region", "eu-west-3"),
                        Map.entry("repository.remote.s3.access-key", "file:remote.id"),
                        Map.entry("repository.remote.s3.secret-key", "file:remote.secret"),
                        Map.entry("limits.upload", "100MiB"));
        assertThat(advice(script)).containsExactly("wal-g.env:10 WALG_LIBSODIUM_KEY");
        assertThat(settings(migrated(Map.of(), "walg.json")))
                .containsEntry("repository.remote.s3.endpoint", "http://10.0.0.5:9000")
                .containsEntry("repository.remote.s3.addressing", "path")
                .containsEntry("compression.level", "3");
    }

    @Test
    void barman_withAFileForEachServer_givesAClusterForEach() throws IOException {
        MigrationResult migrated = migrated(Map.of(), "barman.conf");

        assertThat(settings(migrated))
                .containsOnly(
                        Map.entry(
                                "cluster.crm.connection",
                                "host=db2.example.com user=barman dbname=postgres sslmode=verify-full"),
                        Map.entry("cluster.crm.retention.keep-last", "3"),
                        Map.entry("cluster.crm.backup.max-age", "1d"),
                        Map.entry(
                                "cluster.shop.connection",
                                "host=db1.example.com user=streaming_barman dbname=postgres passfile=shop.pgpass"),
                        Map.entry("cluster.shop.receive.in-daemon", "true"),
                        Map.entry("cluster.shop.retention.window", "4w"),
                        Map.entry("cluster.shop.retention.keep-within", "4w"),
                        Map.entry("cluster.shop.retention.keep-last", "2"),
                        Map.entry("cluster.shop.backup.max-age", "1d"),
                        Map.entry("repository.local.directory", "/var/lib/tidemark"),
                        Map.entry("backup.checkpoint", "fast"),
                        Map.entry("backup.max-rate", "40000KiB"));
        assertThat(advice(migrated))
                .contains(
                        "barman.conf:5 barman_home",
                        "barman.conf:13 post_backup_script",
                        "shop.conf:8 streaming_archiver");
    }

    @Test
    void patroni_withPerconasWrapper_keepsItAndArchivesBehindIt() throws IOException {
        MigrationResult migrated = migrated(Map.of(), "patroni.yml", "pgbackrest.conf");

        assertThat(settings(migrated)).containsEntry("cluster.shop-db.data-directory", "/var/lib/postgresql/17/main");
        assertThat(migrated.archiveCommands().get(0).command())
                .startsWith("pg_tde_archive_decrypt %f %p \"pgbackrest --stanza=shop archive-push %%p\" && " + PUSH);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pgbackrest.conf",
                "pgbackrest-minio.conf",
                "wal-g.env",
                "walg.json",
                "barman.conf",
                "patroni.yml"
            })
    void noSecret_isShown_andTheCommandsPutEachIntoItsFile(String sample) throws Exception {
        MigrationResult migrated = migrated(Map.of(), sample);

        assertThat(migrated.toString())
                .doesNotContain("s3cr3t", "c1pher", "pa55word", "AKIA", "importminio", "thisIsTheSodium");
        for (String command : migrated.commands()) {
            if (command.startsWith("(umask") && !command.contains("urandom")) {
                Process shell = new ProcessBuilder("sh", "-c", command)
                        .redirectErrorStream(true)
                        .start();
                assertThat(shell.waitFor(30, TimeUnit.SECONDS)).isTrue();
                Path made = Path.of(command.replaceAll(".*> (.*)\\)", "$1"));
                assertThat(Files.readString(made))
                        .as(command)
                        .matches(
                                switch (made.getFileName().toString()) {
                                    case "repo2.id", "remote.id" -> "(AKIAIMPORTEXAMPLE00[12]|importminio)\n";
                                    case "repo1.id" -> "importminio\n";
                                    case "main.pgpass" -> "\\*:\\*:\\*:\\*:pa55wordOfTheExample\n";
                                    default -> "(s3cr3t/Of\\+The[12]mport/Example/0123456789ab|importminiosecret)\n";
                                });
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(made)))
                        .isEqualTo("rw-------");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pgbackrest.conf", "wal-g.env", "walg.json"})
    void files_savedByWindowsOrEditors_giveTheSameResult(String sample) throws IOException {
        String text = Files.readString(SAMPLES.resolve(sample));
        Map<String, String> expected = settings(migrated(text));

        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Path file =
                    Files.write(directory.resolve("saved"), ("\ufeff" + text.replace("\n", "\r\n")).getBytes(charset));
            MigrationResult saved =
                    new Migration(directory.resolve("tidemark.yaml"), null, PUSH).of(List.of(file), Map.of());

            assertThat(settings(saved)).as(charset.name()).isEqualTo(expected);
        }
    }

    @Test
    void fileInLatin1_isRead_unlessAValueHasSuchAByte() throws IOException {
        Path file = directory.resolve("saved");
        Migration migration = new Migration(directory.resolve("tidemark.yaml"), null, PUSH);
        String text = "# f\u00fcr uns\n[global]\nrepo1-path=/b%sro\n[shop]\npg1-path=/srv/shop\n";

        Files.writeString(file, text.formatted("ue"), StandardCharsets.ISO_8859_1);
        assertThat(settings(migration.of(List.of(file), Map.of())).values())
                .anyMatch(value -> value.startsWith("/buero"));

        Files.writeString(file, text.formatted("\u00fc"), StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> migration.of(List.of(file), Map.of()))
                .hasMessageContaining("saved:3: repo1-path has bytes that are not UTF-8");
    }

    @Test
    void servicePrincipalOfAzure_becomesTheIdentityOfTheEnvironment() throws IOException {
        MigrationResult result = migrated("WALG_AZ_PREFIX=azure://postgres/shop\nAZURE_STORAGE_ACCOUNT=shopbackups\n"
                + "AZURE_CLIENT_ID=app\nAZURE_CLIENT_SECRET=secretOfTheFile\n");

        assertThat(settings(result)).containsValues("environment", "app");
        assertThat(result.toString()).contains("service principal").doesNotContain("secretOfTheFile");
    }

    @Test
    void directoryOfEnvdir_isRead() throws IOException {
        Path env = Files.createDirectory(directory.resolve("env"));
        Files.writeString(env.resolve("WALG_S3_PREFIX"), "s3://bucket/spilo/shop/wal\n");
        Files.writeString(env.resolve("AWS_ACCESS_KEY_ID"), "id\n");
        Files.writeString(env.resolve("AWS_SECRET_ACCESS_KEY"), "secretOfTheFile\n");

        MigrationResult migrated =
                new Migration(directory.resolve("tidemark.yaml"), "prod", PUSH).of(List.of(env), Map.of());

        assertThat(settings(migrated))
                .containsEntry("repository.remote.s3.bucket", "bucket")
                .containsEntry("repository.remote.s3.prefix", "spilo/shop/wal-tidemark/");
        assertThat(migrated.commands())
                .contains("(umask 077 && head -n 1 " + env.resolve("AWS_SECRET_ACCESS_KEY") + " > "
                        + directory.resolve("remote.secret") + ")");
        assertThat(migrated.configuration()).startsWith("cluster:\n  prod: {}\n");
    }

    @Test
    void placeholders_areReportedAndNotUsed() throws IOException {
        MigrationResult migrated = migrated("""
                [global]
                repo1-type=s3
                repo1-s3-bucket=${BUCKET}
                repo1-s3-key={{ key }}
                repo1-s3-key-secret=<secret>
                [main]
                pg1-path=/data
                """);

        assertThat(settings(migrated)).containsOnlyKeys("cluster.main.data-directory");
        assertThat(advice(migrated)).contains("settings:3 repo1-s3-bucket");
    }

    @Test
    void clusterOptionChoosesOneCluster() throws IOException {
        Migration asked = new Migration(directory.resolve("tidemark.yaml"), "crm", PUSH);

        assertThat(settings(asked.of(List.of(SAMPLES.resolve("barman.conf")), Map.of())))
                .containsKey("cluster.crm.connection")
                .doesNotContainKey("cluster.shop.connection");
        assertThat(settings(asked.of(List.of(SAMPLES.resolve("pgbackrest.conf")), Map.of())))
                .containsKey("cluster.crm.data-directory");
        assertThatThrownBy(() -> new Migration(directory.resolve("tidemark.yaml"), "other", PUSH)
                        .of(List.of(SAMPLES.resolve("barman.conf")), Map.of()))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("crm, shop");
    }

    /** The account in the address of Cloudflare's store has 32 hexadecimal digits, like some keys. */
    @Test
    void addressWithAnAccount_isNoSecret() throws IOException {
        MigrationResult migrated = migrated("""
                [Service]
                Environment="WALG_S3_PREFIX=s3://backups/db" "AWS_ENDPOINT=https://0123456789abcdef0123456789abcdef.r2.example.com"
                Environment=AWS_REGION=auto
                EnvironmentFile=-/etc/missing/wal-g
                """);

        assertThat(settings(migrated))
                .containsEntry(
                        "repository.remote.s3.endpoint", "https://0123456789abcdef0123456789abcdef.r2.example.com")
                .containsEntry("repository.remote.s3.addressing", "virtual-host")
                .containsEntry("repository.remote.s3.region", "auto");
    }

    @Test
    void valueThatLooksLikeAKey_isNotRepeated() throws IOException {
        MigrationResult migrated = migrated("WALG_S3_PREFIX=s3://0123456789abcdef0123456789abcdef/x\n");

        assertThat(migrated.toString()).doesNotContain("0123456789abcdef");
        assertThat(advice(migrated)).contains("settings:1 WALG_S3_PREFIX");
    }

    @Test
    void settingsInTheArchiveCommand_areUsed_andSecretsAreNotShown() throws IOException {
        MigrationResult walG = migrated("archive_command = 'AWS_ACCESS_KEY_ID=theId AWS_SECRET_ACCESS_KEY=theSecret"
                + " WALG_S3_PREFIX=s3://backups/db wal-g wal-push %p'\n");

        assertThat(settings(walG))
                .containsEntry("repository.remote.s3.bucket", "backups")
                .containsEntry("repository.remote.s3.secret-key", "file:remote.secret");
        assertThat(walG.toString()).doesNotContain("theSecret", "theId").contains("<the present command> && ");
        MigrationResult pgBackRest = migrated(
                "archive_command = 'pgbackrest --stanza=keycloak --repo1-path=/backup/pgbackrest archive-push %p'\n");
        assertThat(settings(pgBackRest)).containsEntry("repository.repo1.directory", "/backup/tidemark");
        assertThat(pgBackRest.archiveCommands().get(0).command()).startsWith("pgbackrest --stanza=keycloak ");
    }

    @Test
    void barmanServer_withADirectoryOfItsOwn_isRead() throws IOException {
        MigrationResult migrated = migrated("""
                \t[c1]
                \tconninfo = hostaddr=192.0.2.7 user=barman dbname=test password='pa55 word'
                \tbackup_directory = /var/lib/barman/c1
                \tretention_policy = RECOVERY WINDOW OF 7 days
                """);

        assertThat(settings(migrated))
                .containsOnly(
                        Map.entry(
                                "cluster.c1.connection",
                                "user=barman dbname=test hostaddr=192.0.2.7 passfile=c1.pgpass"),
                        Map.entry("cluster.c1.retention.window", "7d"),
                        Map.entry("repository.local.directory", "/var/lib/tidemark/c1"));
        assertThat(advice(migrated)).contains("settings:3 backup_directory");
        assertThat(migrated.commands())
                .contains("# by hand: put password of " + directory.resolve("settings") + ":2 after *:*:*:*: into "
                        + directory.resolve("c1.pgpass") + ", mode 0600");
    }

    @Test
    void otherFiles_areRefusedByName() {
        assertThatThrownBy(() -> migrated("FOO=bar\n"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("settings is not a configuration of pgBackRest");
        assertThatThrownBy(() -> migrated(Map.of(), "missing.conf"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("missing.conf");
        assertThatThrownBy(() -> migrated(Map.of())).isInstanceOf(UsageError.class);
    }

    @Test
    void pgBackRest_inAzureAndGoogleCloud_keepsBoth() throws IOException {
        MigrationResult migrated = migrated("""
  [global]
  repo1-type=azure
  repo1-path=/shop
  repo1-azure-account=shopbackups
  repo1-azure-container=postgres
  repo1-azure-endpoint=blob.core.usgovcloudapi.net
  repo1-azure-key-type=sas
  repo1-azure-key=sv=2022-11-02&sig=hidden
  repo2-type=gcs
  repo2-gcs-bucket=shop-backups
  repo2-gcs-key=/etc/pgbackrest/gcs.json
  repo3-type=gcs
  repo3-gcs-bucket=other
  repo3-gcs-key-type=auto

  [main]
  pg1-path=/srv/pg
  """);

        assertThat(settings(migrated))
                .containsAllEntriesOf(Map.of(
                        "repository.repo1.azure.account",
                        "shopbackups",
                        "repository.repo1.azure.container",
                        "postgres",
                        "repository.repo1.azure.prefix",
                        "shop-tidemark/",
                        "repository.repo1.azure.endpoint",
                        "https://shopbackups.blob.core.usgovcloudapi.net",
                        "repository.repo1.azure.sas",
                        "file:repo1.azure-sas",
                        "repository.repo2.gcs.bucket",
                        "shop-backups",
                        "repository.repo2.gcs.prefix",
                        "tidemark/",
                        "repository.repo2.gcs.credentials",
                        "file:/etc/pgbackrest/gcs.json",
                        "repository.repo3.gcs.identity",
                        "metadata"));
        assertThat(advice(migrated)).isEmpty();
        assertThat(migrated.toString()).doesNotContain("sig=hidden");
    }

    @Test
    void walG_inAzureOrGoogleCloud_keepsPlaceAndCredentials() throws IOException {
        MigrationResult azure = migrated(
                "WALG_AZ_PREFIX=azure://postgres/walg/shop\nAZURE_STORAGE_ACCOUNT=shopbackups\nAZURE_STORAGE_ACCESS_KEY=aGlkZGVu\n");
        assertThat(settings(azure))
                .containsAllEntriesOf(Map.of(
                        "repository.azure.azure.account",
                        "shopbackups",
                        "repository.azure.azure.container",
                        "postgres",
                        "repository.azure.azure.prefix",
                        "tidemark/shop/",
                        "repository.azure.azure.key",
                        "file:azure.azure-key"));
        assertThat(azure.toString()).doesNotContain("aGlkZGVu");

        assertThat(settings(migrated(
                        "WALG_GS_PREFIX=gs://shop-backups\nGOOGLE_APPLICATION_CREDENTIALS=/etc/wal-g/gcs.json\n")))
                .containsAllEntriesOf(Map.of(
                        "repository.google.gcs.bucket",
                        "shop-backups",
                        "repository.google.gcs.prefix",
                        "tidemark/",
                        "repository.google.gcs.credentials",
                        "file:/etc/wal-g/gcs.json"));
    }

    @Test
    void privateRecoveryKey_isNotWrittenBesideTheConfiguration() {
        assertThat(migrated(Map.of(), "pgbackrest.conf").commands())
                .filteredOn(command -> command.contains("recovery-key"))
                .singleElement()
                .asString()
                .startsWith("tidemark keys recovery-key --out /dev/shm/recovery.key --public "
                        + directory.resolve("recovery.key.pub"));
    }
}
