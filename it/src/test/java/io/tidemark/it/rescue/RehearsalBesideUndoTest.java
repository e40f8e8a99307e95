package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A rehearsal removes the scratch directories that interrupted runs have left. It must not take those of a running undo for such. */
@ExtendWith(TestEnvironment.Provided.class)
final class RehearsalBesideUndoTest {
    /** The undo starts its first server when it has made both of its directories. This server waits until the test lets it go on. */
    private static final String WAITING = """
        #!/bin/sh
        if [ "$1" = -D ]; then
            : >%1$s/waiting
            while [ -d %1$s ] && [ ! -e %1$s/go ]; do sleep 0.1; done
        fi
        exec %2$s/bin/postgres "$@"
        """;

    @Test
    void rehearsalThatStartsDuringAnUndo_leavesItsDirectories_andAllRowsComeBack(TestEnvironment given)
            throws Exception {
        try (UndoBench bench = new UndoBench(given, Cluster.of(given));
                Connection session = bench.server.connect()) {
            Cluster cluster = bench.cluster;
            Cluster.execute(
                    session,
                    "CREATE TABLE orders (id integer PRIMARY KEY); INSERT INTO orders SELECT generate_series(1, 500)");
            List<String> before = UndoBench.rows(session, "orders");
            String xid = UndoBench.commit(session, "DELETE FROM orders");
            Cluster.archiveEverything(session);
            Path gate = cluster.newDirectory("gate");
            Path program = cluster.newFile(
                    "gate/postgres",
                    WAITING.formatted(gate, cluster.postgres(cluster.major())).getBytes(StandardCharsets.UTF_8));
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));

            Programs.Running undo = cluster.start(
                    "extract",
                    "--undo",
                    "--xid=" + xid,
                    "--allow-plaintext-file",
                    "--pg-bin=" + gate,
                    "--scratch=" + bench.scratch,
                    "--out=" + bench.files.resolve("undo.sql"));
            Cluster.await(
                    bench.server,
                    () -> Files.exists(gate.resolve("waiting"))
                            || !undo.process().isAlive(),
                    "the undo starts a server");
            List<Path> places = places(bench);
            assertThat(places).as(undo.errors()).hasSize(2);

            String rehearsal =
                    cluster.run("rehearse", "--scratch=" + bench.scratch).said();

            assertThat(rehearsal).doesNotContain("interrupted run");
            assertThat(places(bench)).isEqualTo(places);
            Files.createFile(gate.resolve("go"));
            Programs.Outcome outcome = undo.outcome(Duration.ofMinutes(3));
            assertThat(outcome.exit()).as(outcome.said()).isZero();
            assertThat(bench.scratch).isEmptyDirectory();
            bench.undo("undo.sql");
            assertThat(UndoBench.rows(session, "orders")).isEqualTo(before);
        }
    }

    private static List<Path> places(UndoBench bench) throws Exception {
        try (Stream<Path> all = Files.list(bench.scratch)) {
            return all.sorted().toList();
        }
    }
}
