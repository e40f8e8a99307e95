package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.health.Observation.Reported;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Puts what the service knows of a cluster into the form that {@link Health} judges. It reports nothing that it has not tried yet. */
final class ServiceObservation {
    private static final Duration CERTIFICATE = Duration.ofDays(14);
    private static final Duration CERTIFICATE_OF_PG_TDE = Duration.ofDays(30);

    private ServiceObservation() {}

    static Observation of(Standing standing, Standing.Cluster cluster) {
        List<Reported> all = new ArrayList<>(Stream.of(cluster.keys(), cluster.sheet())
                .filter(Objects::nonNull)
                .toList());
        Standing.Wal wal = cluster.wal();
        if (cluster.settings().dataDirectory() != null && (wal.problem() != null || wal.directory() != null)) {
            all.add(new Reported(
                    Concern.PG_WAL_UNREADABLE,
                    "",
                    wal.problem() == null ? null : "pg_wal cannot be read: " + wal.problem()));
        }
        if (cluster.receiver() != Standing.Receiver.NONE) {
            all.add(
                    new Reported(
                            Concern.RECEIVER_STOPPED,
                            "",
                            cluster.receiver() == Standing.Receiver.STREAMING
                                    ? null
                                    : "WAL is not streamed: a lost server would cost the commits of its last segment, and commits that wait for the receiver hang"));
        }
        for (Standing.Job job : cluster.allJobs()) {
            Standing.Fault failure = job.schedule().lastFailure();
            if (failure != null || job.schedule().taken() + job.schedule().failures() > 0) {
                all.add(new Reported(
                        Concern.JOB_FAILED,
                        job.command(),
                        failure == null ? null : "the scheduled " + job.noun() + " has failed: " + failure.message()));
            }
        }
        for (Standing.Repository one : cluster.repositories()) {
            Standing.Fault error = one.lastError();
            Instant archived = one.lastArchived();
            if (error != null && (archived == null || error.at().isAfter(archived))) {
                all.add(new Reported(
                        Concern.REPOSITORY_REFUSES,
                        one.name(),
                        "repository \"" + one.name() + "\" takes no files: " + error.message()));
            } else if (archived != null) {
                all.add(new Reported(Concern.REPOSITORY_REFUSES, one.name(), null));
            }
        }
        // Vault's tokens are meant to expire soon, and to be renewed.
        standing.expiries().stream()
                .filter(one -> one.kind() == Standing.Expiry.Kind.CERTIFICATE
                        && (one.cluster() == null || cluster.name().equals(one.cluster())))
                .forEach(one -> all.add(certificate(one, standing.at())));
        return new Observation(
                Observation.Observer.SERVICE,
                cluster.settings(),
                standing.at(),
                Observation.Wal.in(wal.problem() == null ? wal.directory() : null, wal.filling()),
                cluster.repositories().stream()
                        .map(Standing.Repository::observed)
                        .toList(),
                cluster.unstored(),
                all,
                cluster.firstBackup(),
                cluster.quickest());
    }

    private static Reported certificate(Standing.Expiry expiry, Instant now) {
        Duration left = Duration.between(now, expiry.until());
        String text = "the " + expiry.what() + " of " + expiry.name()
                + (left.isNegative() ? " has expired at " : " expires in " + WaitingWal.time(left) + ", at ")
                + HostTime.exact(expiry.until());
        return new Reported(
                Concern.CERTIFICATE_EXPIRES,
                expiry.name() + "/" + expiry.what(),
                left.compareTo(expiry.cluster() != null ? CERTIFICATE_OF_PG_TDE : CERTIFICATE) < 0 ? text : null);
    }
}
