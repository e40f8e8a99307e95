package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rule that {@code info}, {@code timeline}, {@code wal gaps}, the plan, the expiry and the service's page agree on the recovery window of the
 * first repository and on its last commit, and that the ledger has this commit. It holds after each step.
 */
final class Agreement {

    /** A standby's backup has WAL that the archive lacks. The plan replays it, but no time in it is known, so it is no part of the window. */
    private static final String OWN_WAL = "is not archived yet: recovery takes it from the backup";

    private final History history;
    private final JsonObject system;

    private Agreement(History history, JsonObject system) {
        this.history = history;
        this.system = system;
    }

    /** Without the store or the repository's key, no command has an answer. */
    static void require(History history) throws IOException, SQLException {
        if (!Accidents.mayPromote(history)) {
            return;
        }
        if (history.isHealthy()) {
            History.awaitArchiver(history.production().session());
        }
        JsonObject system = system(history);
        try {
            new Agreement(history, system).require();
        } catch (AssertionError disagreement) {
            // The server may have finished a segment by itself meanwhile.
            JsonObject later = system(history);
            if (later.get("timelines").equals(system.get("timelines"))) {
                throw disagreement;
            }
            new Agreement(history, later).require();
        }
    }

    private static JsonObject system(History history) throws IOException {
        return Verdicts.objects(Verdicts.json(history, "info"), "systems")
                .filter(one ->
                        one.get("system").getAsString().equals(history.era().system()))
                .findFirst()
                .orElseThrow();
    }

    static String nowhere(History history) {
        return history.production().cluster().directory().resolve("planned").toString();
    }

    private void require() throws IOException {
        Promises.Window window = Verdicts.window(system);
        JsonObject timeline = Verdicts.json(history, "timeline");
        assertThat(Verdicts.window(timeline)).as("the window of timeline").isEqualTo(window);
        requireLanes(timeline, window);
        boolean isOpen = json(
                        "wal", "gaps", "--system-identifier", history.era().system())
                .get("newestCanBeRestored")
                .getAsBoolean();
        requirePlan(window, isOpen);
        requireExpiry(window);
        if (history.layout().daemon() && isOpen) {
            Verdicts.requireWindow(DaemonView.of(history.production()), window);
        }
    }

    /** Both ends of the window lie in a period of a timeline. */
    private void requireLanes(JsonObject timeline, Promises.Window window) {
        List<Promises.Window> periods = Verdicts.objects(timeline, "timelines")
                .filter(lane -> lane.get("system").equals(system.get("system")))
                .flatMap(lane -> Verdicts.objects(lane, "recoverable"))
                .map(span -> new Promises.Window(time(span, "from"), time(span, "until")))
                .toList();
        for (Instant end : List.of(window.from(), window.until())) {
            assertThat(new Promises(periods, List.of()).covers(end))
                    .as("timeline has %s in one of %s", end, periods)
                    .isTrue();
        }
    }

    private void requirePlan(Promises.Window window, boolean isOpen) throws IOException {

        Programs.Outcome planned = new Restores(history).planned(List.of("--json", "--repository=first"));
        assertThat(planned.errors().contains(Restores.GAP))
                .as("the plan meets a gap, as wal gaps says: %s", planned.said())
                .isEqualTo(!isOpen);
        if (!planned.succeeded()) {
            assertThat(!isOpen || history.mayLackKeys()).as(planned.said()).isTrue();
            return;
        }
        JsonObject plan = JsonParser.parseString(
                        planned.output().lines().findFirst().orElseThrow())
                .getAsJsonObject();
        JsonElement last = plan.getAsJsonObject("wal").get("lastCommit");
        Instant reached = Stream.of(
                        time(plan.getAsJsonObject("backup").getAsJsonObject("stop"), "time"),
                        last == null || last.isJsonNull() ? Instant.MIN : Instant.parse(last.getAsString()))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        CommitLedger ledger = history.ledger();
        if (planned.output().contains(OWN_WAL)) {
            assertThat(window.until())
                    .as("the end of the window, and that of the plan")
                    .isBeforeOrEqualTo(reached);
        } else {
            assertThat(ledger.at(window.until()))
                    .as("the commit at the end of the window, and that of the plan %s", planned.said())
                    .isEqualTo(ledger.at(reached));
        }
        // After a restore of production, the archive's last commit may be an older one than before.
        assertThat(window.until())
                .as("the end of the window")
                .isAfterOrEqualTo(ledger.lastArchived().stream()
                        .map(CommitLedger.Commit::time)
                        .min(Comparator.naturalOrder())
                        .orElseThrow());
    }

    /** A rule that covers the whole window keeps the backup with which it begins. */
    private void requireExpiry(Promises.Window window) throws IOException {
        List<String> first = Verdicts.objects(system, "backups")
                .filter(backup ->
                        backup.has("finished") && time(backup, "finished").equals(window.from()))
                .map(backup -> backup.get("label").getAsString())
                .toList();
        JsonObject expiry = json("expire", "--dry-run", "--set=cluster.prod.retention.window=365d");
        assertThat(Verdicts.objects(expiry, "backups")
                        .filter(backup -> first.contains(backup.get("label").getAsString())))
                .as("the backup with which the window begins, in %s", expiry)
                .singleElement()
                .satisfies(
                        backup -> assertThat(backup.get("fate").getAsString()).isEqualTo("kept"));
    }

    private JsonObject json(String... words) throws IOException {
        Programs.Outcome outcome = history.tidemark(History.words(List.of(words), "--json", "--repository=first"));
        assertThat(outcome.exit()).as(outcome.said()).isIn(0, 4);
        return JsonParser.parseString(outcome.output()).getAsJsonObject();
    }

    private static Instant time(JsonObject object, String field) {
        return Instant.parse(object.get(field).getAsString());
    }
}
