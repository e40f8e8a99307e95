package io.tidemark.pipeline.check.replication;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.SynchronousStandbys;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * Proves that commits wait for a synchronous receiver: the settings demand it, and a commit is in every required repository as
 * soon as it has returned.
 */
public record SynchronousProbe(
        ServerAccess access, Mono<ServerState> server, String slot, List<CheckedRepository> repositories, Mode mode)
        implements Probe {
    public static final String NAME = "synchronous";

    /** This commits a record of WAL, changes no table, and needs no privilege. */
    private static final String COMMIT = "SELECT pg_catalog.pg_logical_emit_message(true, 'tidemark', 'check') AS lsn";

    private static final String EXCEPTIONS = """
            SELECT coalesce((SELECT 'role ' || rolname FROM pg_catalog.pg_roles WHERE oid = setrole),
                            (SELECT 'database ' || datname FROM pg_catalog.pg_database WHERE oid = setdatabase), 'all roles') AS who
            FROM pg_catalog.pg_db_role_setting, unnest(setconfig) AS setting
            WHERE setting ~* '^synchronous_commit=(off|local|false|no|0)$' ORDER BY 1 LIMIT 10""";

    @Override
    public void examine(ProbeReport report) {
        report.withServer(server, state -> {
            if (state.isStandby()) {
                report.skip("a standby has no commits of its own", "run check on the primary");
            } else {
                objection(state, slot)
                        .ifPresentOrElse(
                                report::add,
                                () -> access.with(SessionMode.SQL, connection -> prove(report, state, connection)));
            }
        });
    }

    static Optional<Finding> objection(ServerState state, String slot) {
        String names = state.setting("synchronous_standby_names").orElse("");
        if (!SynchronousStandbys.parse(names).demands(slot)) {
            return Optional.of(Finding.failed(
                    NAME,
                    FailureKind.POSTGRES,
                    "commits need not wait for the receiver: synchronous_standby_names is '" + names + "'",
                    "ALTER SYSTEM SET synchronous_standby_names = '\"" + slot
                            + "\"'; SELECT pg_catalog.pg_reload_conf(); with a synchronous standby too: 'FIRST 2 (STANDBY, \""
                            + slot + "\")'"));
        }
        return Optional.empty();
    }

    private void prove(ProbeReport report, ServerState state, PostgresConnection connection) {
        CommitLevel level = CommitLevel.read(connection, access).orElse(null);
        if (level == null) {
            report.warn(
                    "it is not known whether commits of other sessions wait for the receiver: this session has a"
                            + " synchronous_commit of its own, which hides the server's",
                    "reset that setting for the role, the database and the connection string that check uses");
        } else if (!level.waits()) {
            report.fail(
                    FailureKind.POSTGRES,
                    "commits do not wait for the receiver: synchronous_commit is " + level.value(),
                    level.remedy());
            return;
        }
        if (SlotProbe.slots(connection).stream().noneMatch(one -> one.name().equals(slot) && one.isActive())) {
            report.fail(
                    FailureKind.POSTGRES,
                    "all commits hang: they wait for the receiver \"" + slot + "\", which is not connected",
                    "start `tidemark receive --synchronous`. To go on without it: ALTER SYSTEM RESET synchronous_standby_names; SELECT pg_catalog.pg_reload_conf();");
            return;
        }
        await(connection.query(EXCEPTIONS))
                .rows()
                .forEach(row -> report.warn(
                        "commits of " + row.text("who")
                                + " do not wait for the receiver, because of their own synchronous_commit",
                        "reset that setting with ALTER ROLE or ALTER DATABASE, unless these commits may be lost"));
        if (mode == Mode.DRY_RUN) {
            report.skip("would commit a message to the WAL, and look for it in every required repository");
            return;
        }
        // The role or the database of this session may be one of the exceptions.
        await(connection.query("SET synchronous_commit = on"));
        SystemIdentifier system = new SystemIdentifier(requireNonNull(state.systemIdentifier()));
        WalSegmentSize size =
                new WalSegmentSize((int) state.number("wal_segment_size").orElse(WalSegmentSize.DEFAULT.bytes()));
        for (CheckedRepository checked : repositories) {
            if (checked.requirement() == Requirement.REQUIRED) {
                checked.examine(
                        report,
                        (weighing, repository) ->
                                commit(weighing, connection, new WalEnds(repository.objects(), system, size), checked));
            }
        }
    }

    private static void commit(
            ProbeReport report, PostgresConnection connection, WalEnds stored, CheckedRepository repository) {
        Lsn message = Lsn.parse(
                String.valueOf(await(connection.query(COMMIT)).single().text("lsn")));
        // The commit record follows the message.
        WalSegmentName segment = WalSegmentName.parse(String.valueOf(
                await(connection.query("SELECT pg_catalog.pg_walfile_name('" + message.plus(1) + "') AS file"))
                        .single()
                        .text("file")));
        TimelinePath own = TimelinePath.of(TimelineHistory.none(segment.timeline()));
        if (stored.reach(own, segment.start(stored.log().segmentSize())).isAfter(message)) {
            report.ok("a commit returned only after " + repository + " had it");
        } else {
            report.fail(
                    FailureKind.POSTGRES,
                    "a commit at " + message + " returned, but " + repository + " does not have it",
                    "does another program connect under the receiver's name, or does the receiver have other repositories?");
        }
    }
}
