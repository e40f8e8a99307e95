package io.tidemark.pipeline.check.replication;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.archive.standby.PinnedRepositories;
import io.tidemark.pipeline.archive.standby.StandbyConfiguration;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Checks whether archive-get can recognise a promotion of the standby on this host. It says nothing about other servers.
 *
 * @param sessions connects as archive-get does
 */
public record PromotionProbe(
        Configuration configuration, String cluster, Path dataDirectory, Mono<PostgresConnection> sessions)
        implements Probe {
    public static final String NAME = "promotion";

    /** The function itself is not called here, because the server does not wait for us: it could end a pause that begins at that moment. */
    private static final String MAY_ASK =
            "SELECT pg_catalog.has_function_privilege('pg_catalog.pg_wal_replay_resume()', 'EXECUTE'),"
                    + " pg_catalog.quote_ident(current_user), pg_catalog.quote_ident(pg_catalog.current_database())";

    private static final String UNSEEN =
            "archive-get cannot ask this standby whether it is being promoted, so a promotion can miss archived commits: ";

    @Override
    public void examine(ProbeReport report) {
        try {
            if (Files.exists(dataDirectory.resolve("standby.signal"))
                    && RunningServer.on(dataDirectory).isPresent()) {
                String command = ServerConfiguration.ofLastStart(dataDirectory).getOrDefault("restore_command", "");
                if (command.contains("tidemark")
                        && ShellLine.parse(command).words().contains("archive-get")) {
                    examine(report, command);
                }
            }
        } catch (IOException unreadable) {
            report.skip("the standby's settings cannot be read: " + SystemWords.of(unreadable));
        }
    }

    private void examine(ProbeReport report, String command) {
        PinnedRepositories pinned = new PinnedRepositories(command);
        List<String> unknown = pinned.unknownIn(configuration);
        if (!unknown.isEmpty()) {
            report.add(Finding.failed(NAME, FailureKind.USAGE, pinned.problem(unknown), pinned.remedy()));
        } else if (!pinned.names().isEmpty()) {
            report.warn(
                    "restore_command asks only " + String.join(" and ", pinned.names())
                            + ", so this standby does not follow when the repositories change",
                    pinned.remedy());
        }
        // Under Patroni, pre_promote does that job.
        if (!ShellLine.parse(command).words().contains("%r") && !StandbyConfiguration.isUnderPatroni(dataDirectory)) {
            report.warn(
                    "restore_command has no %r, so archive-get cannot hold a promotion whose replay has ended too early",
                    "add %r after %p in restore_command, and reload the server; or always promote with `tidemark promote`");
        }
        try {
            QueryResult.Row row = await(
                            Mono.usingWhen(sessions, session -> session.query(MAY_ASK), PostgresConnection::close))
                    .single();
            if (!"t".equals(row.text(0))) {
                report.warn(
                        UNSEEN + "role " + row.text(1) + " lacks a privilege",
                        "on the primary, in database " + row.text(2)
                                + ": GRANT EXECUTE ON FUNCTION pg_catalog.pg_wal_replay_resume() TO " + row.text(1)
                                + ";");
            }
        } catch (TidemarkException refused) {
            report.warn(
                    UNSEEN + refused.getMessage(),
                    "let the role of cluster." + cluster
                            + ".connection connect on the standby's Unix socket (pg_hba.conf), with hot_standby = on");
        }
        if (report.isEmpty()) {
            report.ok("archive-get can recognise a promotion of this standby");
        }
    }
}
