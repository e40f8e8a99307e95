package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/** An instant recovery of production on a test host. Its filling is slow, so that the host can reboot in the middle. */
record InstantRecovery(TestHost host, String unit, String data) {
    private static final String BALLAST = "SELECT count(*), sum(hashtext(noise::text)) FROM ballast";

    /** Adds 130 MB that cannot be compressed, and takes a backup. Returns their sum. */
    String prepare() throws IOException {
        host.sql("CREATE TABLE ballast AS SELECT (SELECT string_agg(sha256((g * 100 + i)::text::bytea), '')"
                + " FROM generate_series(1, 60) i) noise FROM generate_series(1, 65000) g");
        host.sql("CREATE TABLE dropped AS SELECT g FROM generate_series(1, 500000) g");
        host.sql("CREATE TABLE notes (n serial, note text)");
        host.sql("VACUUM FREEZE");
        new Site(host).tidemark("backup --checkpoint fast");
        return host.sql(BALLAST);
    }

    /** Restores in place, and types the commands that the restore prints. */
    void begin(String options) throws IOException {
        host.type("sudo systemctl stop " + unit);
        String said = new Site(host).tidemark("restore --in-place --instant --set limits.download=512KiB " + options);
        host.type(Instructions.printed(said, "sudo systemctl enable '?tidemark-filling@.*"));
        host.type(Instructions.handOver(said));
        requireFilling();
    }

    void commit() throws IOException {
        host.sql("INSERT INTO notes (note) SELECT 'contra' || 'band' FROM generate_series(1, 100)");
    }

    /** Boots the host, after which the server must open without help, and have so many commits. */
    void boot(int commits) throws IOException {
        host.boot();
        host.awaitSql("SELECT count(*) / 100 FROM notes", Integer.toString(commits));
        new Site(host).requireInUnit(unit, data);
        requireFilling();
        assertThat(host.succeed("systemctl show -P MainPID 'tidemark-filling@*'"))
                .isEqualTo(host.succeed("pgrep -x tidemark-fs"));
    }

    void requireFilling() throws IOException {
        assertThat(new Site(host).tidemark("filling")).startsWith("filling ");
    }

    /** Lets a new filler fetch the rest at full speed. */
    void finish(String ballast) throws IOException {
        new Site(host).tidemark("filling --reconfigure");
        killFiller();
        requireEnd(ballast);
    }

    void killFiller() throws IOException {
        host.succeed("pkill -KILL -P $(pgrep -x tidemark-fs)");
    }

    /** Waits for the end of the filling. Then the unit ends by itself, and backups work again. */
    void requireEnd(String ballast) throws IOException {
        Site site = new Site(host);
        assertThat(site.tidemark("filling --wait"))
                .containsAnyOf("is an ordinary data directory", "backups can be taken");
        assertThat(host.sql(BALLAST)).isEqualTo(ballast);
        assertThat(host.succeed("findmnt -t fuse.tidemark || true")).isEmpty();
        site.tidemark("backup --checkpoint fast");
        assertThat(site.tidemark("filling --claims")).contains("no filling claims");
        host.type("sudo systemctl restart " + unit);
        host.awaitSuccess("! pgrep -x tidemark-fs");
        assertThat(host.succeed("systemctl list-units --failed --no-legend 'tidemark*'"))
                .isEmpty();
    }
}
