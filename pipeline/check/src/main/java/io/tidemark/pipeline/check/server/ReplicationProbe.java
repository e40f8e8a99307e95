package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.SystemIdentification;
import io.tidemark.pipeline.postgres.message.ServerErrors;
import reactor.core.publisher.Mono;

/**
 * Checks whether the server accepts a replication connection, which a base backup needs, and whether this connection leads to
 * the same server. */
public record ReplicationProbe(ServerAccess access, Mono<ServerState> server) implements Probe {
    public static final String NAME = "replication";

    @Override
    public void examine(ProbeReport report) {
        report.withServer(server, state -> {
            try {
                access.with(
                        SessionMode.REPLICATION,
                        connection -> report.add(judged(state, await(connection.identifySystem()))));
            } catch (PostgresFailed refused) {
                report.add(refused(state, refused));
            }
        });
    }

    static Finding judged(ServerState state, SystemIdentification system) {
        Long known = state.systemIdentifier();
        if (known != null && known != system.systemIdentifier()) {
            return Finding.failed(
                    NAME,
                    FailureKind.POSTGRES,
                    "it reaches system " + Long.toUnsignedString(system.systemIdentifier())
                            + ", but the SQL connection reaches system " + Long.toUnsignedString(known),
                    "is there a pooler or a load balancer in between? Connect to the server itself");
        }
        return Finding.ok(
                NAME,
                "the server accepts a replication connection; system "
                        + Long.toUnsignedString(system.systemIdentifier()) + ", timeline "
                        + system.timeline().number());
    }

    static Finding refused(ServerState state, PostgresFailed refused) {
        Finding told = Finding.failed(NAME, refused);
        // Without an SQLSTATE, the refusal did not come from the server.
        boolean isNotTheServers = refused.sqlState().isEmpty() || ServerErrors.POOLER.equals(told.hint());
        return isNotTheServers && told.hint() != null ? told : told.withHint(hint(state, refused));
    }

    /** Chooses the hint by the SQLSTATE, if there is one. Source: PostgreSQL 17, Appendix A. */
    private static String hint(ServerState state, PostgresFailed refused) {
        String role = RoleSql.identifier(state.role());
        String attribute = "ALTER ROLE " + role + " REPLICATION;";
        String senders = "ALTER SYSTEM SET max_wal_senders = "
                + (state.number("max_wal_senders").orElse(10) + 4) + "; then restart the server";
        String line = state.where().startsWith("/")
                ? "local replication " + role + " peer"
                : "host replication " + role + " ADDRESS/32 scram-sha-256";
        String entry = "pg_hba.conf needs a line of its own for replication, \"" + line
                + "\" (or the method of the role's other line), then SELECT pg_catalog.pg_reload_conf();";
        return switch (refused.sqlState().orElse("")) {
            case "42501" -> attribute;
            case "28000" -> entry;
            case "53300" -> senders;
            default -> entry + " the role needs REPLICATION: " + attribute;
        };
    }
}
