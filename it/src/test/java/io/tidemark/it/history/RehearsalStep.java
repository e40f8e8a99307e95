package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A rehearsal to any target. It must pass wherever a restore has a plan, and its copy must have exactly the ledger's rows. Then {@link ExtractStep} takes a table out at the same target. */
final class RehearsalStep {
    private RehearsalStep() {}

    static void run(History history) throws IOException, SQLException {
        if (history.isHealthy() && history.random().nextBoolean()) {
            history.archiveEverything();
        }
        Promises promises = Promises.of(history);
        Target target = Target.drawn(
                history,
                promises,
                Target.Wal.ARCHIVE,
                CommitLedger.timeline(history.production().session()));
        Path scratch =
                history.production().cluster().newDirectory(history.production().newName("s"));
        List<String> rehearse = List.of(
                "rehearse",
                "--sql",
                target.expected().size() == 1 ? query(target.expected().get(0).contents()) : "SELECT true");
        List<String> words = History.words(rehearse, "--scratch", scratch.toString());
        words.addAll(target.words());
        words.addAll(new Restores(history).keyOptions());

        Restores.awaitCleanEnd(history, target);
        boolean mayMeetAGap = Restores.mayMeetAGap(history, target);
        Programs.Outcome outcome = history.tidemark(words);
        if (Restores.rightlyAsksForTheSystem(history, words, outcome)) {
            words.addAll(List.of("--system-identifier", history.era().system()));
            outcome = history.tidemark(words);
        }

        if (history.mayLackKeys() && outcome.exit() == 5 && outcome.errors().contains("--without-principal-keys")) {
            words.add("--without-principal-keys");
            outcome = history.tidemark(words);
        }
        boolean planned = outcome.output().contains("backup      ");
        boolean promised = Accidents.mayPromote(history)
                && target.promised().test(promises)
                && !outcome.errors().contains("--timeline")
                && !(mayMeetAGap && outcome.errors().contains(Restores.GAP));
        assertThat(outcome.succeeded() || !(planned || promised))
                .as("the rehearsal of %s has passed: %s", target.expected(), outcome.said())
                .isTrue();
        if (outcome.succeeded()) {
            ExtractStep.run(history, target, words.subList(rehearse.size(), words.size()));
        }
        assertThat(scratch).isEmptyDirectory();
    }

    private static String query(Contents contents) {
        StringBuilder query =
                new StringBuilder("SELECT count(*) = " + contents.tables().size());
        contents.tables()
                .forEach((table, rows) -> query.append(
                        " AND (SELECT encode(sha256(convert_to(coalesce(string_agg(id || content, '' ORDER BY id), ''), 'UTF8')), 'hex') FROM %s) = '%s'"
                                .formatted(table, digest(rows))));
        return query + " FROM pg_tables WHERE schemaname = 'public'";
    }

    private static String digest(Map<Integer, String> rows) {
        String all = new TreeMap<>(rows)
                .entrySet().stream().map(row -> row.getKey() + row.getValue()).collect(Collectors.joining());
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(all.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
