package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/** The first steps of a new user, from making the keys to a restore. */
final class FirstSteps {
    private static final String CONFIGURATION = """
            cluster:
              prod: { data-directory: /var/lib/postgresql/15/main }
            repository:
              local: { directory: /backup/tidemark }
            keys:
              provider:
                box: { file: /etc/tidemark/box.key }
              recipients:
                - { provider: box }
                - { recovery: /etc/tidemark/recovery.key.pub }
            """;

    private final TestHost host;
    private final String tidemark;

    /** @param tidemark the command as this user types it */
    FirstSteps(TestHost host, String tidemark) {
        this.host = host;
        this.tidemark = tidemark;
    }

    /** Makes keys, configuration and repository, and starts a server that archives. */
    void archive() throws IOException {
        host.succeed("install -d -m 0700 -o postgres /etc/tidemark /backup/tidemark");
        host.asPostgres("umask 077 && head -c 32 /dev/urandom > /etc/tidemark/box.key");
        // The package of the last release has no option --public.
        host.asPostgres(tidemark
                + " keys recovery-key --out /dev/shm/recovery.key && mv /dev/shm/recovery.key.pub /etc/tidemark");
        host.asPostgres("cat > /etc/tidemark/tidemark.yaml <<YAML\n" + CONFIGURATION + "YAML");
        host.asPostgres(tidemark + " init");
        host.succeed("pg_conftool 15 main set archive_mode on");
        host.succeed("pg_conftool 15 main set archive_command '" + tidemark + " archive-push %p'");
        host.succeed("pg_ctlcluster 15 main restart");
    }

    /** Takes a backup, drops a table, and restores the state before that. */
    void backUpAndRestore() throws IOException {
        backUp();
        restore();
    }

    /** Takes a backup, and then drops a table. */
    void backUp() throws IOException {
        host.asPostgres("psql -qc 'CREATE TABLE ship AS SELECT * FROM generate_series(1, 1000)'");
        host.asPostgres(tidemark + " backup --checkpoint fast");
        host.asPostgres("psql -qc 'INSERT INTO ship VALUES (1001)'");
        host.asPostgres("psql -qc \"SELECT pg_create_restore_point('before')\" -c 'DROP TABLE ship'");
    }

    /** Restores the state before the table was dropped. */
    void restore() throws IOException {
        host.succeed("pg_ctlcluster 15 main stop");
        host.asPostgres(tidemark + " restore --in-place --name before");
        host.succeed("pg_ctlcluster 15 main start");

        host.await("psql -XAtqc 'SELECT pg_is_in_recovery()' 2>&1", "f");
        assertThat(host.asPostgres("psql -XAtqc 'SELECT count(*) FROM ship'")).isEqualTo("1001");
        assertThat(host.asPostgres("psql -XAtqc 'SHOW restore_command'"))
                .as("a command that is there after an update, too")
                .contains("/tidemark/current/bin/tidemark ");
    }
}
