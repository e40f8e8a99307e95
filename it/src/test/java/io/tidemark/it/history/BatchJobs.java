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

/** A bad job commits small transactions among good ones, perhaps with a TRUNCATE, and the script of {@code extract --undo} takes them back. */
final class BatchJobs {
    private BatchJobs() {}

    static void undo(History history) throws IOException, SQLException {
        Backups.online(history);
        Production production = history.production();
        String table = production.newName("job");
        Writes.create(history, table, "");
        Writes.transaction(history, table, 30);
        Map<Integer, String> right = new TreeMap<>(rows(history, table));
        List<Integer> ids = right.keySet().stream().limit(6).toList();
        // The first transaction of the job writes in an earlier segment than the one in which the period begins.
        Cluster.execute(production.session(), "BEGIN; " + upsert(table, ids.get(0), "early"));
        Cluster.execute(production.session(), "SELECT pg_switch_wal()");
        String from = Cluster.text(production.session(), "SELECT clock_timestamp()");
        history.commit("COMMIT", with(history, table, ids.get(0), "early"));
        for (int id : ids.subList(1, 3)) {
            set(history, table, id, "bad");
        }
        boolean reloads = table.hashCode() % 2 == 0;
        if (reloads) {
            history.commit("TRUNCATE " + table, history.ledger().contents().withTable(table, Map.of()));
        }
        int goodId = reloads ? -1 : ids.get(3);
        set(history, table, goodId, "good");
        right.put(goodId, "good");
        String good = history.ledger().head().xid();
        for (int id : List.of(ids.get(4), ids.get(0), 1000)) {
            set(history, table, id, "worse");
        }
        String to = Cluster.text(production.session(), "SELECT clock_timestamp()");
        int laterId = reloads ? -2 : ids.get(5);
        set(history, table, laterId, "later");
        right.put(laterId, "later");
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
        history.commit(upsert(table, id, content), with(history, table, id, content));
    }

    private static String upsert(String table, int id, String content) {
        return "INSERT INTO %s VALUES (%d, '%s') ON CONFLICT (id) DO UPDATE SET content = excluded.content"
                .formatted(table, id, content);
    }

    private static Contents with(History history, String table, int id, String content) {
        Map<Integer, String> rows = new TreeMap<>(rows(history, table));
        rows.put(id, content);
        return history.ledger().contents().withTable(table, rows);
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
