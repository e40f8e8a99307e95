package io.tidemark.pipeline.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each setting of another tool is in the new configuration, or a remark names it. */
final class NothingVanishesTest {

    private static final String BARMAN = """
            [barman]
            barman_home = /var/lib/barman
            [shop]
            conninfo = host=/run/postgresql user=barman
            """;
    private static final String SFTP = """
            [main]
            pg1-path=/data
            [global]
            repo1-type=sftp
            repo1-path=/srv/pgbackrest
            repo1-sftp-host=vault
            repo1-sftp-host-user=backup
            """;

    @TempDir
    Path directory;

    private MigrationResult migrated(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);
        return new Migration(directory.resolve("tidemark.yaml"), null, "tidemark archive-push")
                .of(List.of(file), Map.of());
    }

    /** Returns the remarks by line and name. Those that only say "no longer needed" are empty. */
    private static Map<String, String> remarks(MigrationResult migrated) {
        Map<String, String> remarks = new LinkedHashMap<>();
        migrated.remarks().stream()
                .filter(remark -> !remark.setting().endsWith(".data-directory"))
                .forEach(remark -> remarks.merge(
                        (remark.place().replaceFirst(".*:", "") + " " + remark.setting()).strip(),
                        remark.advice(),
                        String::concat));
        return remarks;
    }

    @Test
    void barmanThatStreams_keepsTheRoleForReplication_andGoesOnStreamingWithItsOwnSlot() throws IOException {
        MigrationResult migrated = migrated("barman.conf", BARMAN + """
                streaming_conninfo = host=/run/postgresql user=streaming_barman
                streaming_archiver = on
                slot_name = barman
                streaming_archiver_name = barman_receive_wal
                """);

        assertThat(migrated.configuration())
                .contains("user=streaming_barman", "in-daemon: true")
                .doesNotContain("user=barman", "slot");
        assertThat(remarks(migrated).get("4 conninfo")).contains("REPLICATION");
        assertThat(remarks(migrated).get("6 streaming_archiver")).contains("tidemark daemon", "archive_command");
        assertThat(remarks(migrated).get("7 slot_name")).contains("pg_drop_replication_slot");
        assertThat(remarks(migrated).get("8 streaming_archiver_name")).contains("receive.synchronous");
    }

    @Test
    void pgBackRest_carriesItsExclusionsOver_exceptThoseThatARestoreNeeds() throws IOException {
        MigrationResult migrated = migrated("pgbackrest.conf", """
                [global]
                exclude=overridden
                [main]
                pg1-path=/data
                exclude=log/
                exclude=pg_xact/
                exclude=dumps/nightly.sql
                """);

        assertThat(migrated.configuration())
                .contains("- log/", "- dumps/nightly.sql")
                .doesNotContain("overridden", "pg_xact");
        assertThat(remarks(migrated)).containsKey("2 exclude");
        assertThat(remarks(migrated).get("6 exclude")).contains("is not accepted");
    }

    @Test
    void barman_namesWhatIsOffOrOverridden() throws IOException {
        MigrationResult migrated = migrated("barman.conf", BARMAN + """
                barman_home = /srv/barman
                streaming_archiver = off
                immediate_checkpoint = false
                bandwidth_limit = 0
                active = true
                """);

        assertThat(migrated.configuration()).contains("user=barman").doesNotContain("receive");
        assertThat(remarks(migrated))
                .containsOnlyKeys(
                        "2 barman_home", "6 streaming_archiver", "7 immediate_checkpoint", "8 bandwidth_limit");
        assertThat(remarks(migrated).get("2 barman_home")).contains("barman.conf:5");
    }

    @Test
    void pgBackRest_namesWhatHasNoEffect_andNotWhatWasTranslated() throws IOException {
        MigrationResult migrated = migrated("pgbackrest.conf", """
                [global]
                pg1-port=5433
                repo1-type=s3
                repo1-path=/pg
                repo1-s3-bucket=backups
                repo1-s3-endpoint=s3.amazonaws.com
                repo1-s3-key-type=auto
                repo1-s3-key=unused
                repo1-retention-full-type=time
                repo1-retention-full=14
                start-fast=n
                [main]
                pg1-path=/data
                pg1-socket-path=/run
                pg1-user=me
                """);

        assertThat(remarks(migrated)).containsOnlyKeys("2 pg1-port", "8 repo1-s3-key", "11 start-fast");
    }

    @Test
    void walG_namesEachSettingOfItsOwnFile() throws IOException {
        MigrationResult migrated = migrated(".walg.json", """
                {"WALG_S3_PREFIX": "s3://backups/pg",
                "AWS_ROLE_ARN": "arn:aws:iam::1:role/backup",
                "WALG_S3_SSE_KMS_ID": "alias/pg",
                "WALG_ZSTD_LEVEL": "9",
                "TOTAL_BG_UPLOADED_LIMIT": "32",
                "PGHOST": "/run", "PGUSER": "me"}
                """);

        assertThat(remarks(migrated))
                .containsOnlyKeys(
                        "2 AWS_ROLE_ARN", "3 WALG_S3_SSE_KMS_ID", "4 WALG_ZSTD_LEVEL", "5 TOTAL_BG_UPLOADED_LIMIT");
    }

    @Test
    void barmanCloud_namesAnOptionThatHasNoEffect() throws IOException {
        MigrationResult migrated = migrated(
                "crontab", "0 3 * * * barman-cloud-backup-delete --minimum-redundancy 2 s3://backups/pg shop\n");

        assertThat(remarks(migrated)).containsOnlyKeys("1 --minimum-redundancy");
    }

    @Test
    void sftpOfPgBackRest_keepsTheLoginAndTheFingerprint() throws IOException {
        MigrationResult migrated = migrated("pgbackrest.conf", SFTP + """
                repo1-sftp-host-port=2222
                repo1-sftp-private-key-file=/keys/id
                repo1-sftp-public-key-file=/keys/id.pub
                repo1-sftp-private-key-passphrase=hush
                repo1-sftp-host-key-check-type=fingerprint
                repo1-sftp-host-key-hash-type=sha256
                repo1-sftp-host-fingerprint=e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
                """);

        assertThat(migrated.configuration())
                .contains(
                        "host: vault",
                        "port: 2222",
                        "user: backup",
                        "path: /srv/tidemark",
                        "key: file:/keys/id",
                        "repo1.passphrase")
                .contains("fingerprint: SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU")
                .doesNotContain("hush");
        assertThat(remarks(migrated)).isEqualTo(Map.of("10 repo1-sftp-public-key-file", ""));
    }

    @Test
    void sftpOfPgBackRest_withKnownHosts_keepsTheFile_andOtherwiseAsksForTheHostsKey() throws IOException {
        String key = "repo1-sftp-private-key-file=/keys/id\n";
        MigrationResult known = migrated("a.conf", SFTP + key + "repo1-sftp-known-host=/keys/hosts\n");
        MigrationResult unchecked = migrated("b.conf", SFTP + key + "repo1-sftp-host-key-check-type=none\n");
        MigrationResult weak = migrated(
                "c.conf",
                SFTP + key
                        + "repo1-sftp-host-key-hash-type=md5\nrepo1-sftp-host-fingerprint=d41d8cd98f00b204e9800998ecf8427e\n");

        assertThat(known.configuration()).contains("known-hosts: /keys/hosts");
        assertThat(remarks(known)).isEmpty();
        assertThat(remarks(unchecked).get("9 repo1-sftp-host-key-check-type"))
                .contains("repository.repo1.sftp.known-hosts");
        assertThat(remarks(weak).get("10 repo1-sftp-host-fingerprint")).contains("ssh-keygen -lf");
    }

    @Test
    void sftpOfWalG_keepsTheLogin_andAsksForTheHostsKey() throws IOException {
        MigrationResult migrated = migrated("wal-g.env", """
                WALG_SSH_PREFIX=ssh://vault/srv/wal-g
                SSH_PORT=2222
                SSH_USERNAME=backup
                SSH_PRIVATE_KEY_PATH=/keys/id
                SSH_PASSWORD=hush
                """);

        assertThat(migrated.configuration())
                .contains("host: vault", "port: 2222", "user: backup", "path: /srv/tidemark", "key: file:/keys/id");
        assertThat(remarks(migrated)).containsOnlyKeys("1 WALG_SSH_PREFIX", "5 SSH_PASSWORD", "the new configuration");
        assertThat(remarks(migrated).get("1 WALG_SSH_PREFIX")).contains("known-hosts");
        assertThat(migrated.toString()).doesNotContain("hush");
    }
}
