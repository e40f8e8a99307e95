package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A server and its clone archive different WAL under the same names at the same moment, on a store without conditional writes. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class TwoPrimariesTest {

    private static final long SEED = 122_002;

    @Test
    void onGarage_oneIsRefused_andNoRestoreMixesTheirWal(TestEnvironment environment, S3Servers servers)
            throws Exception {
        try (Cluster cluster = Cluster.of(environment).inBucket("local", servers.garage())) {
            cluster.inPlace("local", cluster.bucket("local").replace(" }", ", conditional-writes: optional }"));
            cluster.initRepositories();
            Ledger common = new Ledger(SEED);
            PostgresServer origin = cluster.newServerWith(common);
            origin.stop();
            List<String> copy = List.of(
                    "cp",
                    "-aT",
                    origin.dataDirectory().toString(),
                    cluster.newDirectory("clone").toString());
            assertThat(cluster.programs()
                            .run(copy, cluster.directory(), Duration.ofMinutes(1))
                            .exit())
                    .isZero();
            Path gate = cluster.newDirectory("gate").resolve("open");
            Side one =
                    Side.writing(cluster, origin, common.branchAt(common.last().number(), SEED + 1), gate);
            Side other = Side.writing(
                    cluster,
                    cluster.serverOn("clone"),
                    common.branchAt(common.last().number(), SEED + 2),
                    gate);

            Files.createFile(gate);

            boolean isOneRefused = one.isRefused();
            assertThat(other.isRefused()).as("exactly one server is refused").isNotEqualTo(isOneRefused);
            Programs.Outcome undecided =
                    cluster.startRestore("undecided", "--latest").outcome(Duration.ofMinutes(2));
            System.out.println(undecided.said());
            assertThat(undecided.exit()).as(undecided.said()).isEqualTo(8);
            assertThat(cluster.recovered("stored", "--latest", "--branch", branch("stored first", undecided)))
                    .isEqualTo((isOneRefused ? other : one).afterSecondSegment());
            assertThat(cluster.recovered("refused", "--latest", "--branch", branch("refused", undecided)))
                    .isEqualTo((isOneRefused ? one : other).afterFirstSegment());
        }
    }

    private static String branch(String words, Programs.Outcome undecided) {
        Matcher line =
                Pattern.compile("([0-9A-F]{24}\\.[0-9a-f]{16}): " + words).matcher(undecided.errors());
        assertThat(line.find()).as(undecided.said()).isTrue();
        return line.group(1);
    }

    private record Side(PostgresServer server, Ledger.State afterFirstSegment, Ledger.State afterSecondSegment) {

        /** Writes two segments, which wait for the gate. */
        static Side writing(Cluster cluster, PostgresServer server, Ledger ledger, Path gate) throws SQLException {
            server.configure(Map.of(
                    "archive_command",
                    "until [ -e " + gate + " ]; do sleep 0.01; done; "
                            + cluster.product().archiveCommand()));
            server.start();
            try (Connection session = server.connect()) {
                Cluster.execute(session, "SELECT pg_stat_reset_shared('archiver')");
                ledger.adopt(session);
                Ledger.State first = ledger.write(session, 10).state();
                Cluster.text(session, "SELECT pg_switch_wal()");
                Ledger.State second = ledger.write(session, 10).state();
                Cluster.text(session, "SELECT pg_switch_wal()");
                return new Side(server, first, second);
            }
        }

        /** Waits until the server has archived both segments or was refused, and stops it. */
        boolean isRefused() throws SQLException {
            try (Connection session = server.connect()) {
                Cluster.await(
                        session,
                        "SELECT failed_count > 0 OR archived_count >= 2 FROM pg_stat_archiver",
                        "archiving has a result");
                return Cluster.text(session, "SELECT archived_count FROM pg_stat_archiver")
                        .equals("0");
            } finally {
                server.stopAtOnce();
            }
        }
    }
}
