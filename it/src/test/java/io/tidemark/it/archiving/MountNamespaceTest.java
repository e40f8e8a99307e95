package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A daemon with mounts of its own works only for callers that see the same files. */
@ExtendWith(TestEnvironment.Provided.class)
final class MountNamespaceTest {
    @Test
    void daemonWithAnotherDisk_leavesTheCallToTheCommand(TestEnvironment environment) throws Exception {
        assumeTrue(Mounts.succeeds("unshare", "-m", "true"), "needs: mount, for which this is not root");
        try (Cluster cluster = new Cluster(environment, 17, List.of("local", "spare?")).withOwnProcesses()) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
            List<String> command = new ArrayList<>(List.of("unshare", "-m"));
            command.addAll(cluster.programs()
                    .account()
                    .command(List.of(
                            "env",
                            "TIDEMARK_KEYS__MEMORY=" + cluster.directory().resolve("state"),
                            cluster.product().launcher().toString(),
                            "daemon",
                            "--config",
                            cluster.product().configuration().toString(),
                            "--set",
                            "daemon.metrics=off")));
            Process daemon = new ProcessBuilder(command)
                    .directory(cluster.directory().toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(
                            cluster.directory().resolve("log/daemon.log").toFile())
                    .start();
            Cluster.await(
                    server,
                    () -> Files.exists(cluster.directory().resolve("state/daemon.socket")),
                    "the daemon listens");
            server.start();
            try (Connection session = server.connect()) {
                Map<String, String> mounts = new LinkedHashMap<>();
                mounts.put("local", "-t tmpfs none");
                mounts.put("local/prod", "-o bind,ro " + cluster.repository("local/prod"));
                mounts.put("spare", "-t tmpfs none");
                mounts.put(cluster.isEncrypted() ? "ring" : "data/pg_wal", "-t tmpfs none");
                for (Map.Entry<String, String> mount : mounts.entrySet()) {
                    Path place = cluster.directory().resolve(mount.getKey());
                    beside(daemon, "mount " + mount.getValue() + " " + place);
                    assertThat(archive(cluster, session).get("declinedBecause").toString())
                            .contains(place.toString());
                    beside(daemon, "umount -l " + place);
                }
                assertThat(archive(cluster, session).get("done").getAsLong())
                        .as("with the same disks")
                        .isPositive();
            }
        }
    }

    private static void beside(Process daemon, String command) throws IOException {
        assertThat(Mounts.succeeds("nsenter", "-m", "-t", Long.toString(daemon.pid()), "sh", "-c", command))
                .as(command)
                .isTrue();
    }

    /** Archives a segment, and returns what the daemon says of its calls. */
    private static JsonObject archive(Cluster cluster, Connection session) throws SQLException {
        Cluster.execute(session, "SELECT pg_create_restore_point('next')");
        String segment = Cluster.text(session, "SELECT pg_walfile_name(pg_switch_wal())");
        Cluster.await(
                session,
                "SELECT failed_count > 0 OR last_archived_wal = '" + segment + "' FROM pg_stat_archiver",
                "the archiver has tried");
        assertThat(Cluster.text(session, "SELECT failed_count FROM pg_stat_archiver"))
                .as("failures of the archiver")
                .isEqualTo("0");
        return JsonParser.parseString(cluster.run("daemon", "status", "--json").output())
                .getAsJsonObject()
                .getAsJsonObject("calls");
    }
}
