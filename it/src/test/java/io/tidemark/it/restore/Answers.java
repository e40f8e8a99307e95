package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the commands say about the only repository of a cluster. */
record Answers(Cluster cluster) {

    /** Runs the tests on a live server with pg_tde, if there is one. */
    static Cluster cluster(TestEnvironment environment) {
        return System.getProperty("tidemark.pg_tde") == null ? Cluster.of(environment) : Cluster.encrypted(environment);
    }

    JsonObject json(String verb, String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.add("--json");
        Programs.Outcome outcome = cluster.product().run(verb, words.toArray(String[]::new));
        assertThat(outcome.exit()).as(outcome.said()).isIn(0, 4);
        return JsonParser.parseString(outcome.output()).getAsJsonObject();
    }

    static Stream<JsonObject> objects(JsonObject parent, String array) {
        return parent.getAsJsonArray(array).asList().stream().map(JsonElement::getAsJsonObject);
    }

    JsonObject system() {
        return objects(json("info"), "systems").findFirst().orElseThrow();
    }

    /** Returns the labels of the backups that have not expired. */
    List<String> backups() {
        return objects(system(), "backups")
                .filter(backup -> backup.get("state").getAsString().equals("complete") && !backup.has("expires"))
                .map(backup -> backup.get("label").getAsString())
                .toList();
    }

    /** Returns the end of the recovery window, on which {@code info} and {@code timeline} must agree. */
    String until() {
        JsonElement until = system().get("recoverableUntil");
        assertThat(json("timeline").get("recoverableUntil")).isEqualTo(until);
        return until.getAsString();
    }

    String info() {
        return cluster.product().run("info").said();
    }

    /** Returns the lines of {@code check} with this verdict about the repository's content. */
    List<String> checked(String verdict) {
        return cluster.product()
                .run("check", "--dry-run")
                .output()
                .lines()
                .filter(line -> line.contains(verdict) && line.contains("repository \"local\""))
                .toList();
    }

    String refusedRestore(int code, String... options) {
        List<String> words = new ArrayList<>(
                List.of("--to", cluster.directory().resolve("refused").toString()));
        words.addAll(List.of(options));
        return cluster.fails(code, "restore", words.toArray(String[]::new));
    }

    void expireAllBut(int last) {
        cluster.run(
                "expire", "--set=cluster.prod.retention.keep-last=" + last, "--set=cluster.prod.retention.grace=0s");
    }

    /** Promotes a server whose WAL is refused, as the manual says. */
    static void promote(PostgresServer stopped, Ledger ledger) throws IOException, SQLException {
        Files.writeString(stopped.dataDirectory().resolve("standby.signal"), "");
        stopped.configure(Map.of("restore_command", "", "primary_conninfo", ""));
        stopped.start();
        try (Connection session = stopped.connect()) {
            Cluster.promote(session);
            Cluster.awaitPromotion(session);
            ledger.write(session, 10);
            Cluster.archiveEverything(session);
        }
    }
}
