package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.AskedSeeds;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.wal.ChangeLedger.Bounds;
import io.tidemark.it.wal.ChangeLedger.Kind;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** After drawn work, {@code wal find} and {@code --before} must agree for every table with a ledger of what the server has reported. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DrawnSearchTest {
    private static final int STEPS = 600;
    private static final String DOUBT = "There may be more: ";
    private static final Pattern LISTED = Pattern.compile("(?m)^\\s*\\d+\\s+(\\d+)\\s+\\S.* --exclusive");
    private static final Pattern NAMED = Pattern.compile("\"\\w+\\.\\w+(\\.[tpr]\\d+)\"");
    private static final Pattern CHOSEN = Pattern.compile("LSN \\S+, transaction (\\d+)");

    private final TestEnvironment environment;
    private final List<String> doubtful = new ArrayList<>();
    private int answers;

    DrawnSearchTest(TestEnvironment environment) {
        this.environment = environment;
    }

    static LongStream seeds() {
        return AskedSeeds.or("1-" + Effort.scaled(3, 300));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void searches_agreeWithTheLedger(long seed) throws SQLException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        try (Cluster cluster = Cluster.of(environment)) {
            if (!cluster.isEncrypted()) {
                cluster.major(15 + (int) (seed % 5));
            }
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(
                    Map.of(
                            "max_prepared_transactions", "4",
                            "autovacuum", "off",
                            "wal_level", seed % 3 == 0 ? "logical" : "replica"),
                    "--wal-segsize=1");
            server.start();
            DrawnWork work = new DrawnWork(cluster, server, random);
            ChangeLedger ledger = work.run(STEPS);
            cluster.destroy(server);
            cluster.newDirectory("copy");

            List<String> wrong = new ArrayList<>();
            for (String name : ledger.names()) {
                judgeFind(cluster, ledger, name, wrong);
                judgeBefore(cluster, ledger, name, random.nextBoolean() ? Kind.DELETED : Kind.UPDATED, wrong);
                for (Kind kind : List.of(Kind.DROPPED, Kind.TRUNCATED, Kind.COLUMN_DROPPED)) {
                    judgeRemoval(cluster, ledger, name, kind, wrong);
                }
            }
            judgeLosses(cluster, ledger, wrong);
            System.out.println("seed " + seed + ": " + wrong.size() + " wrong; so far " + answers + " answers, "
                    + doubtful.size() + " doubtful");
            if (!wrong.isEmpty()) {
                System.out.println(work.steps());
            }
            assertThat(wrong).as("seed " + seed).isEmpty();
        }
    }

    /** One rare case makes all answers of its seed doubtful, so the limit holds for the seeds together. */
    @AfterAll
    void fewAnswers_areDoubtful() {
        doubtful.forEach(System.out::println);
        assertThat(doubtful).hasSizeLessThanOrEqualTo(answers / 50);
    }

    private void judgeFind(Cluster cluster, ChangeLedger ledger, String name, List<String> wrong) {
        JsonObject answer = find(cluster, "--table", name);
        boolean hasDoubt = count(name, answer.get("notes").toString());
        for (Kind kind : List.of(Kind.INSERTED, Kind.UPDATED, Kind.DELETED)) {
            Map<Long, Long> found = new TreeMap<>();
            for (JsonElement event : answer.getAsJsonArray("events")) {
                long xid = event.getAsJsonObject().get("xid").getAsLong();
                for (JsonElement one : event.getAsJsonObject().getAsJsonArray("tables")) {
                    JsonObject rows = one.getAsJsonObject();
                    found.merge(
                            xid, rows.get(kind.name().toLowerCase(Locale.ROOT)).getAsLong(), Long::sum);
                    String table = rows.get("table").getAsString();
                    if (kind == Kind.INSERTED
                            && !ledger.changedBy(xid).contains(table.substring(table.indexOf('.') + 1))) {
                        wrong.add(name + ": transaction " + xid + " has changed " + ledger.changedBy(xid) + ", not "
                                + table);
                    }
                }
            }
            Map<Long, Bounds> expected = ledger.expected(name, kind);
            TreeSet<Long> xids = new TreeSet<>(found.keySet());
            xids.addAll(expected.keySet());
            for (long xid : xids) {
                Bounds bounds = expected.getOrDefault(xid, new Bounds(0, 0));
                long rows = found.getOrDefault(xid, 0L);
                if (rows > bounds.most() || (rows < bounds.least() && !hasDoubt)) {
                    wrong.add(name + ": transaction " + xid + " has " + kind + " " + bounds + ", not " + rows);
                }
            }
        }
    }

    private void judgeBefore(Cluster cluster, ChangeLedger ledger, String name, Kind kind, List<String> wrong) {
        String statement = (kind == Kind.DELETED ? "delete from " : "update ") + name;
        Programs.Outcome outcome = before(cluster, statement);
        String said = outcome.said();
        if (count(statement, said)) {
            assertThat(outcome.exit()).as(said).isEqualTo(8);
            return;
        }
        Map<Long, Bounds> expected = ledger.expected(name, kind);
        List<Long> needed = expected.keySet().stream()
                .filter(xid -> expected.get(xid).least() > 0)
                .toList();
        List<Long> listed = numbers(LISTED, said);
        boolean isRight;
        if (said.contains("no committed ")) {
            isRight = needed.isEmpty();
        } else if (said.contains(" transactions match ")) {
            isRight = expected.keySet().containsAll(listed) && (listed.size() >= 10 || listed.containsAll(needed));
        } else if (outcome.succeeded()) {
            List<Long> chosen = numbers(CHOSEN, said);
            isRight = chosen.size() == 1 && expected.containsKey(chosen.get(0)) && chosen.containsAll(needed);
        } else {
            // The only transaction was committed before the first backup ended.
            isRight = needed.size() <= 1 && !expected.isEmpty() && said.contains("backup");
        }
        if (!isRight) {
            wrong.add("--before '" + statement + "' should find " + expected + ":\n" + said);
        }
    }

    private static Programs.Outcome before(Cluster cluster, String statement) {
        String copy = cluster.directory() + "/copy";
        return cluster.product()
                .run(
                        "restore",
                        "--dry-run",
                        "--yes",
                        "--to",
                        copy + "/data",
                        "--tablespace-map",
                        cluster.directory() + "/other=" + copy + "/other",
                        "--before",
                        statement);
    }

    /** A statement that has run is chosen only if it is the one match. Otherwise the list has it. */
    private void judgeRemoval(Cluster cluster, ChangeLedger ledger, String name, Kind kind, List<String> wrong) {
        Set<Long> needed = ledger.with(entry -> entry.kind() == kind
                && entry.rows() > 0
                && entry.line().get(0).name().equals(name));
        if (needed.isEmpty()) {
            return;
        }
        String statement = switch (kind) {
            case DROPPED -> "drop table " + name;
            case TRUNCATED -> "truncate " + name;
            default -> "alter table " + name + " drop column extra";
        };
        Programs.Outcome outcome = before(cluster, statement);
        String said = outcome.said();
        if (count(statement, said)) {
            assertThat(outcome.exit()).as(said).isEqualTo(8);
            return;
        }
        boolean asks = said.contains(" transactions match ");
        List<Long> found = numbers(asks ? LISTED : CHOSEN, said);
        boolean isRight = asks || outcome.succeeded()
                ? ledger.with(entry -> entry.kind() == kind).containsAll(found)
                        && (found.size() >= 10 || found.containsAll(needed))
                // The only transaction was committed before the first backup ended.
                : needed.size() == 1 && said.contains("backup") && !said.contains(" was found in the WAL");
        if (!isRight) {
            wrong.add("--before '" + statement + "' should find " + needed + ":\n" + said);
        }
    }

    private static void judgeLosses(Cluster cluster, ChangeLedger ledger, List<String> wrong) {
        Map<Long, String> found = new TreeMap<>();
        for (JsonElement event : find(cluster, "--dropped").getAsJsonArray("events")) {
            found.merge(event.getAsJsonObject().get("xid").getAsLong(), event.toString(), String::concat);
        }
        ledger.losses().forEach((xid, entries) -> {
            String events = found.containsKey(xid) ? found.remove(xid) : "";
            for (ChangeLedger.Entry entry : entries) {
                String name = entry.line().get(0).name();
                String sign = name.substring(name.indexOf('.')) + '"';
                if (entry.rows() > 0 && !events.contains(sign)) {
                    wrong.add("transaction " + xid + " has " + entry.kind() + " " + name + ", not " + events);
                }
            }
            NAMED.matcher(events)
                    .results()
                    .map(named -> named.group(1))
                    .filter(named -> entries.stream()
                            .flatMap(entry -> entry.line().stream())
                            .noneMatch(table -> table.name().endsWith(named)))
                    .forEach(
                            named -> wrong.add("transaction " + xid + " has lost nothing of " + named + ": " + events));
        });
        found.values().forEach(event -> wrong.add("nothing was lost in " + event));
    }

    /** Counts an answer, and returns whether it is doubtful. */
    private boolean count(String question, String answer) {
        answers++;
        int doubt = answer.toLowerCase(Locale.ROOT).indexOf(DOUBT.toLowerCase(Locale.ROOT));
        if (doubt >= 0) {
            doubtful.add(question + ": "
                    + answer.substring(doubt).lines().findFirst().orElse(""));
        }
        return doubt >= 0;
    }

    private static JsonObject find(Cluster cluster, String... question) {
        List<String> words = new ArrayList<>(List.of("find", "--json", "--count", "10000"));
        words.addAll(List.of(question));
        return JsonParser.parseString(
                        cluster.run("wal", words.toArray(String[]::new)).output())
                .getAsJsonObject();
    }

    private static List<Long> numbers(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map((MatchResult found) -> Long.parseLong(found.group(1)))
                .toList();
    }
}
