package io.tidemark.it.check;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.check.CheckRun;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.check.server.TdeProbe;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.security.SecureRandom;
import java.sql.Connection;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Tests what {@code check} reports about pg_tde's triggers and tables. The server has simple replacements for the extension's
 * functions.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PgTdeCheckTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    /** The same declarations as in the extension. */
    private static final List<String> EXTENSION = List.of(
            "INSERT INTO pg_extension VALUES (99999, 'pg_tde', 10, 'public'::regnamespace, false, '2.2')",
            "CREATE FUNCTION pg_tde_ddl_command_start_capture() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'",
            "CREATE FUNCTION pg_tde_ddl_command_end_capture() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'",
            "CREATE FUNCTION pg_tde_version() RETURNS text LANGUAGE sql AS $$ SELECT 'pg_tde 2.2.0' $$",
            "CREATE ACCESS METHOD tde_heap TYPE TABLE HANDLER heap_tableam_handler",
            "CREATE FUNCTION pg_tde_is_encrypted(relation regclass) RETURNS boolean STRICT LANGUAGE sql"
                    + " AS $$ SELECT relation::text = 'public.sealed' $$",
            "CREATE TABLE sealed (id integer) USING tde_heap");

    private final EventLoops loops = EventLoops.open(1);
    private final Scheduler files = Schedulers.newBoundedElastic(4, 1000, "it-files", 60, true);
    private final Cluster cluster;
    private PostgresServer server;

    PgTdeCheckTest(TestEnvironment environment) {
        cluster = Cluster.of(environment).withoutPgTde();
        server = cluster.serverOn("data");
    }

    @BeforeAll
    void install() throws Exception {
        server = cluster.newServer(Map.of("archive_mode", "off"));
        server.start();
        try (Connection session = server.connect()) {
            for (String statement : EXTENSION) {
                Cluster.execute(session, statement);
            }
            Cluster.execute(session, "CREATE DATABASE \"without pg_tde\"");
        }
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
        loops.close().block(LIMIT);
        files.dispose();
    }

    @Test
    void missingOrDisabledTriggers_areRepairedByTheHint() throws Exception {
        Finding missing = only(Verdict.WARN);
        assertThat(missing.text()).contains("database postgres", "event triggers");
        follow(missing);
        assertThat(findings()).allMatch(finding -> finding.verdict() == Verdict.OK);

        try (Connection session = server.connect()) {
            // ENABLE alone is the state of a trigger that was created without further options.
            Cluster.execute(session, "ALTER EVENT TRIGGER pg_tde_ddl_end ENABLE");
            Cluster.execute(session, "CREATE TABLE \"Bare\" (id integer) USING tde_heap");
            Cluster.execute(session, "CREATE TABLE plain (id integer)");
        }
        List<Finding> found = findings();
        assertThat(found)
                .filteredOn(finding -> finding.verdict() == Verdict.WARN)
                .hasSize(2);
        assertThat(found.get(1).hint()).startsWith("ALTER EVENT TRIGGER pg_tde_ddl_end ENABLE ALWAYS;  (");
        follow(found.get(1));

        Finding bare = only(Verdict.WARN);
        assertThat(bare.text()).contains("1 table of tde_heap NOT encrypted: public.\"Bare\"");
        follow(bare);
    }

    @Test
    void encryptedTable_withPlainWal_getsAdvice_andSoDoesEncryptionThatIsNotEnforced() throws Exception {
        List<Finding> advice =
                findings().stream().filter(finding -> finding.advice() != null).toList();
        assertThat(advice)
                .extracting(Finding::advice)
                .containsExactly(Advice.REWIND, Advice.PLAIN_WAL, Advice.ENFORCE_ENCRYPTION, Advice.TEMPORARY_FILES);

        follow(advice.get(2));

        assertThat(findings()).noneMatch(finding -> finding.advice() == Advice.ENFORCE_ENCRYPTION);
        try (Connection session = server.connect()) {
            Cluster.execute(session, "ALTER DATABASE postgres RESET ALL");
        }
    }

    @Test
    void versionThatCannotBeRead_hidesNoOtherFinding() throws Exception {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "ALTER FUNCTION pg_tde_version RENAME TO hidden");
            List<Finding> found = findings();
            Cluster.execute(session, "ALTER FUNCTION hidden RENAME TO pg_tde_version");

            assertThat(found)
                    .anyMatch(finding -> finding.text().contains("version is not known"))
                    .anyMatch(finding -> finding.advice() == Advice.PLAIN_WAL)
                    .hasSameSizeAs(findings());
        }
    }

    private Finding only(Verdict verdict) {
        List<Finding> found = findings().stream()
                .filter(finding -> finding.verdict() == verdict)
                .toList();
        assertThat(found).hasSize(1);
        return found.get(0);
    }

    /** Runs the statements in a hint, without the remark that names the database. */
    private void follow(Finding finding) throws Exception {
        String statements = requireNonNull(finding.hint()).replaceFirst(" {2}\\(in database .*", "");
        try (Connection session = server.connect()) {
            Cluster.execute(session, statements);
        }
    }

    private List<Finding> findings() {
        PostgresClient client = new PostgresClient(loops, files, new SecureRandom());
        ServerAccess access = new ServerAccess(
                client,
                () -> ConnectionSettings.parse(cluster.connection(server) + " dbname=postgres", Map.of()),
                files,
                Clock.systemUTC());
        CheckRun run = new CheckRun(Mono.just(state()), LIMIT, files);
        run.add(TdeProbe.NAME, new TdeProbe(access, run.server()));
        return awaitList(run.findings());
    }

    /** Returns a state that says that pg_tde is loaded, which this server cannot do. */
    private static ServerState state() {
        return new ServerState(
                "127.0.0.1",
                "17.6",
                170_006,
                "tidemark",
                Set.of(),
                "postgres",
                ServerState.Recovery.PRIMARY,
                Map.of("shared_preload_libraries", "pg_tde", "pg_tde.wal_encrypt", "off"),
                Set.of(),
                null,
                OptionalLong.empty(),
                new ArchiverState(0, null, null, 0, null, null, Instant.EPOCH),
                Instant.EPOCH,
                Instant.EPOCH,
                Duration.ZERO);
    }
}
