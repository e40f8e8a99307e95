package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A bad job commits small transactions among good ones, and the script of {@code extract --undo} takes them back. */
final class BatchJobs {
    private BatchJobs() {}

    static void undo(History history) throws IOException, SQLException {
        Backups.online(history);
        Production production = history.production();
        String table = production.newName("job");
        Writes.create(history, table, "");
        Writes.transaction(history, table, 30);
        Map<Integer, String> right = new TreeMap<>(rows(history, table));
        String from = Cluster.text(production.session(), "SELECT clock_timestamp()");
        List<Integer> ids = right.keySet().stream().limit(6).toList();
        for (int id : ids.subList(0, 3)) {
            set(history, table, id, "bad");
        }
        set(history, table, ids.get(3), "good");
        right.put(ids.get(3), "good");
        String good = history.ledger().head().xid();
        for (int id : List.of(ids.get(4), ids.get(0), 1000)) {
            set(history, table, id, "worse");
        }
        String to = Cluster.text(production.session(), "SELECT clock_timestamp()");
        set(history, table, ids.get(5), "later");
        right.put(ids.get(5), "later");
        history.archiveEverything();

        List<String> words = History.words(List.of("extract", "--undo", "--out=-"), "--table=postgres.public." + table);
        words.addAll(List.of("--from=" + from, "--to=" + to, "--leave-out=" + good));
        words.add("--system-identifier=" + history.era().system());
        words.add("--timeline=" + CommitLedger.timeline(production.session()));
        words.addAll(new Restores(history).keyOptions());
        load(
                history,
                history.must(History.words(words, "--allow-plaintext-file")).output());

        Contents after = history.ledger().contents().withTable(table, right);
        assertThat(Contents.of(production.session()))
                .as("production after the undo")
                .isEqualTo(after);
        history.committed("the undo of a job in " + table, after);
    }

    private static Map<Integer, String> rows(History history, String table) {
        return history.ledger().contents().tables().get(table);
    }

    private static void set(History history, String table, int id, String content) throws SQLException {
        Map<Integer, String> rows = new TreeMap<>(rows(history, table));
        rows.put(id, content);
        history.commit(
                "INSERT INTO %s VALUES (%d, '%s') ON CONFLICT (id) DO UPDATE SET content = excluded.content"
                        .formatted(table, id, content),
                history.ledger().contents().withTable(table, rows));
    }

    private static void load(History history, String script) throws IOException {
        Cluster cluster = history.production().cluster();
        Path file = cluster.newFile(history.production().newName("undo"), script.getBytes(StandardCharsets.UTF_8));
        Programs.Outcome loaded = cluster.programs()
                .run(
                        List.of(
                                cluster.clients().resolve("psql").toString(),
                                "-X",
                                "--dbname="
                                        + cluster.connection(
                                                history.production().server()) + " dbname=postgres",
                                "--file=" + file),
                        cluster.directory(),
                        Duration.ofMinutes(2));
        Files.delete(file);
        assertThat(loaded.exit()).as(loaded.said()).isZero();
    }
}
