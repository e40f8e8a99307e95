package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * A new user has a running server and the Debian package, and gets a rehearsed backup in five commands, without an editor. Then the host's
 * data, configuration and keys are lost, and another user follows the recovery sheet.
 */
final class FiveCommandsTest {
    private static final Pattern RESTORE = Pattern.compile("(?m)^(  export .*\n)?  tidemark restore (.*\\\\\n)+.*");
    private static final String ID = "owner-of-a-test";
    private static final String SECRET = "secret-of-a-test";

    /** MinIO takes each directory of its disk for a bucket. */
    private static final String MINIO = """
            MINIO_ROOT_USER=%s MINIO_ROOT_PASSWORD=%s MINIO_UPDATE=off MINIO_BROWSER=off \\
                setsid %s server --address 127.0.0.1:9000 /srv/minio >/tmp/minio.log 2>&1 </dev/null &
            for n in $(seq 600); do grep -q ^API: /tmp/minio.log && exec mkdir /srv/minio/pg-backups; sleep 0.1; done
            cat /tmp/minio.log; exit 1
            """;

    @Test
    void directory_getsARehearsedBackup_whichAnotherUserRestoresByTheSheet() throws IOException, InterruptedException {
        try (CleanSystem system = CleanSystem.start()) {
            system.succeed("install -d -o postgres /backup");
            String sheet = fiveCommands(system, "tidemark setup --repository /backup/tidemark --yes");

            loseTheHost(system);
            system.succeed("chown -R rescuer /backup");
            restore(system, sheet);
        }
    }

    @Test
    void bucket_getsARehearsedBackup_whichAnotherUserRestoresByTheSheet() throws IOException, InterruptedException {
        String minio = CleanSystem.minio();
        try (CleanSystem system = CleanSystem.start()) {
            system.succeed(MINIO.formatted(ID, SECRET, minio));
            String sheet = fiveCommands(
                    system,
                    "AWS_ACCESS_KEY_ID=" + ID + " AWS_SECRET_ACCESS_KEY=" + SECRET
                            + " tidemark setup --repository s3://pg-backups/prod --endpoint http://127.0.0.1:9000 --yes");

            loseTheHost(system);
            restore(system, sheet);
        }
    }

    /** SSH's libraries are loaded late, so only this shows that the package's Java has the modules that they need. */
    @Test
    void sftpServer_getsARehearsedBackup() throws IOException, InterruptedException {
        try (CleanSystem system = CleanSystem.start()) {
            system.succeed("useradd -m -p '*' cellar && install -d -o cellar /srv/tidemark /home/cellar/.ssh"
                    + " && mkdir -p /run/sshd && /usr/sbin/sshd -o ListenAddress=127.0.0.1");
            system.asPostgres("ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519"
                    + " && echo 127.0.0.1 $(cat /etc/ssh/ssh_host_ed25519_key.pub) > ~/.ssh/known_hosts");
            system.succeed("install -o cellar ~postgres/.ssh/id_ed25519.pub /home/cellar/.ssh/authorized_keys");

            fiveCommands(system, "tidemark setup --repository sftp://cellar@127.0.0.1/srv/tidemark --yes");
        }
    }

    /** Returns what the first setup has printed. */
    private static String fiveCommands(CleanSystem system, String setup) throws IOException {
        system.succeed("pg_ctlcluster 15 main start -- -t 300");
        system.asPostgres("psql -qc 'CREATE TABLE ship AS SELECT * FROM generate_series(1, 1000)'");

        system.succeed("dpkg -i " + CleanSystem.packaged(".deb"));
        String sheet = system.asPostgres(setup);
        system.succeed("pg_ctlcluster 15 main restart -- -t 300");
        system.asPostgres("tidemark setup");
        assertThat(system.asPostgres("tidemark rehearse")).contains("passed");

        // This row is only in the archived WAL.
        system.asPostgres("psql -qc 'INSERT INTO ship VALUES (1001)'");
        return sheet;
    }

    /** Leaves the package, the repository, and the recovery key in the home of a new user. */
    private static void loseTheHost(CleanSystem system) throws IOException {
        system.succeed("pg_ctlcluster 15 main stop");
        system.asPostgres("tidemark daemon stop");
        system.succeed("""
                set -e
                useradd -m rescuer
                install -o rescuer -m 0600 /etc/tidemark/recovery.key /home/rescuer/
                rm -r /etc/tidemark/* /etc/postgresql/15 /var/lib/postgresql
                """);
    }

    /** Runs the sheet's lines, with its words in capitals filled in. */
    private static void restore(CleanSystem system, String sheet) throws IOException {
        Matcher lines = RESTORE.matcher(sheet);
        assertThat(lines.find()).as(sheet).isTrue();

        system.as(
                "rescuer",
                lines.group()
                        .replace("/PATH/", "/home/rescuer/")
                        .replace("=ID", "=" + ID)
                        .replace("=SECRET", "=" + SECRET));

        assertThat(system.as(
                        "rescuer",
                        "psql -h /tmp -p 5433 -U postgres -XAtqc 'SELECT count(*), pg_is_in_recovery() FROM ship'"))
                .isEqualTo("1001|f");
    }
}
