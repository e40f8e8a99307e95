package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;

/**
 * A server with pg_tde under systemd, whose keys are at PyKMIP, and a MinIO for its repository.
 *
 * @param programs the installation of PostgreSQL with pg_tde
 */
record EncryptedServer(String programs) {
    static final String DATA = "/var/lib/pgsql/17/data";
    static final String UNIT = "postgresql-17";

    /** Has the name and the variable that the packages for Red Hat's family use. The server may be built without systemd's library. */
    private static final String SERVICE = """
            [Service]
            Type=forking
            User=postgres
            Environment=PGDATA=%2$s/
            PIDFile=%2$s/postmaster.pid
            ExecStart=%1$s/bin/pg_ctl start -t 300
            ExecStop=%1$s/bin/pg_ctl stop -t 300
            TimeoutSec=300
            [Install]
            WantedBy=multi-user.target
            """;

    /** Skips the test without {@code -Dtidemark.pg_tde}. */
    static EncryptedServer assumed() {
        String programs = System.getProperty("tidemark.pg_tde", "");
        assumeFalse(programs.isEmpty(), "needs: a live pg_tde that runs on Debian 12");
        return new EncryptedServer(programs);
    }

    /** Boots a host that has the programs, and the given file as {@code /older.deb}. */
    TestHost boot(String older) throws IOException {
        return TestHost.start(
                programs + ":" + programs, Release.ROOT + "/deploy/compose/kms:/kms", older + ":/older.deb");
    }

    /** Starts the bucket, the key server and PostgreSQL, and lets pg_tde encrypt all tables and the WAL. */
    void start(TestHost host) throws IOException {
        Site site = new Site(host);
        site.startMinio();
        site.startServer("kms", "/kms/serve localhost /etc/pg_tde postgres", 5696);
        host.succeed("pg_dropcluster --stop 15 main && install -d -o postgres /var/lib/pgsql");
        host.asPostgres(programs + "/bin/initdb -k -N -c unix_socket_directories=/run/postgresql -D " + DATA);
        host.write("/etc/systemd/system/" + UNIT + ".service", SERVICE.formatted(programs, DATA));
        host.succeed("systemctl enable --now " + UNIT);
        host.type(Instructions.block("start/pg_tde-with-a-kms.md", "CREATE EXTENSION")
                .replace("psql ", "sudo -u postgres psql ")
                .replace("kms.example.com", "localhost")
                .replaceFirst("pg_ctl restart .*", "sudo systemctl restart " + UNIT));
        host.sql("ALTER SYSTEM SET pg_tde.enforce_encryption = on");
        // ANALYZE copies values into pg_statistic, and pg_tde encrypts no catalog.
        host.sql("ALTER SYSTEM SET autovacuum = off");
    }

    /** Runs {@code setup} for the bucket, and restarts the server as it says. */
    static void archive(TestHost host) throws IOException {
        String said = host.type("sudo -u postgres " + Site.CREDENTIALS
                + " tidemark setup --yes --recovery-key /dev/shm " + Site.BUCKET);
        host.type(Instructions.printed(said, "sudo systemctl restart .*"));
    }

    /** Fails if a file of the bucket, of a server or in /tmp has the word that the tests write into their rows. */
    static void requireNoPlaintext(TestHost host) throws IOException {
        assertThat(host.run("grep -rlF contraband /shared/minio /var/lib/pgsql /var/lib/postgresql /tmp"))
                .as("files with plaintext")
                .isEqualTo(new TestHost.Outcome(1, ""));
    }
}
