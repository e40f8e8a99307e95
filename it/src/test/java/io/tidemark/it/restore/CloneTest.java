package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Mishaps;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Production's machine was cloned. The clone archives first and takes backups, and production's WAL is refused. */
@ExtendWith(TestEnvironment.Provided.class)
final class CloneTest {

    private static final Pattern KEEP = Pattern.compile("tidemark timeline[^`]* --keep-branch (\\S+\\.[0-9a-f]{16})");

    private final Cluster cluster;
    private final Answers answers;
    private final Ledger clone = new Ledger(133_004);
    private Ledger production;
    private PostgresServer server;
    private List<Path> data;
    private String own;

    CloneTest(TestEnvironment environment) {
        cluster = Answers.cluster(environment);
        answers = new Answers(cluster);
    }

    @BeforeEach
    void cloneArchivesFirst() throws Exception {
        cluster.initRepositories();
        server = cluster.newServerWith(clone);
        own = answers.backups().get(0);
        production = clone.branchAt(clone.last().number(), 133_005);
        data = List.of(server.dataDirectory());
        server.stop();
        Mishaps.snapshot(data, "-other");
        runClone();
        server.start();
        try (Connection session = server.connect()) {
            production.adopt(session);
            production.write(session, 25);
            Mishaps.awaitRefusal(session);
        }
        server.stopAtOnce();
        Mishaps.swap(data, "-other");
        runClone();
    }

    /** Afterwards the data directory is production's again. */
    private void runClone() throws Exception {
        server.start();
        try (Connection session = server.connect()) {
            clone.write(session, 10);
            Cluster.execute(session, "CREATE TABLE of_the_clone (id int)");
            Cluster.execute(session, "DROP TABLE of_the_clone");
            cluster.backup(server);
            clone.write(session, 10);
            Cluster.archiveEverything(session);
        }
        server.stop();
        Mishaps.swap(data, "-other");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Returns the names that {@code check} offers: the refused branch, then the stored one. */
    private List<String> offered() {
        return KEEP.matcher(cluster.product().run("check", "--dry-run").output())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void conflict_staysOpen_andRetentionKeepsBothBranches() throws Exception {
        assertThat(answers.refusedRestore(8)).contains("stored first", "refused", "--keep-branch");
        answers.refusedRestore(8, "--immediate");

        answers.expireAllBut(2);

        assertThat(answers.backups()).hasSize(3).contains(own);
        assertThat(answers.info()).contains("[conflicting-wal]").doesNotContain("prod: OK");
        assertThat(cluster.recovered("common", "--time", answers.until())).isIn(production.states());
        List<String> names = offered();
        assertThat(cluster.recovered("refused", "--branch", names.get(0)))
                .isEqualTo(production.last().state());
        assertThat(cluster.recovered("stored", "--branch", names.get(1)))
                .isEqualTo(clone.last().state());
    }

    @Test
    void keptRefusedBranch_isRestoredWithoutAQuestion_andItsBackupStays() throws Exception {
        assertThat(cluster.run("timeline", "--keep-branch", offered().get(0)).said())
                .contains("pg_promote");
        answers.expireAllBut(1);

        assertThat(answers.refusedRestore(8, "--before", "drop table of_the_clone", "--yes", "--archived-wal-only"))
                .contains("only the branch that was stored first was searched");
        assertThat(cluster.recovered("kept")).isEqualTo(production.last().state());
        assertThat(answers.info()).contains("archives nothing yet").doesNotContain("prod: OK");

        Answers.promote(server, production);
        try (Connection session = server.connect()) {
            production.write(session, 2);
            Cluster.archiveEverything(session);
        }
        String label = Cluster.label(cluster.backup(server));
        answers.expireAllBut(1);
        assertThat(answers.backups()).containsExactly(label);
        assertThat(cluster.recovered("later")).isEqualTo(production.last().state());
    }

    @Test
    void keptStoredBranch_endsTheConflict_untilAnotherServerIsRefused() throws Exception {
        List<String> names = offered();
        assertThat(cluster.fails(2, "timeline", "--keep-branch", names.get(1).replaceAll(".{16}$", "0".repeat(16))))
                .contains(names);
        cluster.run("timeline", "--keep-branch", names.get(0));
        cluster.run("timeline", "--keep-branch", names.get(1));
        Mishaps.swap(data, "-other");
        answers.expireAllBut(1);

        assertThat(answers.backups()).hasSize(1).doesNotContain(own);
        assertThat(answers.checked("FAIL")).isEmpty();
        assertThat(cluster.recovered("kept")).isEqualTo(clone.last().state());

        Mishaps.snapshot(data, "-third");
        server.start();
        try (Connection session = server.connect()) {
            clone.write(session, 10);
            Cluster.archiveEverything(session);
        }
        server.stop();
        Mishaps.swap(data, "-third");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "COMMENT ON DATABASE postgres IS 'third'");
            Mishaps.awaitRefusal(session);
        }
        answers.refusedRestore(8);
        assertThat(offered()).hasSize(2).doesNotContainAnyElementsOf(names);
    }

    @Test
    void promotion_decides_andNoBackupOfTheCloneTakesThePlaceOfProductionsOwn() throws Exception {
        server.start();
        try (Connection session = server.connect()) {
            // The promotion then lies after both backups of the clone.
            for (int segment = 0; segment < 12; segment++) {
                production.write(session, 2);
                Cluster.text(session, "SELECT pg_switch_wal()");
            }
        }
        server.stopAtOnce();
        Answers.promote(server, production);
        answers.expireAllBut(1);

        assertThat(answers.backups()).contains(own);
        assertThat(answers.checked("FAIL")).isEmpty();
        assertThat(cluster.recovered("promoted")).isEqualTo(production.last().state());

        String label = Cluster.label(cluster.backup(server));
        answers.expireAllBut(1);
        assertThat(answers.backups()).containsExactly(label);
    }
}
