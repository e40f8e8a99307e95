package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Installs the Debian package, uses it, updates it and removes it. */
final class DebianPackageTest {
    private static final String OTHER_VERSION = """
            dpkg-deb -R %s /tmp/next
            sed -i 's/^Version: .*/Version: 9.0/' /tmp/next/DEBIAN/control
            dpkg-deb -Znone -b /tmp/next /tmp/next.deb
            rm -r /tmp/next
            """;

    @Test
    void package_backsUpAndRestores_andCanBeUpdatedWhileTheServerWrites() throws IOException {
        try (TestHost host = TestHost.start()) {
            String file = Release.packaged(".deb");
            install(host, file);
            FirstSteps steps = new FirstSteps(host, "tidemark");
            steps.archive();

            host.succeed(OTHER_VERSION.formatted(file));
            new Update(host).whileTheServerWrites("dpkg -i /tmp/next.deb", "9.0");

            steps.backUpAndRestore();
            remove(host);
        }
    }

    @Test
    void olderPackage_isUpdatedWhileTheServerWrites_andItsBackupsAreRestored() throws IOException {
        try (TestHost host = TestHost.start(Update.olderPackage() + ":/older.deb")) {
            host.succeed("dpkg -i /older.deb");

            FirstSteps steps = new FirstSteps(host, "tidemark");
            steps.archive();
            steps.backUp();
            host.asPostgres(
                    "tidemark config set cluster.prod.receive.in-daemon=true cluster.prod.receive.synchronous=true");
            host.succeed("systemctl enable --now tidemark");
            new Site(host).synchronise();

            String file = Release.packaged(".deb");
            String version = host.succeed("dpkg-deb --field " + file + " Version");
            host.succeed("dpkg --compare-versions $(dpkg-query -Wf '${Version}' tidemark) le " + version);
            String before = host.succeed("tidemark --version");
            // Until the next release has its number, only the commit tells the two apart.
            Update update = new Update(host);
            update.whileTheServerWrites(
                    "dpkg -i " + file, update.versions().equals(version) ? version + ".2" : version);
            assertThat(host.succeed("tidemark --version")).isNotEqualTo(before);
            new Site(host).awaitReceiver();

            assertThat(host.succeed("ls /usr/lib/tidemark/current/lib/pipeline-*"))
                    .hasLineCount(1);
            host.asPostgres("tidemark verify");
            steps.restore();
        }
    }

    /** The catalog says that the index was filled by another ICU, which has sorted digits as numbers. */
    @Test
    void serverThatSystemdStarts_hasItsIndexesRebuilt() throws IOException {
        try (TestHost host = TestHost.start()) {
            new Site(host).install();
            new FirstSteps(host, "tidemark").archive();
            host.sql("""
                    CREATE COLLATION aged (provider = icu, locale = 'en-u-kn-true');
                    CREATE TABLE words (word text COLLATE aged PRIMARY KEY);
                    INSERT INTO words SELECT 'w' || i FROM generate_series(1, 20000) i;
                    UPDATE pg_collation SET collversion = '1.2', colliculocale = 'en' WHERE collname = 'aged'""");
            host.asPostgres("tidemark backup --checkpoint fast");
            host.succeed("systemctl stop postgresql@15-main");

            assertThat(host.asPostgres("tidemark restore --in-place")).contains("words_pkey");
            host.succeed("systemctl start postgresql@15-main");
            host.awaitSql(
                    "SELECT count((SELECT word FROM words WHERE word = 'w' || i)) FROM generate_series(1, 20000) i",
                    "20000");
        }
    }

    private static void install(TestHost host, String file) throws IOException {
        host.succeed("dpkg -i " + file);
        assertThat(host.succeed("find /etc/systemd -name 'tidemark*'"))
                .as("what is enabled")
                .isEmpty();
        assertThat(host.succeed("stat -c '%U %a' /etc/tidemark")).isEqualTo("postgres 700");
        host.succeed("test -s /usr/share/man/man1/tidemark-restore.1.gz");
        host.succeed("test -s /usr/share/doc/tidemark/recover/timeline.png");
        host.succeed("bash -n /usr/share/bash-completion/completions/tidemark");

        Update update = new Update(host);
        String first = update.versions();
        host.succeed("dpkg -i " + file);
        assertThat(update.versions()).as("what nobody uses is gone").isEqualTo(first + ".2");
    }

    private static void remove(TestHost host) throws IOException {
        host.succeed("dpkg --remove tidemark");
        assertThat(host.run("command -v tidemark || ls /usr/lib/tidemark").said())
                .contains("No such file or directory");
        new Update(host).awaitEndOf("/usr/lib/tidemark");

        assertThat(host.succeed("dpkg --purge tidemark")).contains("/etc/tidemark stays");
        host.succeed("test -s /etc/tidemark/box.key");
        assertThat(host.succeed("find /etc /usr /var /run -path '*/main' -prune -o -name '*tidemark*' -print"))
                .as("what is left")
                .isEqualTo("/etc/tidemark\n/etc/tidemark/tidemark.yaml");
    }
}
