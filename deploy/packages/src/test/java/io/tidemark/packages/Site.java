package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/** What an administrator does on a test host with the Debian package. */
record Site(TestHost host) {
    static final String DATA = "/var/lib/postgresql/15/main";
    static final String UNIT = "postgresql@15-main";
    static final String BUCKET = "--repository s3://pg-backups/prod --endpoint http://127.0.0.1:9000";
    static final String CREDENTIALS = "AWS_ACCESS_KEY_ID=owner-of-a-test AWS_SECRET_ACCESS_KEY=secret-of-a-test";

    /** A server of the test stands for one on another host, so it listens before the host's network is up, and stops after it. */
    private static final String SERVER = """
            [Unit]
            Before=network.target
            Wants=network.target
            [Service]
            ExecStart=%s
            ExecStartPost=bash -c 'until : </dev/tcp/127.0.0.1/%d; do sleep 0.5; done 2>/dev/null'
            TimeoutStopSec=2
            [Install]
            WantedBy=multi-user.target
            """;

    void startServer(String name, String command, int port) throws IOException {
        host.write("/etc/systemd/system/" + name + ".service", SERVER.formatted(command, port));
        host.succeed("systemctl enable --now " + name);
    }

    /** MinIO takes each directory of its disk for a bucket. */
    void startMinio() throws IOException {
        host.succeed("mkdir -p /shared/minio/pg-backups");
        startServer(
                "minio",
                "env HOME=/root MINIO_ROOT_USER=owner-of-a-test MINIO_ROOT_PASSWORD=secret-of-a-test MINIO_UPDATE=off MINIO_BROWSER=off"
                        + " minio server --address 127.0.0.1:9000 /shared/minio",
                9000);
        host.awaitSuccess("journalctl -u minio | grep -q API:");
    }

    void install() throws IOException {
        host.type("sudo apt install -y " + Release.packaged(".deb"));
    }

    String tidemark(String arguments) throws IOException {
        return host.type("sudo -u postgres tidemark " + arguments);
    }

    /**
     * Makes the table {@code ship} with 1000 rows, installs the package, and types the manual's five commands. Returns their output.
     *
     * @param variables for the first command
     * @param options in place of those of the first command
     */
    String fiveCommands(String variables, String options) throws IOException {
        host.sql("CREATE TABLE ship AS SELECT * FROM generate_series(1, 1000)");
        install();
        String said = host.type(Instructions.block("start/setup.md", "tidemark rehearse")
                .replaceFirst(
                        "tidemark setup --repository .*",
                        variables + " tidemark setup --yes --recovery-key /dev/shm " + options));
        assertThat(said)
                .contains("passed", "sudo systemctl enable --now tidemark")
                .doesNotContain("Permission denied");
        return said;
    }

    /** Lets each commit wait for the receiver in the running service. */
    void synchronise() throws IOException {
        host.sql("ALTER SYSTEM SET synchronous_standby_names = tidemark");
        host.sql("SELECT pg_reload_conf()");
        awaitReceiver();
    }

    void awaitReceiver() throws IOException {
        host.awaitSql("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'", "1");
    }

    /** Fails unless systemd has the running server as the main process of a unit. */
    void requireInUnit(String unit, String data) throws IOException {
        assertThat(host.succeed("systemctl show -P MainPID " + unit))
                .isEqualTo(host.succeed("head -n 1 " + data + "/postmaster.pid"));
    }

    /** Returns a command that prints the service's log from now on. */
    String logFromNow() throws IOException {
        return "journalctl -u tidemark -o cat --since @" + host.succeed("date +%s.%6N");
    }
}
