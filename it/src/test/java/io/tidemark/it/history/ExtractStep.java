package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Takes one table out of the small restore, and out of the whole database. Both must have the same rows, and these must be the ledger's. So must those in a dump of the database, and of the schema. */
final class ExtractStep {
    private static final int NEWEST_OF_USUAL_CLIENTS = 17;
    private static final Pattern COPY = Pattern.compile("(?ms)^COPY public\\.(\\w+) [^\n]*\n(.*?)^\\\\\\.$");

    private ExtractStep() {}

    /**
     * Draws nothing, so that it does not change the steps of a seed.
     *
     * @param options with which a rehearsal of the target has passed
     */
    static void run(History history, Target target, List<String> options) throws IOException {
        // A rescue of an empty table is refused.
        List<String> tables = new TreeMap<>(target.expected().get(0).contents().tables())
                .entrySet().stream()
                        .filter(table -> !table.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList();
        if (tables.isEmpty() || target.expected().size() > 1) {
            return;
        }
        String table = tables.get(history.ledger().all().size() % tables.size());
        List<String> words = History.words(options, "--table", "postgres.public." + table);
        Extracted small = extract(history, words);
        Extracted whole = extract(history, History.words(words, "--whole-database"));

        assertThat(small.rows()).as("the rows of the small restore").isEqualTo(whole.rows());
        assertThat(whole.rows())
                .isEqualTo(target.expected().get(0).contents().tables().get(table));
        assertThat(small.result().get("wholeDatabase"))
                .as("why the small restore did not suffice")
                .isNull();
        for (String what : List.of("--database=postgres", "--schema=postgres.public")) {
            assertThat(dumped(history, what, options))
                    .as("the tables in the dump with " + what)
                    .isEqualTo(target.expected().get(0).contents().tables());
        }
        history.note("extracted " + table + " without " + (whole.bytes() - small.bytes()) + " bytes");
    }

    /** Drops a table twice, and takes it out of the backup while the second drop is still in the server's pg_wal. */
    static void justAfterADrop(History history) throws IOException, SQLException {
        Backups.online(history);
        String table = history.production().newName("fresh");
        Map<Integer, String> rows = Map.of();
        String since = "";
        for (int size : List.of(3, 40)) {
            since = Cluster.text(history.production().session(), "SELECT clock_timestamp()");
            Writes.create(history, table, "");
            Writes.transaction(history, table, size);
            history.archiveEverything();
            rows = history.ledger().contents().tables().get(table);
            history.commit(Writes.DROP + table, history.ledger().contents().withoutTable(table));
        }
        List<String> options = History.words(
                new Restores(history).keyOptions(),
                "--table",
                table,
                "--before",
                "drop table " + table,
                "--since",
                since,
                "--system-identifier",
                history.era().system(),
                "--timeline",
                Long.toString(CommitLedger.timeline(history.production().session())),
                "--set",
                "cluster.prod.connection="
                        + history.production()
                                .cluster()
                                .connection(history.production().server()));
        assertThat(extract(history, options).rows())
                .as("the rows before the second drop")
                .isEqualTo(rows);
        history.archiveEverything();
    }

    /** Lets pg_restore print the rows, because a load would change the history. */
    private static Map<String, Map<Integer, String>> dumped(History history, String what, List<String> options)
            throws IOException {
        Cluster cluster = history.production().cluster();
        Path clients = cluster.major() > NEWEST_OF_USUAL_CLIENTS && !cluster.isEncrypted()
                ? PostgresClients.installation(cluster.major()).resolve("bin")
                : cluster.clients();
        Path directory = cluster.newDirectory(history.production().newName("dump"));
        Path file = directory.resolve("postgres.dump");
        List<String> words = History.words(
                List.of("extract", what, "--allow-plaintext-file", "--json"),
                "--out=" + file,
                "--pg-dump=" + clients.resolve("pg_dump"));
        words.addAll(options);
        history.must(words);
        // The rows go into a file, because only the last MiB of a program's output is kept.
        Path script = directory.resolve("rows.sql");
        Programs.Outcome printed = cluster.programs()
                .run(
                        List.of(
                                clients.resolve("pg_restore").toString(),
                                "--data-only",
                                "--file=" + script,
                                file.toString()),
                        directory,
                        Duration.ofMinutes(2));
        assertThat(printed.exit()).as(printed.errors()).isZero();
        Files.delete(file);
        Map<String, Map<Integer, String>> tables = new TreeMap<>();
        COPY.matcher(Files.readString(script))
                .results()
                .forEach(copy -> tables.put(
                        copy.group(1),
                        copy.group(2)
                                .lines()
                                .map(line -> line.split("\t", 2))
                                .collect(Collectors.toMap(row -> Integer.valueOf(row[0]), row -> row[1]))));
        Files.delete(script);
        return tables;
    }

    private record Extracted(JsonObject result, Map<Integer, String> rows) {
        long bytes() {
            return result.get("restoredBytes").getAsLong();
        }
    }

    private static Extracted extract(History history, List<String> options) throws IOException {
        Path file = history.production()
                .cluster()
                .newDirectory(history.production().newName("rows"))
                .resolve("rows.csv");
        List<String> words =
                History.words(List.of("extract"), "--allow-plaintext-file", "--json", "--out", file.toString());
        words.addAll(options);
        Programs.Outcome outcome = history.must(words);
        Map<Integer, String> rows = new TreeMap<>();
        for (String line : Files.readString(file).lines().skip(1).toList()) {
            String[] columns = line.split(",", 2);
            assertThat(rows.put(Integer.valueOf(columns[0]), columns[1]))
                    .as("an earlier row with this key")
                    .isNull();
        }
        Files.delete(file);
        return new Extracted(JsonParser.parseString(outcome.output()).getAsJsonObject(), rows);
    }
}
