package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.search.page.PageTime;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rule that all commands, the page and the metrics agree on production, its recovery window and the verdict. All WAL must be archived before it is checked. */
final class Verdicts {
    private static final String TIME = "([0-9-]{10})[ T]([0-9:]{8})";
    private static final Pattern WINDOW =
            Pattern.compile("\"first\".* can restore any moment from " + TIME + ".*? to " + TIME);

    private Verdicts() {}

    /** Production has a backup, so every command must show the same window, which reaches the last commit. */
    static void requireRestorable(History history) throws IOException {
        Promises.Window window = ofTheCommands(history);
        if (history.production().layout().daemon()) {
            requireWindow(DaemonView.of(history.production()), window);
        }
    }

    /** Does the same without the page and the metrics. */
    static Promises.Window ofTheCommands(History history) throws IOException {
        JsonObject info = json(history, "info");
        assertThat(info.get("productionProblem"))
                .as("the problem that info shows")
                .isNull();
        List<JsonObject> production = objects(info, "systems")
                .filter(system ->
                        system.has("production") && system.get("production").getAsBoolean())
                .toList();
        assertThat(production)
                .extracting(system -> system.get("system").getAsString())
                .as("production in info")
                .containsExactly(history.era().system());
        Promises.Window window = window(production.get(0));
        assertThat(window.until())
                .as("the end of the window")
                .isAfterOrEqualTo(history.ledger().head().time());
        assertThat(window(json(history, "timeline")))
                .as("the window of timeline")
                .isEqualTo(window);

        String check = check(history);
        assertThat(check).doesNotContain("[wal-unencrypted]", "[upgrade-unencrypted]");
        Matcher shown = WINDOW.matcher(check);
        assertThat(shown.find()).as("check shows a window: %s", check).isTrue();
        assertThat(time(shown, 1))
                .as("the start in check")
                .isBetween(
                        window.from().truncatedTo(ChronoUnit.SECONDS),
                        window.from().plusSeconds(1));
        assertThat(time(shown, 3))
                .as("the end in check")
                .isEqualTo(window.until().truncatedTo(ChronoUnit.SECONDS));
        return window;
    }

    static void requireWindow(DaemonView daemon, Promises.Window window) {
        assertThat(daemon.time("recoverable_from"))
                .as("the start in the metrics")
                .contains(window.from().truncatedTo(ChronoUnit.MILLIS));
        assertThat(daemon.time("recoverable_until"))
                .as("the end in the metrics")
                .contains(window.until().truncatedTo(ChronoUnit.MILLIS));
        assertThat(daemon.metric("wal_gaps")).as("gaps in the metrics").contains(0.0);
        assertThat(daemon.metric("production_uncertain"))
                .as("doubt in the metrics")
                .contains(0.0);
        assertThat(daemon.page())
                .contains("Every moment from <strong>"
                        + PageTime.inWords(RecoveryWindow.firstSecond(window.from(), window.until()))
                        + "</strong> to <strong>" + PageTime.inWords(window.until()) + "</strong>")
                .doesNotContain("Warning: ");
    }

    /** The latest state cannot be restored. Every command must give the same reason, and no backup may expire. */
    static void requireProblem(History history, String reason, int exit) throws IOException {
        String info = history.tidemark(List.of("info")).output();
        assertThat(info).contains(reason);
        assertThat(info.lines().findFirst().orElseThrow()).doesNotContain("OK");
        assertThat(check(history)).containsPattern("WARN.*" + reason);
        if (history.production().layout().daemon()) {
            DaemonView daemon = DaemonView.of(history.production());
            assertThat(daemon.page()).containsPattern("Warning: [^<]*" + reason);
            assertThat(daemon.metric("production_uncertain").orElse(0.0) == 1
                            || daemon.metric("backups").orElseThrow() == 0)
                    .as("the metrics show doubt, or no backup: %s", daemon.metrics())
                    .isTrue();
        }
        String nowhere = history.production()
                .cluster()
                .newDirectory(history.production().newName("s"))
                .toString();
        for (List<String> words :
                List.of(List.of("restore", "--to", nowhere), List.of("rehearse", "--scratch", nowhere))) {
            Programs.Outcome refused = history.tidemark(words);
            assertThat(refused.said()).contains(reason);
            assertThat(refused.exit()).as(refused.said()).isEqualTo(exit);
        }
        Set<String> kept = Promises.of(history).backupsIn("first");
        history.must(List.of(
                "expire", "--set", "cluster.prod.retention.keep-last=1", "--set", "cluster.prod.retention.grace=0s"));
        assertThat(Promises.of(history).backupsIn("first"))
                .as("the backups after expire")
                .isEqualTo(kept);
    }

    /** Returns what a command says about the first repository. */
    static JsonObject json(History history, String command) throws IOException {
        return JsonParser.parseString(history.must(List.of(command, "--json", "--repository", "first"))
                        .output())
                .getAsJsonObject();
    }

    static Stream<JsonObject> objects(JsonObject parent, String array) {
        return parent.getAsJsonArray(array).asList().stream().map(JsonElement::getAsJsonObject);
    }

    private static String check(History history) throws IOException {
        Production production = history.production();
        return history.tidemark(List.of(
                        "check",
                        "--dry-run",
                        "--verbose",
                        "--set",
                        "cluster.prod.connection=" + production.cluster().connection(production.server())))
                .output();
    }

    static Promises.Window window(JsonObject shown) {
        assertThat(shown.has("recoverableFrom"))
                .as("there is a window in %s", shown)
                .isTrue();
        return new Promises.Window(
                Instant.parse(shown.get("recoverableFrom").getAsString()),
                Instant.parse(shown.get("recoverableUntil").getAsString()));
    }

    private static Instant time(Matcher shown, int group) {
        return Instant.parse(shown.group(group) + "T" + shown.group(group + 1) + "Z");
    }
}
