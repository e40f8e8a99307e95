package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Runs the manual's playbook over SSH, as a user with sudo, on a host without acl. */
final class PlaybookTest {
    private static final String PAGE = "platforms/ansible.md";

    @Test
    void playbook_protectsTheServer_andChangesNothingTheSecondTime() throws IOException {
        try (TestHost host = TestHost.start()) {
            assertThat(host.run("command -v setfacl").code()).isNotZero();
            host.write(
                    "/root/tidemark-servers.yml",
                    Instructions.block(PAGE, "hosts: postgres")
                            .replace("postgresql: \"17\"", "postgresql: \"15\"")
                            .replace(" main:\n", " prod:\n")
                            .replaceFirst("root: \\w+", firstServer(host))
                            .replaceFirst("s3: \\{.*?}", "directory: /backup/tidemark"));
            host.write("/etc/ansible/hosts", "[postgres]\n127.0.0.1 ansible_connection=ssh ansible_user=admin\n");
            String play = Instructions.block(PAGE, "ansible-playbook");

            host.succeed(play);

            assertThat(host.succeed(play)).contains("changed=0");
            assertThat(new Site(host).tidemark("check --verbose")).contains("the service takes the scheduled backups");
        }
    }

    /** Makes what the page takes from a first server: keys, role, and a repository with a backup. Returns the line with the root. */
    private static String firstServer(TestHost host) throws IOException {
        new Site(host).install();
        FirstSteps steps = new FirstSteps(host, "tidemark");
        steps.archive();
        steps.backUp();
        host.sql(Instructions.block("start/archive.md", "CREATE ROLE"));
        String root = Instructions.printed(host.asPostgres("tidemark init"), "root: \\w+");
        host.succeed("""
                systemctl stop postgresql@15-main
                sed -i /^archive_/d /etc/postgresql/15/main/postgresql.conf
                mkdir files && cp /etc/tidemark/{box.key,recovery.key.pub} files/ && cp /packages/*.deb files/tidemark.deb
                dpkg --purge tidemark && rm -r /etc/tidemark
                systemctl start postgresql@15-main
                """);
        return root;
    }
}
