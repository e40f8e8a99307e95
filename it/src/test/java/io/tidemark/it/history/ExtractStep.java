package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.extras.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Takes one table out of the small restore, and out of the whole database. Both must have the same rows, and these must be the ledger's. */
final class ExtractStep {
    private ExtractStep() {}

    /**
     * Draws nothing, so that it does not change the steps of a seed.
     *
     * @param options with which a rehearsal of the target has passed
     */
    static void run(History history, Target target, List<String> options) throws IOException {
        List<String> tables = List.copyOf(
                new TreeSet<>(target.expected().get(0).contents().tables().keySet()));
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
        history.note("extracted " + table + " without " + (whole.bytes() - small.bytes()) + " bytes");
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
