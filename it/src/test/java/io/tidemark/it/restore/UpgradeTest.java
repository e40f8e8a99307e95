package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.MajorUpgrade;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.junit.jupiter.SoftAssertionsExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the commands say, restore and expire after a real {@code pg_upgrade}, and after its rollback. */
@ExtendWith({TestEnvironment.Provided.class, SoftAssertionsExtension.class})
final class UpgradeTest {
    private static final String[] KEEP_TWO = {
        "--set", "cluster.prod.retention.keep-last=2", "--set", "cluster.prod.retention.grace=0s"
    };

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(53_004);
    private final String scratch;
    private int copies;

    UpgradeTest(TestEnvironment environment) {
        cluster = new Cluster(environment, 17, List.of("local", "second"));
        scratch = cluster.newDirectory("s").toString();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void upgrade_isUnprotectedUntilItsFirstBackup_thenTargetsChooseTheSystem_andTheOldOneExpires(SoftAssertions softly)
            throws Exception {
        cluster.initRepositories();
        PostgresServer old = cluster.newServerWith(ledger);
        String oldSystem = system(old);
        Ledger.Commit before = write(
                old,
                "CREATE TABLE gone (); DROP TABLE gone; SELECT pg_create_restore_point('old'), pg_create_restore_point('both')");
        assertThat(rehearse().exit()).isZero();

        PostgresServer upgraded = MajorUpgrade.inPlace(cluster, old, 18).server();
        softly.assertThat(plan().exit()).as("before the new system is admitted").isEqualTo(8);
        cluster.run("init", "--new-system");
        upgraded.start();
        write(upgraded, "SELECT pg_create_restore_point('both')");

        softly.assertThat(cluster.run("info").output())
                .startsWith("prod: FAIL\n")
                .contains("production has no backup", "(PostgreSQL 17, 20", "none yet");
        softly.assertThat(cluster.run("timeline", "--json").output())
                .contains("\"lastRehearsal\":null", "production has no backup");
        softly.assertThat(rehearse().exit()).as("rehearse").isEqualTo(8);
        softly.assertThat(plan(elsewhere()).said())
                .contains("production has no backup", "--system-identifier " + oldSystem + " (PostgreSQL 17, ");
        softly.assertThat(plan("--name", "old").exit()).isZero();

        cluster.backup(upgraded);
        Ledger.Commit after = write(upgraded, "SELECT 1");
        for (String[] target : new String[][] {
            {"--name", "old"}, {"--xid", before.xid()}, {"--lsn", before.flushed()}, {"--before", "drop table gone"}
        }) {
            softly.assertThat(plan(target).said()).as(target[0]).contains("this restores system " + oldSystem);
        }
        softly.assertThat(plan("--name", "both").exit())
                .as("production has this name before its first backup")
                .isEqualTo(8);
        softly.check(() -> assertThat(recovered("--time", before.time())).isEqualTo(before.state()));
        softly.check(() -> assertThat(recovered("--xid", after.xid())).isEqualTo(after.state()));
        softly.check(() -> assertThat(recovered(elsewhere())).isEqualTo(after.state()));
        softly.assertThat(rehearse().exit()).isZero();

        cluster.backup(upgraded, KEEP_TWO);
        softly.assertThat(dataOf(oldSystem)).isEmpty();
        cluster.run(
                "rehearse",
                "--scratch",
                scratch,
                "--pg-bin",
                programs(),
                "--repository",
                "second",
                "--system-identifier",
                system(upgraded));
        softly.assertThat(cluster.run("info").output()).startsWith("prod: OK").contains("BACKUP ");
    }

    @Test
    void rollback_leavesProductionInDoubt_andNothingExpires_untilAPersonDecides(SoftAssertions softly)
            throws Exception {
        cluster.initRepositories();
        MajorUpgrade upgrade = MajorUpgrade.inPlace(cluster, cluster.newServerWith(ledger), 18);
        String given = system(upgrade.server());
        cluster.run("init", "--new-system");
        upgrade.server().start();
        cluster.backup(upgrade.server());
        PostgresServer old = upgrade.rollBack();
        old.start();
        softly.assertThat(plan().said())
                .as("only the data directory shows the rollback")
                .contains("not certain which system is production");

        Ledger.Commit last = write(old, "SELECT 1");
        cluster.backup(old, KEEP_TWO);
        cluster.backup(old, KEEP_TWO);
        softly.assertThat(plan(elsewhere()).exit()).isEqualTo(2);
        softly.assertThat(cluster.run("info").output())
                .startsWith("prod: WARN")
                .contains("tidemark init --config " + cluster.product().configuration() + " --new-system");
        softly.assertThat(dataOf(given)).anyMatch(name -> name.endsWith("manifest"));

        cluster.run("init", "--new-system");
        cluster.run("expire", KEEP_TWO);
        softly.assertThat(dataOf(given)).isEmpty();
        softly.assertThat(cluster.run("info").output()).startsWith("prod: OK");
        softly.check(() -> assertThat(recovered(elsewhere())).isEqualTo(last.state()));
    }

    @Test
    void upgradeIntoAnotherDirectory_thatTheConfigurationLacks_isNoticed(SoftAssertions softly) throws Exception {
        cluster.initRepositories();
        PostgresServer old = cluster.newServerWith(ledger);
        PostgresServer upgraded =
                MajorUpgrade.into(cluster, old, 18, "upgraded").server();
        Files.writeString(upgraded.dataDirectory().resolve("postgresql.auto.conf"), "");
        upgraded.start();
        String connection = "--set=cluster.prod.connection=" + cluster.connection(upgraded);

        softly.assertThat(cluster.product().run("info", connection).said())
                .doesNotContain("prod: OK")
                .contains("production has no backup");
        softly.assertThat(cluster.product().run("timeline", connection).said()).contains("production has no backup");
        Programs.Outcome rehearsed =
                cluster.product().run("rehearse", "--scratch", scratch, "--pg-bin", programs(), connection);
        softly.assertThat(rehearsed.exit()).isEqualTo(8);
        softly.assertThat(rehearsed.said())
                .contains("production has no backup: it is the new system " + system(upgraded));
        softly.assertThat(cluster.product().run("backup", connection).said())
                .contains("`tidemark setup --config " + cluster.product().configuration() + " --new-system`");

        // The other cluster runs, and nobody must be told to stop it.
        String two = "default-cluster: other\n"
                + Files.readString(cluster.product().configuration())
                        .replaceFirst(
                                "(?m)^cluster:\n", "$0  other: { data-directory: " + upgraded.dataDirectory() + " }\n");
        Programs.Outcome unnamed = cluster.productWith("two.yaml", two)
                .run("setup", "--new-system", "--dry-run", "--data-directory=" + cluster.newDirectory("third"));
        softly.assertThat(unnamed.said()).contains("say which with --cluster").doesNotContain("stop it");
    }

    private static String system(PostgresServer server) {
        return DataDirectorySystem.read(server.dataDirectory()).orElseThrow().toString();
    }

    private Ledger.Commit write(PostgresServer server, String then) throws SQLException {
        try (Connection session = server.connect()) {
            Ledger.Commit last = ledger.write(session, 3);
            for (String statement : then.split(";", -1)) {
                Cluster.execute(session, statement);
            }
            Cluster.archiveEverything(session);
            return last;
        }
    }

    /** Returns the options of a host that has lost the data directory. */
    private String[] elsewhere() {
        return new String[] {
            "--set", "cluster.prod.data-directory=" + cluster.directory().resolve("lost")
        };
    }

    private Ledger.State recovered(String... options) throws SQLException {
        return cluster.recovered(cluster.restore("copy" + copies++, options));
    }

    private Programs.Outcome plan(String... options) {
        return cluster.product()
                .run(
                        "restore",
                        Stream.concat(
                                        Stream.of(
                                                "--dry-run",
                                                "--to",
                                                cluster.directory()
                                                        .resolve("log/none")
                                                        .toString()),
                                        Stream.of(options))
                                .toArray(String[]::new));
    }

    private String programs() {
        return cluster.postgres(cluster.major()).resolve("bin").toString();
    }

    private Programs.Outcome rehearse() {
        return cluster.product().run("rehearse", "--scratch", scratch, "--pg-bin", programs());
    }

    private List<String> dataOf(String system) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.filter(Files::isRegularFile)
                    .map(Path::toString)
                    .filter(name -> name.contains(system + "/wal/") || name.contains(system + "/backup/"))
                    .toList();
        }
    }
}
