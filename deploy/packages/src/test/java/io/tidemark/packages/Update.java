package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;

/** An update of the Debian package or the RPM, on a system whose server archives. */
record Update(TestHost host) {
    /** Writes to the server without a pause until the file is deleted. */
    private static final String WRITER = """
            touch /tmp/writes
            cd /tmp
            setsid runuser -u postgres -- bash -c '
                while [ -e /tmp/writes ]; do
                    psql -qc "INSERT INTO log VALUES (now())" -c "SELECT pg_switch_wal()"
                    sleep 0.1
                done
            ' >/tmp/writer.log 2>&1 </dev/null &
            """;

    /** Returns the Debian package of an earlier version. Skips the test without {@code -Dtidemark.older-deb=FILE}. */
    static String olderPackage() {
        String older = System.getProperty("tidemark.older-deb", "");
        assumeFalse(older.isEmpty(), "needs: -Dtidemark.older-deb=FILE, the Debian package of an earlier version");
        return older;
    }

    /** Returns the directories of the installed versions, one a line. */
    String versions() throws IOException {
        return host.succeed("cd /usr/lib/tidemark && ls -d [0-9]*");
    }

    /**
     * Runs the command while the server writes. Every segment must be archived at the first attempt, by the old or the new
     * version.
     *
     * @param version the directory that the new version must get
     */
    void whileTheServerWrites(String command, String version) throws IOException {
        host.asPostgres("psql -qc 'CREATE TABLE log (at timestamptz)'");
        host.succeed(WRITER);
        awaitMoreSegments();
        host.await("tidemark daemon status | grep -c \"^daemon  *process\"", "1");
        String old = versions();

        host.succeed(command);

        assertThat(host.succeed("readlink -f /usr/bin/tidemark"))
                .isEqualTo("/usr/lib/tidemark/" + version + "/bin/tidemark");
        awaitEndOf("/usr/lib/tidemark/" + old);
        awaitMoreSegments();
        host.succeed("rm /tmp/writes");
        String last = host.asPostgres("psql -XAtqc 'SELECT pg_walfile_name(pg_switch_wal())'");
        host.await("psql -XAtqc \"SELECT last_archived_wal >= '" + last + "' FROM pg_stat_archiver\"", "t");
        assertThat(host.asPostgres("psql -XAtqc 'SELECT failed_count FROM pg_stat_archiver'"))
                .as("failed archive commands")
                .isEqualTo("0");
        assertThat(host.asPostgres("tidemark info")).doesNotContain("gap", "missing");
    }

    private void awaitMoreSegments() throws IOException {
        String before = host.asPostgres("psql -XAtqc 'SELECT archived_count FROM pg_stat_archiver'");
        host.await("psql -XAtqc 'SELECT archived_count > " + before + " + 3 FROM pg_stat_archiver'", "t");
    }

    /** Waits until no process runs a program from this directory. */
    void awaitEndOf(String directory) throws IOException {
        host.succeed("for n in $(seq 600); do find /proc/[0-9]*/exe -lname '" + directory
                + "/*' 2>/dev/null | grep -q . || exit 0; sleep 0.1; done; exit 1");
    }
}
