package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Installs the RPM with Debian's rpm, uses it, updates it and removes it. That rpm knows none of the system's packages, so it
 * is told to ignore the dependencies.
 */
final class RpmPackageTest {
    /** Makes an RPM of an older version that has one more jar. Its scripts are those of the real one. */
    private static final String OLDER_VERSION = """
            set -e
            mkdir -p /tmp/older/root && cd /tmp/older
            rpm2archive -n - <%1$s | tar -x -C root
            cp -p root/usr/lib/tidemark/package/lib/jspecify-*.jar root/usr/lib/tidemark/package/lib/zz-older.jar
            script() { rpm -qp --queryformat "%%{$1}\\n" %1$s | sed "s/activate .*/activate 0.9-1/"; }
            cat >spec <<SPEC
            Name: tidemark
            Version: 0.9
            Release: 1
            Summary: an older version
            License: none
            AutoReqProv: no
            %%description
            %%posttrans
            $(script POSTTRANS)
            %%preun
            $(script PREUN)
            %%postun
            $(script POSTUN)
            %%files
            /usr/bin/tidemark
            /usr/lib/tidemark
            SPEC
            rm -r root/usr/share root/usr/lib/systemd
            rpmbuild -bb --quiet --buildroot /tmp/older/root -D '_rpmdir /tmp/older' -D '_binary_payload w0.ufdio' -D '_build_id_links none' spec
            """;

    @BeforeAll
    static void needsTheRpm() throws IOException {
        assumeTrue(Release.isPackaged(".rpm"), "needs: rpmbuild, which makes the RPM");
    }

    @Test
    void rpm_onASystemWithoutPostgresUser_makesTheUser_andPassesTheDemo() throws IOException {
        try (TestHost host = TestHost.start()) {
            String file = Release.packaged(".rpm");
            host.succeed("systemctl stop postgresql@15-main && userdel postgres");
            assertThat(host.run("rpm -i " + file).said()).containsPattern("glibc >= 2\\.[0-9]+ is needed");
            assertThat(host.succeed("rpm -qp --provides " + file)).doesNotContain(".so");

            host.succeed("rpm -i --nodeps " + file);

            assertThat(host.succeed("getent passwd postgres")).contains(":26:", ":/var/lib/pgsql:");
            assertThat(host.succeed("stat -c '%U %a' /etc/tidemark /var/lib/pgsql"))
                    .isEqualTo("postgres 700\npostgres 700");
            assertThat(host.succeed("find /etc/systemd -name 'tidemark*'"))
                    .as("what is enabled")
                    .isEmpty();
            host.succeed("rpm --verify --nodeps tidemark");
            host.succeed("test -s /usr/share/doc/tidemark/recover/timeline.png");
            assertThat(host.asPostgres("TIDEMARK_JAVA_OPTS=-Xlog:class+load tidemark --version | grep -i tidemark"))
                    .as("the class-data archive fits the installed jars")
                    .contains("io.tidemark.pipeline.Main source: shared objects file");
            host.asPostgres("tidemark demo");

            host.succeed("rpm -e tidemark");
            assertThat(host.succeed("find /etc /usr -name '*tidemark*'")).isEmpty();
        }
    }

    @Test
    void rpm_isUpdatedWhileTheServerWrites_andItsRemovalKeepsTheKeys() throws IOException {
        try (TestHost host = TestHost.start()) {
            String file = Release.packaged(".rpm");
            host.succeed(OLDER_VERSION.formatted(file));
            host.succeed("rpm -i --nodeps /tmp/older/*/tidemark-0.9-1.*.rpm");
            FirstSteps steps = new FirstSteps(host, "tidemark");
            steps.archive();
            steps.backUp();
            host.succeed("chmod 0750 /etc/tidemark");

            Update update = new Update(host);
            update.whileTheServerWrites(
                    "rpm -U --nodeps " + file, host.succeed("rpm -qp --queryformat '%{VERSION}-%{RELEASE}' " + file));

            assertThat(host.succeed("ls /usr/lib/tidemark/current/lib")).doesNotContain("zz-older.jar");
            assertThat(host.succeed("stat -c %a /etc/tidemark")).isEqualTo("750");
            steps.restore();

            assertThat(host.succeed("rpm -e tidemark")).contains("/etc/tidemark stays");
            update.awaitEndOf("/usr/lib/tidemark");
            host.succeed("test -s /etc/tidemark/box.key && test ! -e /usr/lib/tidemark");
        }
    }
}
