package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/** The steps after which all WAL is there, and a restore could still fail or give bad rows. */
final class Ageing {
    private static final String RULE = "--set=cluster.prod.retention.";

    private Ageing() {}

    /** A rule of the store deletes the oldest objects. */
    static void loseKeyset(History history) throws IOException, SQLException {
        Backups.online(history);
        history.archiveEverything();
        Path root = history.production().cluster().repository("first").resolve("prod");
        ScratchDirectory.delete(root.resolve("keys"));
        Files.delete(root.resolve("tidemark.json"));

        assertThat(history.tidemark(List.of("info", "--repository=first")).said())
                .contains("tidemark init");
        history.must(List.of("init"));

        Writes.rows(history);
        history.archiveEverything();
        new Restores(history).copy(Target.latest(history));
    }

    static void loadWithMinimalWal(History history) throws IOException, SQLException {
        Backups.online(history);
        restartWith(
                history,
                "SET wal_level = minimal",
                "SET archive_mode = off",
                "SET max_wal_senders = 0",
                "SET summarize_wal = off",
                "SET wal_keep_size = '1GB'");
        Writes.transaction(history, 5);
        restartWith(
                history,
                "RESET wal_level",
                "RESET archive_mode",
                "RESET max_wal_senders",
                "RESET summarize_wal",
                "RESET wal_keep_size");
        Writes.transaction(history, 5);
        history.archiveEverything();
        Cluster.execute(history.production().session(), "CHECKPOINT");
        history.archiveEverything();

        assertThat(history.tidemark(List.of("info")).said()).contains("wal_level = minimal", "[wal-missing]");
        Programs.Outcome refused = history.tidemark(List.of("restore", "--dry-run", "--in-place"));
        assertThat(refused.exit()).as(refused.said()).isEqualTo(4);
        assertThat(refused.said()).contains("wal_level = minimal");

        Backups.online(history);
        Writes.transaction(history, 5);
        CommitLedger.Commit moment = history.ledger().head();
        Writes.transaction(history, 5);
        Backups.online(history);
        history.must(List.of("expire", RULE + "keep-daily=7", RULE + "window=14d", RULE + "grace=0s"));
        Cluster.execute(history.production().session(), "SELECT pg_create_restore_point('tidemark-check-1')");
        history.archiveEverything();
        assertThat(history.must(List.of("timeline")).said())
                .contains("wal_level was minimal")
                .doesNotContain("tidemark-check-");
        assertThat(history.must(List.of("timeline", "--json")).said()).contains("tidemark-check-");
        new Restores(history)
                .copy(new Target(
                        List.of("--time", moment.time().toString()), List.of(moment), moment.timeline(), any -> true));
        // The rules of the other steps allow no gap.
        history.must(List.of("expire", RULE + "keep-last=1", RULE + "grace=0s"));
    }

    private static void restartWith(History history, String... changes) throws SQLException {
        for (String change : changes) {
            Cluster.execute(history.production().session(), "ALTER SYSTEM " + change);
        }
        history.production().stop();
        history.restart();
    }

    /** The disk damages a page that no later WAL writes again. */
    static void backUpBadBlock(History history) throws IOException, SQLException {
        Production production = history.production();
        Writes.transaction(history, 5);
        Cluster.execute(production.session(), "VACUUM FREEZE");
        Backups.online(history);
        Path file = production
                .data()
                .resolve(
                        Cluster.text(
                                production.session(),
                                "SELECT pg_relation_filepath(oid) FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' ORDER BY pg_relation_size(oid) DESC LIMIT 1"));
        byte[] sound = Files.readAllBytes(file);
        Damage.flipByte(file, 8100);
        Programs.Outcome bad = history.tidemark(History.words(
                Backups.words(history, production.server()).stream()
                        .filter(word -> !word.equals("--full"))
                        .toList(),
                "--full"));
        Files.write(file, sound);
        assertThat(bad.exit()).as(bad.said()).isEqualTo(4);
        history.archiveEverything();

        new Restores(history).copy(Target.latest(history));
        assertThat(history.lastPlan()).contains("has 1 bad block", "MiB more");
        assertThat(history.tidemark(List.of("info")).said())
                .containsPattern("WARN .*bad-blocks")
                .contains("HAS 1 bad block");
        String label = Cluster.label(bad);
        for (String option : List.of("--immediate", "--backup=" + label)) {
            assertThat(new Restores(history).plans(List.of(option))).as(option).isTrue();
            assertThat(history.lastPlan()).containsPattern("(?m)^backup +" + label);
        }

        Backups.online(history);
        assertThat(history.tidemark(List.of("info")).said()).doesNotContain("[bad-blocks]");
        history.must(List.of("expire", label, RULE + "grace=0s"));
    }
}
