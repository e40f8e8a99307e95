package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Path;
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
    void package_backsUpAndRestores_andCanBeUpdatedWhileTheServerWrites() throws IOException, InterruptedException {
        try (CleanSystem system = CleanSystem.start()) {
            String file = CleanSystem.packaged(".deb");
            install(system, file);
            FirstSteps steps = new FirstSteps(system, "tidemark");
            steps.archive();

            system.succeed(OTHER_VERSION.formatted(file));
            new Update(system).whileTheServerWrites("dpkg -i /tmp/next.deb", "9.0");

            steps.backUpAndRestore();
            remove(system);
        }
    }

    /** {@code -Dtidemark.older-deb=FILE} names the package of an earlier version. */
    @Test
    void olderPackage_isUpdatedWhileTheServerWrites_andEachVersionRestoresTheBackupsOfTheOther()
            throws IOException, InterruptedException {
        String older = System.getProperty("tidemark.older-deb", "");
        assumeFalse(older.isEmpty(), "needs: -Dtidemark.older-deb=FILE, the Debian package of an earlier version");
        try (CleanSystem system = CleanSystem.start()) {
            system.succeed("dpkg -i " + CleanSystem.brought(Path.of(older)));
            system.succeed("mkdir /opt/older && cp -a /usr/lib/tidemark/package /opt/older/");
            FirstSteps steps = new FirstSteps(system, "tidemark");
            steps.archive();
            steps.backUp();

            String file = CleanSystem.packaged(".deb");
            String version = system.succeed("dpkg-deb --field " + file + " Version");
            system.succeed("dpkg --compare-versions $(dpkg-query -Wf '${Version}' tidemark) lt " + version);
            new Update(system).whileTheServerWrites("dpkg -i " + file, version);

            assertThat(system.succeed("ls /usr/lib/tidemark/current/lib/pipeline-*"))
                    .hasLineCount(1);
            system.asPostgres("tidemark verify");
            steps.restore();

            // The older version must be able to read what the new one writes, so that a user can go back.
            system.asPostgres("tidemark backup --checkpoint fast");
            system.asPostgres("tidemark daemon stop");
            system.succeed("install -d -m 0700 -o postgres /srv/copy");
            assertThat(system.asPostgres("/opt/older/package/bin/tidemark restore --to /srv/copy --immediate"))
                    .contains(system.succeed("ls /backup/tidemark/prod/*/backup | sort | tail -n 1"));
        }
    }

    private static void install(CleanSystem system, String file) throws IOException {
        system.succeed("dpkg -i " + file);
        assertThat(system.succeed("find /etc/systemd -name 'tidemark*'"))
                .as("what is enabled")
                .isEmpty();
        assertThat(system.succeed("stat -c '%U %a' /etc/tidemark")).isEqualTo("postgres 700");
        system.succeed("test -s /usr/share/man/man1/tidemark-restore.1.gz");
        system.succeed("test -s /usr/share/doc/tidemark/recover/timeline.png");
        system.succeed("bash -n /usr/share/bash-completion/completions/tidemark");

        Update update = new Update(system);
        String first = update.versions();
        system.succeed("dpkg -i " + file);
        assertThat(update.versions()).as("what nobody uses is gone").isEqualTo(first + ".2");
    }

    private static void remove(CleanSystem system) throws IOException {
        system.succeed("dpkg --remove tidemark");
        assertThat(system.run("command -v tidemark; ls /usr/lib/tidemark").said())
                .contains("No such file or directory");
        new Update(system).awaitEndOf("/usr/lib/tidemark");

        assertThat(system.succeed("dpkg --purge tidemark")).contains("/etc/tidemark stays");
        system.succeed("test -s /etc/tidemark/box.key");
        assertThat(system.succeed("find /etc /usr /var /run -path '*/main' -prune -o -name '*tidemark*' -print"))
                .as("what is left")
                .isEqualTo("/etc/tidemark\n/etc/tidemark/tidemark.yaml");
    }
}
