package io.tidemark.packages;

import static io.tidemark.packages.EncryptedServer.DATA;
import static io.tidemark.packages.EncryptedServer.UNIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The main job on a host: pg_tde under systemd, its keys at PyKMIP, WAL in MinIO, a reboot, a point-in-time recovery, and an instant one. It runs last. */
@Isolated
final class EncryptedHostTest {
    private static final String ROWS = "SELECT count(*), md5(string_agg(note, '' ORDER BY n)) FROM cargo";

    @Test
    void encryptedCluster_survivesAReboot_andIsRecoveredWithTheRightRows() throws IOException {
        EncryptedServer encrypted = EncryptedServer.assumed();
        String server = encrypted.programs();
        try (TestHost host = encrypted.boot("/dev/null")) {
            encrypted.start(host);
            Site site = new Site(host);
            site.install();
            EncryptedServer.archive(host);
            host.sql("CREATE TABLE cargo (n serial, note text)");
            load(host);
            host.type(Instructions.printed(site.tidemark("setup"), "sudo (systemctl|mkdir) .*"));
            load(host);

            assertThat(host.shutDown(DATA)).isEmpty();
            host.boot();

            load(host);
            String rows = host.sql(ROWS);
            String time = host.sql("SELECT now()");
            host.sql("DELETE FROM cargo");
            host.type("sudo systemctl stop " + UNIT + " && sudo rm -r " + DATA);
            String said = site.tidemark("restore --to " + DATA + " --same-cluster --start --pg-bin " + server
                    + "/bin --time '" + time + "'");
            host.type(Instructions.handOver(said));

            site.requireInUnit(UNIT, DATA);
            assertThat(host.sql(ROWS)).isEqualTo(rows).startsWith("3000|");
            assertThat(host.sql("SELECT pg_tde_is_encrypted('cargo'), current_setting('pg_tde.wal_encrypt')"))
                    .isEqualTo("t|on");
            load(host);
            assertThat(site.tidemark("check --verbose")).containsPattern("OK +systemd");
            recoverInstantly(host, server);
            EncryptedServer.requireNoPlaintext(host);
        }
    }

    /** The host reboots in the middle of a filling, after a rotation and a DROP, and then dies. */
    private static void recoverInstantly(TestHost host, String server) throws IOException {
        InstantRecovery recovery = new InstantRecovery(host, UNIT, DATA);
        String ballast = recovery.prepare();
        recovery.commit();
        recovery.begin("--pg-bin " + server + "/bin");
        host.sql("SELECT pg_tde_create_key_using_global_key_provider('later', 'kms')");
        host.sql("SELECT pg_tde_set_default_key_using_global_key_provider('later', 'kms')");
        host.sql("SELECT pg_tde_set_server_key_using_global_key_provider('later', 'kms')");
        host.sql("DROP TABLE dropped");
        recovery.commit();
        assertThat(host.shutDown(DATA)).isEmpty();
        recovery.boot(2);
        recovery.commit();
        host.kill();
        recovery.boot(3);
        recovery.finish(ballast);
        assertThat(host.sql("SELECT pg_tde_is_encrypted('ballast')")).isEqualTo("t");
    }

    private static void load(TestHost host) throws IOException {
        host.sql("INSERT INTO cargo (note) SELECT 'contra' || 'band ' || random() FROM generate_series(1, 1000)");
    }
}
