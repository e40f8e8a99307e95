package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.inprocess.ClusterCommands;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Counts the requests of a nightly backup and of a plan, and how many of them wait for each other. */
@ExtendWith(TestEnvironment.Provided.class)
final class RequestCountTest {
    private static final boolean ENCRYPTED = System.getProperty("tidemark.pg_tde") != null;

    /** Each line is one round trip, and the backup exists after the twelfth. The requests after a bar are made only for pg_tde. */
    private static final String ROUNDS = """
            GET tidemark.json, LIST keys/
            GET keys/.*
            LIST [0-9]+/, LIST .*history, LIST .*/backup/
            GET .*/manifest, GET .*/manifest, LIST .*/hold/, LIST .*/tombstone/ | PUT .*/tde-keys/.*
            LIST .*/backup/, LIST .*/damage/, HEAD .*/manifest | GET .*/tde-keys/.*
            PUT .*/intent/00000001 | PUT .*/tde/.*
            LIST .*/backup/, LIST .*/tombstone/.+ | GET .*/tde/.*
            GET .*/pack/.*, GET .*/pack/.*
            PUT .*/pack/.*
            LIST .*/wal/.*/, LIST .*/pack/
            GET .*/wal/.*, GET .*/wal/.*, GET .*/wal/.*
            PUT .*/manifest
            """;

    private static final String UPKEEP = """
            PUT .*/intent/done, LIST keys/, LIST spare/, LIST. | GET .*/manifest
            PUT spare/.*, GET .*/wal/.*, GET .*/backup/.*
            DELETE spare/.*, GET .*/wal/.*
            """;

    /**
     * The same with a retention rule, but without the requests for WAL. With pg_tde, the catalogs are read from the new pack. That may find damage,
     * so the expiry waits for it before it lists {@code index/system/}.
     */
    private static final String EXPIRY = """
            PUT .*/intent/done, LIST keys/, LIST spare/, LIST. | GET .*/manifest
            LIST .*/expired/, LIST .*/hold/, LIST .*/tombstone/ | GET .*/pack/.*
            GET .*/manifest, GET .*/manifest, GET .*/manifest, LIST .*/rival/
            LIST .*/tde.*
            LIST index/system/
            LIST .*/damage/
            LIST index/log/.*, LIST index/log/.*
            HEAD .*/manifest, GET .*/manifest
            GET .*/manifest .*, LIST .*/pack/, LIST .*/pack/, LIST .*/pack/ | HEAD .*/tde/.*
            HEAD .*/manifest, GET .*/manifest
            GET .*/manifest .*, LIST .*/pack/ | HEAD .*/tde/.*
            LIST .*/tombstone/.+, LIST .*/tombstone/.+
            LIST .*/verified/, LIST .*/damage/
            LIST .*/hold/, LIST .*/tombstone/
            LIST .*/backup/
            LIST .*/expired/
            PUT .*/expired/.*
            LIST .*/expired/
            LIST rehearsal/2
            LIST index/reserve/
            """;

    private final Cluster cluster;
    private PostgresServer server;
    private Path scratch;
    private ClusterCommands commands;
    private RoundTrips store;

    RequestCountTest(TestEnvironment environment) {
        cluster = ENCRYPTED ? Cluster.encrypted(environment) : Cluster.of(environment);
    }

    @BeforeEach
    void backUp(@TempDir Path directory) throws Exception {
        cluster.initRepositories();
        server = cluster.newServerWith(new Ledger(94));
        scratch = directory;
        commands = new ClusterCommands(cluster, server, directory, Duration.ofMinutes(5));
        store = new RoundTrips(commands.openStore());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void incrementalBackup_makesAtMostFortyRequests_andExistsAfterTwelveRoundTrips() throws SQLException {
        String parent = Cluster.label(cluster.backup(server));

        List<String> requests = incrementalBackup(ROUNDS + UPKEEP);

        assertThat(requests)
                .filteredOn(one -> one.matches("GET .*/pack/.*") && one.split("/", -1)[2].compareTo(parent) <= 0)
                .as("downloads of the two earlier packs")
                .hasSizeLessThanOrEqualTo(2);
        assertThat(requests).hasSizeLessThanOrEqualTo(40);
        assertThat(store.stillExpected()).isEmpty();
        assertThat(store.late()).isEmpty();
    }

    @Test
    void expiryAfterABackup_asksForIndependentObjectsTogether() throws SQLException {
        cluster.backup(server);
        // The number of segments and their sizes change from run to run.
        store.pass(".*/wal/(0{7}1/.*)?");

        List<String> requests = incrementalBackup(
                ROUNDS.replace("LIST .*/wal/.*/, ", "").replaceAll("(?m)^.*/wal/.*\\n", "") + EXPIRY,
                "--set=cluster.prod.retention.window=14d");

        assertThat(requests).hasSizeLessThanOrEqualTo(100);
        assertThat(store.stillExpected()).isEmpty();
        assertThat(store.late()).isEmpty();
    }

    private List<String> incrementalBackup(String rounds, String... options) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, PgTde.UNENFORCED + "CREATE TABLE changes_the_catalog (id int) USING heap");
        }
        rounds.lines()
                .map(line -> ENCRYPTED ? line : line.replaceFirst(" [|].*", ""))
                .forEach(line -> store.expect(List.of(line.split(", | [|] "))));
        return requests(Stream.concat(Stream.of("backup"), Stream.of(options)).toArray(String[]::new));
    }

    @Test
    void plan_doesNotReadTheWalOfAVacuum() throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(
                    session,
                    "CREATE TABLE wide WITH (autovacuum_enabled = off) AS SELECT repeat('x', 1000) FROM generate_series(1, 100000)");
            Cluster.execute(session, "CHECKPOINT");
            Cluster.execute(session, "VACUUM FREEZE wide");
            String last = Cluster.text(session, "SELECT pg_walfile_name(pg_switch_wal())");
            Cluster.await(
                    session, "SELECT last_archived_wal >= '" + last + "' FROM pg_stat_archiver", "all is archived");
        }

        assertThat(requests("restore", "--dry-run", "--to=" + scratch.resolve("copy")).stream()
                        .distinct())
                .filteredOn(one -> one.matches("GET .*/[0-9A-F]{24}"))
                .hasSizeLessThanOrEqualTo(4);
    }

    private List<String> requests(String... words) {
        commands.run(store, words).succeeded();
        System.out.println(words[0] + ": " + store.requests().size() + " requests");
        return store.requests();
    }
}
