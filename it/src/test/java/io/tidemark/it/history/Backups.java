package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.api.JavaPrograms;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The steps that take backups and look after the repositories. */
final class Backups {
    private Backups() {}

    /** Takes a full or an incremental backup of production, from its files or over the connection. */
    static void online(History history) throws IOException, SQLException {
        if (history.layout().summaries() && history.isHealthy()) {
            // Most steps restart the server or change its timeline, and the next backup then cannot use summaries.
            one(history);
            Writes.rows(history);
        }
        one(history);
    }

    private static void one(History history) throws IOException, SQLException {
        if (history.layout().summaries()) {
            // This sets bits in the visibility maps. Summaries of PostgreSQL before 17.11 do not say when they are
            // cleared again.
            for (String table : history.ledger().contents().tables().keySet()) {
                Cluster.execute(history.production().session(), "VACUUM (TRUNCATE false) " + table);
            }
        }
        // Some backups exclude this file, so it comes and goes in a chain of incremental ones.
        Path data = history.production().data();
        Path notes = data.resolve("notes");
        Files.writeString(notes, "backup " + history.backups().size());
        Files.setOwner(notes, Files.getOwner(data));
        record(history, history.should(words(history, history.production().server())));
    }

    static List<String> words(History history, PostgresServer server) {
        List<String> words = History.words(
                List.of("backup"),
                "--set",
                "cluster.prod.connection=" + history.production().cluster().connection(server),
                "--set",
                "backup.archive-timeout=" + (history.isHealthy() ? "60s" : "1s"),
                "--set",
                // The format changes in both directions, so that restores meet page lists of both kinds.
                "backup.format="
                        + (history.backups().size() % 4 == 0
                                        && !history.layout().summaries()
                                ? 1
                                : 2));
        if (history.backups().size() % 3 == 1) {
            words.addAll(List.of("--set", UserFiles.EXCLUDED));
        }
        List<String> way =
                history.oneOf(List.of(List.<String>of(), List.of("--full"), List.of("--read", "connection")));
        words.addAll(history.layout().summaries() ? List.of() : way);
        return words;
    }

    /** Takes two extra backups. Later steps restore from them, and let them expire. */
    static void extra(History history) throws IOException, SQLException {
        for (int i = 0; i < 2; i++) {
            Writes.rows(history);
            List<String> words = words(history, history.production().server());
            words.remove("--full");
            words.add("--extra");
            record(history, history.must(words));
        }
    }

    static void byJavaApi(History history) throws IOException {
        JavaPrograms programs = new JavaPrograms(history.production().cluster());
        String label = programs.call(
                        "backup", programs.configuration(history.production().server()))
                .strip();
        history.note("backup " + label + " by the Java API");
        history.backups().put(label, history.ledger().head());
        history.settings().backedUp(label, history.production().data());
    }

    static void stopped(History history) throws IOException, SQLException {
        Production production = history.production();
        history.archiveEverything();
        production.stop();
        record(
                history,
                history.must(
                        List.of("backup", "--from-directory", production.data().toString())));
        history.restart();
    }

    static void record(History history, Programs.Outcome backup) {
        if (backup.succeeded()) {
            history.note("backup " + Cluster.label(backup)
                    + backup.output()
                            .lines()
                            .filter(line -> line.startsWith("  changes"))
                            .findFirst()
                            .orElse(""));
            history.backups().put(Cluster.label(backup), history.ledger().head());
        }
    }

    static void expire(History history) throws IOException {
        // Two backups stay, and all others are removed as early as Tidemark allows.
        history.should(List.of(
                "expire", "--set", "cluster.prod.retention.keep-last=2", "--set", "cluster.prod.retention.grace=0s"));
        if (history.isHealthy()) {
            requireHolds(history);
        }
    }

    /** Holds a backup in the first repository only. {@link #copy} must bring the hold to the second one. */
    static void hold(History history) throws IOException {
        Set<String> kept = Promises.of(history).backupsIn("first");
        kept.retainAll(history.backups().keySet());
        String label = history.oneOf(
                history.backups().keySet().stream().filter(kept::contains).toList());
        history.must(List.of("expire", "--hold", label, "--repository", "first"));
        history.holds().putIfAbsent(label, List.of("first"));
    }

    static void requireHolds(History history) throws IOException {
        Promises promises = Promises.of(history);
        for (Map.Entry<String, List<String>> hold : history.holds().entrySet()) {
            for (String repository : hold.getValue()) {
                assertThat(promises.backupsIn(repository))
                        .as("the backups that " + repository + " keeps")
                        .contains(hold.getKey());
            }
        }
    }

    static void copy(History history) throws IOException {
        Set<String> before = Promises.of(history).expiredIn("second");
        if (history.should(List.of("copy", "--to", "second")).succeeded()) {
            history.holds().replaceAll((label, old) -> before.contains(label) ? old : List.of("first", "second"));
        }
    }

    static void repair(History history) throws IOException {
        history.should(List.of("repair"));
    }
}
