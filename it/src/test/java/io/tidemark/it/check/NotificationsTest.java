package io.tidemark.it.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The service reports to a webhook, while its program never answers. */
@ExtendWith(TestEnvironment.Provided.class)
final class NotificationsTest {
    private static final String SECRET = "secret-of-a-test";

    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final List<String> beats = new CopyOnWriteArrayList<>();

    private Reply receive(ScriptedHttp.Call call) {
        if (call.method().equals("GET")) {
            beats.add(call.uri().toString());
        } else {
            JsonObject message = JsonParser.parseString(call.text()).getAsJsonObject();
            messages.add(message.get("state").getAsString() + " "
                    + message.get("problem").getAsString());
        }
        return Reply.of(200, "ok");
    }

    @Test
    void outageOfTheStore_givesOneMessageAtItsBeginAndOneAtItsEnd_alsoAcrossARestart(TestEnvironment environment)
            throws Exception {
        try (ScriptedHttp receiver = new ScriptedHttp(this::receive);
                Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            Path url = cluster.newFile("url", (receiver.endpoint() + "/" + SECRET).getBytes(StandardCharsets.UTF_8));
            Path slow = cluster.newFile("slow", "#!/bin/sh\nexec sleep 40\n".getBytes(StandardCharsets.UTF_8));
            Files.setPosixFilePermissions(slow, PosixFilePermissions.fromString("rwx------"));
            List<String> options = new ArrayList<>(List.of(
                    "--set=daemon.metrics=off",
                    "--set=notify.patience=4s",
                    "--set=notify.webhook=file:" + url,
                    "--set=notify.heartbeat=file:" + url,
                    "--set=notify.program=" + slow,
                    "--set=backup.checkpoint=fast",
                    "--set=cluster.prod.connection=" + cluster.connection(server)));
            Path repository = cluster.repository("local");
            Path aside = repository.resolveSibling("aside");
            Programs.Running service = cluster.start("daemon", options.toArray(String[]::new));
            Cluster.await(
                    server, () -> status(cluster).contains("\"surveyed\":\""), "the service has read the repository");

            try (Connection session = server.connect()) {
                Files.move(repository, aside);
                Cluster.execute(session, "CREATE TABLE t AS SELECT 1; SELECT pg_switch_wal()");
                Cluster.await(server, () -> !messages.isEmpty(), "the first message");
                String log = stop(service);

                // This schedule's last date was missed, so the new service tries a backup during the outage.
                options.add("--set=cluster.prod.backup.schedule=0 0 1 1 *");
                // On a busy machine, the backup's own WAL may wait for some seconds, which is no second outage.
                options.replaceAll(option -> option.replace("patience=4s", "patience=1m"));
                service = cluster.start("daemon", options.toArray(String[]::new));
                Cluster.await(server, () -> status(cluster).contains("\"lastFailure\":\""), "the backup has failed");
                assertThat(messages).containsExactly("problem prod/archiving");

                Files.move(aside, repository);
                Cluster.execute(session, "INSERT INTO t VALUES (2)");
                Cluster.archiveEverything(session);
                // A changed configuration ends the pauses of the service.
                Files.writeString(cluster.product().configuration(), "\n", StandardOpenOption.APPEND);
                Cluster.await(server, () -> messages.size() > 1 && !beats.isEmpty(), "the last message, and a backup");

                assertThat(status(cluster) + log + stop(service))
                        .contains("TM-NOT-001")
                        .doesNotContain(SECRET);
            }
            assertThat(messages).containsExactly("problem prod/archiving", "resolved prod/archiving");
            assertThat(beats).containsExactly("/" + SECRET);
        }
    }

    private static String status(Cluster cluster) {
        return cluster.product().run("daemon", "status", "--json").output();
    }

    private static String stop(Programs.Running service) {
        service.process().destroy();
        Programs.Outcome ended = service.outcome(Duration.ofMinutes(1));
        assertThat(ended.exit()).as(ended.said()).isZero();
        return ended.said();
    }
}
