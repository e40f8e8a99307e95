package io.tidemark.it.instant;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What works in an ordinary data directory works on the mount too. */
final class MountLimitsTest extends Copies {
    MountLimitsTest(TestEnvironment environment) {
        super(new Cluster(environment, 18, List.of("local")));
    }

    private Programs.Outcome run(String... command) {
        return cluster.programs().run(List.of(command), cluster.directory(), Duration.ofMinutes(2));
    }

    /** Root cannot enter the mount, so the file system goes on. The owner removes all its files, which ends it. */
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"--one-file-system", "--preserve-root"})
    void copyThatRmHasRemovedUpToTheMount_isDiscarded_withItsClaim(String option) throws Exception {
        Instance kept = copy();
        Instance copy = copy();
        // With the link, the file system could take the emptied directory for a filled one, and end in time.
        run("rm", copy.data().resolve("base").toString());
        assertThat(run("rm", "-rf", option, copy.data().toString()).succeeded()).isFalse();
        assertThat(Mounts.below(copy.data())).isNotEmpty();
        assertThat(copy.filling()).contains("--discard");
        assertThat(copy.fails(8, "--continue")).contains("--discard");

        copy.filling("--discard", "--yes");

        assertThat(copy.data()).doesNotExist();
        assertThat(Mounts.below(copy.data())).isEmpty();
        Cluster.await(
                kept.server(),
                () -> Fuse.processesIn(Path.of(copy.data() + " (deleted)")).isEmpty()
                        && Fuse.processesIn(copy.data()).isEmpty(),
                "the processes of the copy have ended");
        assertThat(fuse.run("filling", "--claims").lines())
                .singleElement()
                .asString()
                .contains(kept.data().toString());
    }

    @Test
    void sessions_keepMoreFilesOpen_thanTheFileSystemMay() throws Exception {
        Instance copy = copy();
        String fileSystem =
                "--pid=" + Fuse.fileSystem(copy.data()).orElseThrow().pid();
        assertThat(run("prlimit", fileSystem, "--nofile=512:512").succeeded()).isTrue();
        copy.run("CREATE TABLE parts (n int) PARTITION BY LIST (n)");
        for (int part = 0; part < 100; part++) {
            copy.run("CREATE TABLE part%d PARTITION OF parts FOR VALUES IN (%1$d)".formatted(part));
        }
        List<Connection> sessions = new ArrayList<>();
        try {
            while (sessions.size() < 20) {
                Connection session = copy.server().connect();
                sessions.add(session);
                execute(session, "INSERT INTO parts SELECT generate_series(0, 99)");
                assertThat(text(session, "SELECT count(*) FROM parts")).isEqualTo(sessions.size() + "00");
            }
            Connection last = sessions.get(19);
            Shop.transfer(last, 21, 25);
            execute(last, "SET work_mem = '64kB'");
            assertThat(text(last, "SELECT count(*) FROM (SELECT DISTINCT owner FROM accounts) o"))
                    .isEqualTo("60000");
            execute(last, "DELETE FROM shrunk WHERE g > 9");
            execute(last, "VACUUM shrunk");
            execute(last, "DROP TABLE dropped");
            execute(last, "CHECKPOINT");
            assertThat(copy.server().lastLog()).doesNotContain("out of file descriptors");
            copy.finish();
            Shop.transfer(last, 26, 30);
        } finally {
            for (Connection session : sessions) {
                session.close();
            }
        }
        copy.server().stopAtOnce();
        copy.server().start();
        Shop.requireTransfers(copy.server(), 30);
        assertThat(copy.one("SELECT (SELECT count(*) FROM parts) || ' ' || (SELECT count(*) FROM shrunk)"))
                .isEqualTo("2000 9");
    }

    @Test
    void databaseThatWasClonedIntoATablespace_isReplayed() throws Exception {
        Path space = cluster.newDirectory("space");
        origin.configure(Map.of("file_copy_method", "clone"));
        origin.start();
        try (Connection session = origin.connect()) {
            execute(session, "CREATE TABLESPACE far LOCATION '" + space + "'");
            cluster.backup(origin);
            execute(session, "CREATE DATABASE cloned TEMPLATE other TABLESPACE far STRATEGY file_copy");
            Cluster.archiveEverything(session);
            Instance copy = next();

            fuse.restore(
                    copy.server(),
                    "--no-fill",
                    "--tablespace-map=" + space + "=" + cluster.directory().resolve("mapped"));

            try (Connection cloned = copy.server().connect("cloned")) {
                assertThat(text(cloned, "SELECT count(*) FROM t")).isEqualTo("100000");
            }
            // The other tests restore without a tablespace.
            execute(session, "DROP DATABASE cloned");
            execute(session, "DROP TABLESPACE far");
            cluster.backup(origin);
            Cluster.archiveEverything(session);
        } finally {
            origin.stop();
        }
    }
}
