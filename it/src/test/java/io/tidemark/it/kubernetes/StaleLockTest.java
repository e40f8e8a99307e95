package io.tidemark.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** After a crash, the lock files of the example's server may name a process of its sidecar. */
@ExtendWith(TestEnvironment.Provided.class)
final class StaleLockTest {
    private static final String WITH_LOCKS_OF_A_LIVING_PROCESS = """
    sleep 60 >/dev/null 2>&1 &
    printf '%s\\n%s\\n' $! "$PGDATA" | tee "$PGDATA/postmaster.pid" >"$0/.s.PGSQL.5432.lock"
    "$@" </dev/null && ! grep -qx $! "$0/.s.PGSQL.5432.lock"
    code=$?
    kill $!
    exit $code
    """;

    @Test
    void server_starts_althoughItsOldProcessIdIsInUse(TestEnvironment environment) throws IOException {
        try (Cluster cluster = Cluster.of(environment).withoutPgTde()) {
            PostgresServer server = cluster.newServer(Map.of("archive_mode", "off"));
            Path sockets = cluster.newDirectory("sockets");
            List<String> command =
                    new ArrayList<>(List.of("sh", "-c", WITH_LOCKS_OF_A_LIVING_PROCESS, sockets.toString()));
            // The entry point of the image is not here. It ends by running its arguments in the same process.
            commandOfTheExample()
                    .forEach(word -> command.add(word.replace("$$", "$")
                            .replace("docker-entrypoint.sh ", "")
                            .replace("/var/run/postgresql", sockets.toString())));
            command.addAll(List.of(
                    cluster.postgres(cluster.major()).resolve("bin/postgres").toString(), "--single", "postgres"));

            Programs.Outcome outcome = cluster.programs()
                    .with(Map.of("PGDATA", server.dataDirectory().toString()))
                    .run(command, sockets, Duration.ofMinutes(1));

            assertThat(outcome.exit()).as(outcome.said()).isZero();
        }
    }

    private static List<String> commandOfTheExample() throws IOException {
        JsonObject container = Chart.at(
                        Chart.find(
                                Chart.parsed(Files.readString(Chart.ROOT.resolve("deploy/helm/statefulset.yaml"))),
                                "StatefulSet",
                                "prod"),
                        "spec.template.spec")
                .getAsJsonArray("containers")
                .get(0)
                .getAsJsonObject();
        return Stream.ofNullable(container.getAsJsonArray("command"))
                .flatMap(words -> words.asList().stream())
                .map(word -> word.getAsString())
                .toList();
    }
}
