package io.tidemark.it.rescue;

import static io.tidemark.it.rescue.UndoBench.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.opentest4j.TestAbortedException;

/** Rescues hypertables of a real TimescaleDB, from the PostgreSQL in {@code -Dtidemark.timescaledb}. {@link ExtensionStorageTest} needs none. */
@ExtendWith(TestEnvironment.Provided.class)
final class TimescaleTest {
    /** The table has 48 rows in two chunks, of which the first is compressed. */
    private static final String HYPERTABLE = """
        CREATE TABLE %1$s (at timestamptz PRIMARY KEY, value integer);
        SELECT create_hypertable('%1$s', 'at', chunk_time_interval => interval '1 day', associated_schema_name => %2$s);
        INSERT INTO %1$s SELECT timestamptz '2026-01-01 00:00Z' + i * interval '1 hour', i FROM generate_series(0, 47) i;
        ALTER TABLE %1$s SET (timescaledb.compress);
        SELECT compress_chunk(chunk) FROM (SELECT show_chunks('%1$s') ORDER BY 1 LIMIT 1) first (chunk)""";

    private UndoBench bench;
    private Connection session;
    private List<String> before;

    @BeforeEach
    void begin(TestEnvironment given) throws SQLException {
        String installation = System.getProperty("tidemark.timescaledb");
        if (installation == null) {
            throw new TestAbortedException(
                    "needs -Dtidemark.timescaledb: where PostgreSQL with TimescaleDB is installed");
        }
        bench = new UndoBench(
                given,
                Cluster.of(given).withPostgres(Path.of(installation)),
                Map.of("shared_preload_libraries", "timescaledb"),
                1);
        session = bench.newDatabase("crm", "UTF8");
        Cluster.execute(session, "CREATE EXTENSION timescaledb");
        Cluster.execute(
                session, "CREATE SCHEMA acme; CREATE SCHEMA reports;" + HYPERTABLE.formatted("acme.metrics", "NULL"));
        Cluster.execute(session, """
            CREATE MATERIALIZED VIEW reports.daily WITH (timescaledb.continuous) AS
            SELECT time_bucket('1 day', at), sum(value) FROM acme.metrics GROUP BY 1""");
        bench.cluster.backup(bench.server);
        before = rows(session, "acme.metrics");
        assertThat(before).hasSize(48);
    }

    @AfterEach
    void end() throws SQLException {
        if (bench != null) {
            session.close();
            bench.close();
        }
    }

    @Test
    void hypertableWithACompressedChunk_isRefused_andTheHintBringsAllRowsBack() throws Exception {
        Cluster.execute(session, "DROP TABLE acme.metrics CASCADE");

        Programs.Outcome refusal =
                bench.rescue(8, "--table=acme.metrics", "--before=drop table acme.metrics", "--out=metrics.sql");

        assertThat(refusal.errors()).contains("acme.metrics has 48 rows", "24");
        assertThat(bench.files).isEmptyDirectory();
        requireAllAfter(refusal);
    }

    @Test
    void hypertableWithoutCompressedChunks_comesBack_andTheCommandSaysAsWhat() throws Exception {
        Cluster.execute(session, "SELECT decompress_chunk(show_chunks('acme.metrics'), if_compressed => true)");
        Cluster.execute(session, "DROP TABLE acme.metrics CASCADE");

        Programs.Outcome report =
                bench.rescue(0, "--table=acme.metrics", "--before=drop table acme.metrics", "--out=metrics.sql");

        assertThat(report.output()).contains("48 rows", "acme.metrics as a hypertable");
        bench.load(report);
        assertThat(rows(session, "acme.metrics")).isEqualTo(before);
    }

    @Test
    void schemaWithAHypertableOrAContinuousAggregate_isRefused_andTheHintBringsAllRowsBack() throws Exception {
        assertThat(bench.rescue(8, "--schema=crm.reports", "--out=reports.dump").errors())
                .contains("reports.daily", "timescaledb");
        Cluster.execute(session, "DROP SCHEMA acme CASCADE");

        Programs.Outcome refusal = bench.rescue(8, "--before=drop schema acme", "--out=acme.dump");

        assertThat(refusal.errors()).contains("acme.metrics has 48 rows");
        assertThat(bench.files).isEmptyDirectory();
        requireAllAfter(refusal);
    }

    @Test
    void undo_ofCompressedRows_isRefused_andThatOfOtherRowsWorks() throws Exception {
        String xid = UndoBench.commit(session, "DELETE FROM acme.metrics WHERE at >= '2026-01-02 06:00Z'");
        bench.load(bench.rescue(0, "--undo", "--xid=" + xid, "--table=crm.acme.metrics", "--out=recent.sql"));
        assertThat(rows(session, "acme.metrics")).isEqualTo(before);

        xid = UndoBench.commit(session, "DELETE FROM acme.metrics");
        assertThat(bench.rescue(8, "--undo", "--xid=" + xid, "--table=crm.acme.metrics", "--out=undo.sql")
                        .errors())
                .contains("acme.metrics has 48 rows");
        requireAllAfter(bench.rescue(8, "--undo", "--xid=" + xid, "--out=undo.sql"));

        Cluster.execute(session, HYPERTABLE.formatted("acme.beside", "'acme'"));
        xid = UndoBench.commit(session, "DELETE FROM acme.beside");
        assertThat(bench.rescue(8, "--undo", "--xid=" + xid, "--out=beside.sql").errors())
                .contains("timescaledb");
    }

    @Test
    void undo_ofRowsThatWereCompressedSince_changesNothing_untilTheChunkIsDecompressed() throws Exception {
        String xid = UndoBench.commit(session, "INSERT INTO acme.metrics VALUES ('2026-01-02 06:30Z', 0)");
        Programs.Outcome report =
                bench.rescue(0, "--undo", "--xid=" + xid, "--table=crm.acme.metrics", "--out=undo.sql");
        Cluster.execute(session, "SELECT compress_chunk(show_chunks('acme.metrics'), if_not_compressed => true)");

        Programs.Outcome refused = bench.shell(UndoBench.commands(report.output()));
        assertThat(refused.exit()).as(refused.said()).isNotZero();
        assertThat(rows(session, "acme.metrics")).hasSize(49);
        Cluster.execute(
                session, refused.errors().replaceFirst("(?s).*Run (SELECT decompress_chunk.*?), and then.*", "$1"));
        bench.load(report);

        assertThat(rows(session, "acme.metrics")).isEqualTo(before);
    }

    private void requireAllAfter(Programs.Outcome refusal) throws SQLException {
        bench.follow(refusal);
        try (Connection copy = bench.server.connect("crm_before")) {
            assertThat(rows(copy, "acme.metrics")).isEqualTo(before);
            assertThat(rows(copy, "reports.daily")).hasSize(2);
            Cluster.execute(copy, "INSERT INTO acme.metrics VALUES ('2026-02-01', 0)");
            assertThat(Cluster.text(copy, "SELECT count(*) FROM show_chunks('acme.metrics')"))
                    .isEqualTo("3");
        }
    }
}
