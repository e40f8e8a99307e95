package io.tidemark.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs one table of restores and refusals through the command and through the Java API. The repository of the recovery sheet lags behind. */
@ExtendWith(TestEnvironment.Provided.class)
final class BothDoorsTest {
    /** @param expected the rows, or the objection of a refusal */
    private record Row(String configuration, String options, Object expected) {}

    private final Ledger ledger = new Ledger(105_004);
    private final Cluster cluster;
    private int copies;

    BothDoorsTest(TestEnvironment environment) {
        cluster = new Cluster(environment, 17, List.of("first", "second?"));
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void commandAndProgram_restoreTheSameRows_andRefuseTheSame() throws Exception {
        Path key = cluster.newDirectory("paper").resolve("recovery.key");
        cluster.run("keys", "recovery-key", "--out", key.toString());
        cluster.withKeys(cluster.keys() + "    - { recovery: " + key + ".pub }\ndaemon: { start: never }\n")
                .initRepositories(new String[0]);
        PostgresServer server = cluster.newServerWith(ledger);
        Ledger.State lagging = ledger.last().state();
        Path away = Files.move(cluster.repository("second"), cluster.directory().resolve("away"));
        try (Connection session = server.connect()) {
            ledger.write(session, 10);
        }
        server.stop();
        Files.move(away, cluster.repository("second"));
        String site = cluster.product().configuration().toString();
        String sheet = cluster.productWith(
                        "sheet.yaml",
                        "cluster: { prod: { root: '%s' } }\nrepository: { second: { directory: %s } }\nkeys: { recovery-key: %s, memory: %s }\ndaemon: { start: never }\n"
                                .formatted(cluster.root(), cluster.repository("second"), key, key.getParent()))
                .configuration()
                .toString();
        Ledger.Commit middle = ledger.commit(60);

        run(
                new Row(
                        site,
                        "--time="
                                + OffsetDateTime.parse(middle.time().replace(' ', 'T'))
                                        .toInstant(),
                        middle.state()),
                new Row(site, "--time=2001-01-01T00:00:00Z", ""),
                new Row(site, "--repository=second", lagging),
                new Row(sheet, "--same-cluster", "REPOSITORY_NOT_ASKED"),
                new Row(sheet, "--same-cluster --trust-saved=yes", ledger.last().state()),
                new Row(sheet, "--same-cluster --repository=second", lagging));
        cluster.run("leave", "second");
        run(new Row(sheet, "--latest", "REPOSITORY_LEFT"), new Row(sheet, "--despite-notice", lagging));
    }

    private void run(Row... rows) throws IOException, SQLException {
        List<String> calls = new ArrayList<>(List.of("restores"));
        for (int i = 0; i < rows.length; i++) {
            calls.addAll(List.of(
                    rows[i].configuration(),
                    cluster.newDirectory("api" + (copies + i)).toString(),
                    rows[i].options()));
        }
        Iterator<String> answers = new JavaPrograms(cluster)
                .call(calls.toArray(String[]::new))
                .lines()
                .iterator();
        for (Row row : rows) {
            Programs.Outcome command = cluster.product()
                    .withConfiguration(Path.of(row.configuration()))
                    .run("restore", (row.options() + " --to " + cluster.newDirectory("cli" + copies)).split(" "));
            boolean isRefused = row.expected() instanceof String;
            assertThat(answers.next())
                    .as(row.toString())
                    .isEqualTo(isRefused ? "REFUSED " + row.expected() : "restored");
            assertThat(command.exit()).as(command.said()).isEqualTo(isRefused ? 8 : 0);
            for (String door : List.of("api", "cli")) {
                if (isRefused) {
                    assertThat(cluster.directory().resolve(door + copies)).isEmptyDirectory();
                } else {
                    PostgresServer copy = cluster.serverOn(door + copies);
                    // A new timeline in the repositories would change the next rows.
                    Files.writeString(
                            copy.dataDirectory().resolve("postgresql.auto.conf"),
                            "archive_mode = off\n",
                            StandardOpenOption.APPEND);
                    assertThat(cluster.recovered(copy)).as(door + " " + row).isEqualTo(row.expected());
                }
            }
            copies++;
        }
    }
}
