package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The step in which production loses its disks, Tidemark's configuration and the repository key. The two commands of the recovery sheet must bring
 * back every archived commit, and all repositories. The history goes on with the configuration that {@code setup --adopt} has written.
 */
final class LostHosts {
    private final History history;
    private final Production production;
    private final Cluster cluster;
    private final Path recoveryKey;

    private LostHosts(History history) {
        this.history = history;
        this.production = history.production();
        this.cluster = production.cluster();
        this.recoveryKey = cluster.directory().resolve("safe/recovery.key");
    }

    static void run(History history) throws IOException, SQLException {
        LostHosts step = new LostHosts(history);
        step.addRecoveryKey();
        Backups.online(history);
        Writes.rows(history);
        if (history.random().nextBoolean()) {
            Accidents.promote(history);
            Writes.rows(history);
        }
        history.archiveEverything();
        Target target = Target.head(history, CommitLedger.timeline(step.production.session()));
        step.lose();
        step.takeOver(target);
        step.adopt();
        Writes.rows(history);
    }

    private void addRecoveryKey() throws IOException {
        history.must(List.of("keys", "recovery-key", "--out", recoveryKey.toString()));
        String recipient = "    - { provider: box }\n";
        cluster.withKeys(
                cluster.keys().replace(recipient, recipient + "    - { recovery: " + recoveryKey + ".pub }\n"));
        history.must(List.of("keys", "recipients", "--apply"));
    }

    private void lose() throws IOException, SQLException {
        history.note("the host is lost");
        production.loseDisks();
        cluster.killDaemons();
        Files.delete(cluster.directory().resolve("box.key"));
        Files.delete(cluster.product().configuration());
        cluster.loseState();
    }

    private void takeOver(Target target) throws IOException, SQLException {
        List<String> words = new ArrayList<>(List.of(
                "--set=cluster.prod.root=" + cluster.root(),
                "--set=repository.first.directory=" + cluster.repository("first"),
                "--set=keys.recovery-key=" + recoveryKey,
                "--set=daemon.start=never",
                "--take-over",
                "--trust-saved=yes",
                "--yes",
                "--to=" + production.data(),
                "--port=" + ChildServer.freePort(),
                "--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin")));
        Programs.Outcome outcome =
                cluster.product().withConfiguration(Path.of("/dev/null")).run("restore", words.toArray(String[]::new));
        history.lastPlan(outcome.said());
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        history.settings().requireKept(production.data(), words, outcome.said(), history.layout());
        // The test's own way to start a server knows its port.
        production.stop();
        new Restores(history).goOnAt(target);
    }

    private void adopt() throws IOException {
        Programs.Outcome adopted = history.must(List.of(
                "setup",
                "--adopt",
                "--yes",
                "--trust-saved=yes",
                "--data-directory=" + production.data(),
                "--connection=" + cluster.connection(production.server())));
        assertThat(adopted.said()).doesNotContain("not adopted", "WARNING");
        assertThat(cluster.product().configuration())
                .content()
                .contains(history.layout().repositories().stream()
                        .map(name -> name.replace("?", ":"))
                        .toArray(String[]::new));
        if (history.layout().daemon()) {
            production.startDaemon();
        }
    }
}
