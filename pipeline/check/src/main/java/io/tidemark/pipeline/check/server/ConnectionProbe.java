package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import reactor.core.publisher.Mono;

/** Checks whether the server can be reached, with which role, and whether its version is supported. */
public record ConnectionProbe(ClusterSettings cluster, Mono<ServerState> server) implements Probe {
    public static final String NAME = "connection";

    @Override
    public void examine(ProbeReport report) {
        try {
            report.add(judged(await(server)));
        } catch (RuntimeException failure) {
            Finding told = Finding.failed(NAME, failure);
            report.add(told.hint() != null ? told : told.withHint(hint(failure)));
        }
    }

    Finding judged(ServerState state) {
        String reached = "PostgreSQL " + state.version() + " at " + state.where() + " as " + state.role();
        if (state.majorVersion() < KnownPostgres.OLDEST) {
            return Finding.failed(
                    NAME,
                    FailureKind.POSTGRES,
                    reached + ": this version of Tidemark knows " + KnownPostgres.RANGE,
                    "upgrade the server: the PostgreSQL project no longer fixes this version, or soon will not");
        }
        if (KnownPostgres.isNewer(state.majorVersion())) {
            return Finding.warning(
                    NAME,
                    reached + ": this version of Tidemark knows " + KnownPostgres.RANGE
                            + ". It archives the server's WAL, but verifies only what has a known format: page headers, and records up to the first unknown one. It takes no base backup",
                    "upgrade Tidemark");
        }
        return Finding.ok(NAME, reached + (state.isStandby() ? ", a standby" : ""));
    }

    /** Returns the SQL for a role only if the server refused the login. Source: PostgreSQL 17, Appendix A, class 28. */
    private String hint(Throwable failure) {
        String setting = "cluster." + cluster.name() + ".connection";
        boolean notLetIn = failure instanceof PostgresFailed refused
                && refused.sqlState().filter(state -> state.startsWith("28")).isPresent();
        return notLetIn
                ? setting + ": host=/var/run/postgresql user=tidemark dbname=postgres; the role: "
                        + RoleSql.whole("tidemark", "postgres")
                : "check " + setting + ": it says where the server is, which role to connect as, and with which files";
    }
}
