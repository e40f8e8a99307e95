package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * A new user has a running server and the Debian package, and gets a rehearsed backup in five commands, without an editor. Then the host's
 * data, configuration and keys are lost, and another user follows the recovery sheet.
 */
final class FiveCommandsTest {

    @Test
    void directory_getsARehearsedBackup_whichAnotherUserRestoresByTheSheet() throws IOException {
        try (TestHost host = TestHost.start()) {
            host.succeed("install -d -o postgres /backup");
            String sheet = new Site(host).fiveCommands("TZ=CET", "--repository /backup/tidemark");
            assertThat(sheet).contains("02:30, Europe/").doesNotContain("order the units");
            host.sql("INSERT INTO ship VALUES (1001)");

            host.succeed("""
                    systemctl stop postgresql@15-main tidemark
                    useradd -m rescuer
                    install -o rescuer -m 0600 /dev/shm/recovery.key /home/rescuer/
                    rm -r /etc/tidemark/* /etc/postgresql/15 /var/lib/postgresql
                    chown -R rescuer /backup
                    """);
            drill(host, restore(sheet, "--start"));
        }
    }

    @Test
    void bucket_getsARehearsedBackup_andASecondHostTakesOverByTheSheet() throws IOException {
        try (TestHost lost = TestHost.start()) {
            new Site(lost).startMinio();
            lost.succeed("rm -f /etc/localtime /etc/timezone");
            String sheet = new Site(lost).fiveCommands(Site.CREDENTIALS, Site.BUCKET);
            lost.sql("INSERT INTO ship VALUES (1001)");
            lost.succeed("mv /dev/shm/recovery.key /shared/");
            assertThat(lost.shutDown(Site.DATA)).isEmpty();

            try (TestHost next = TestHost.start(lost.shared() + ":/saved")) {
                next.succeed("""
                        cp -a /saved/minio /shared/
                        useradd -m rescuer
                        install -o rescuer -m 0600 /saved/recovery.key /home/rescuer/
                        install -D -o postgres -m 0600 /saved/recovery.key /run/safe/recovery.key
                        """);
                new Site(next).startMinio();
                new Site(next).install();
                drill(next, export(sheet) + restore(sheet, "--start"));
                takeOver(next, sheet);
            }
        }
    }

    /** SSH's libraries are loaded late, so only this shows that the package's Java has the modules that they need. */
    @Test
    void sftpServer_getsARehearsedBackup() throws IOException {
        try (TestHost host = TestHost.start()) {
            host.succeed("useradd -m -p '*' cellar && install -d -o cellar /srv/tidemark /home/cellar/.ssh");
            host.asPostgres("ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519"
                    + " && echo 127.0.0.1 $(cat /etc/ssh/ssh_host_ed25519_key.pub) > ~/.ssh/known_hosts");
            host.succeed("install -o cellar ~postgres/.ssh/id_ed25519.pub /home/cellar/.ssh/authorized_keys");

            new Site(host).fiveCommands("", "--repository sftp://cellar@127.0.0.1/srv/tidemark");
        }
    }

    private static String export(String sheet) {
        return Instructions.printed(sheet, "export .*\n")
                .replace("AWS_ACCESS_KEY_ID=ID AWS_SECRET_ACCESS_KEY=SECRET", Site.CREDENTIALS);
    }

    private static String restore(String sheet, String option) {
        return Instructions.printed(sheet, "tidemark restore .*" + option + "(.*\\\\\n)+.*");
    }

    private static void drill(TestHost host, String lines) throws IOException {
        host.as("rescuer", lines.replace("/PATH/", "/home/rescuer/"));

        assertThat(host.as(
                        "rescuer",
                        "psql -h /tmp -p 5433 -U postgres -XAtqc 'SELECT count(*), pg_is_in_recovery() FROM ship'"))
                .isEqualTo("1001|f");
    }

    private static void takeOver(TestHost host, String sheet) throws IOException {
        Site site = new Site(host);
        String lines = export(sheet) + Instructions.printed(sheet, "pg_dropcluster .*\n")
                + restore(sheet, "--take-over").replace("/PATH/", "/run/safe/") + " --yes\n"
                + Instructions.printed(sheet, "tidemark setup --adopt .*") + " --yes --trust-saved yes";
        String said = host.type("sudo -u postgres bash -ec " + TestHost.quoted(lines));

        assertThat(said).contains(Instructions.handOver(sheet));
        assertThat(site.tidemark("daemon status")).contains("/etc/tidemark/tidemark.yaml", " 0 left to the command");
        host.type(Instructions.printed(said, "sudo systemctl enable .*\n") + Instructions.handOver(sheet));
        site.requireInUnit(Site.UNIT, Site.DATA);
        host.sql("INSERT INTO ship VALUES (1002)");

        assertThat(host.shutDown(Site.DATA)).isEmpty();
        host.boot();
        assertThat(host.sql("SELECT count(*) FROM ship")).isEqualTo("1002");
        assertThat(site.tidemark("check --verbose")).containsPattern("OK +systemd");
    }
}
