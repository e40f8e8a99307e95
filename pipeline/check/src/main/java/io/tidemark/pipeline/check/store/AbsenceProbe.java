package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import reactor.core.publisher.Mono;

/**
 * Checks whether a bucket reports a missing segment as missing. If the credentials may not list the bucket, S3 answers "access
 * denied" instead. Then archive-get cannot tell where the archive ends, and a recovery waits there for ever. The probe finds
 * this out early by asking for a segment that cannot exist.
 *
 * @param system whose WAL archive-get would ask for; empty if it is not known
 */
public record AbsenceProbe(Mono<SystemIdentifier> system, CheckedRepository checked) implements Probe {
    private static final WalSegmentName IMPOSSIBLE = WalSegmentName.parse("FFFFFFFFFFFFFFFF000000FF");
    /** Used if the system is not known. Access policies do not depend on it. */
    private static final SystemIdentifier ANY = new SystemIdentifier(1);

    @Override
    public void examine(ProbeReport report) {
        if (checked.place() instanceof RepositoryPlace.Bucket bucket) {
            checked.examine(report, (weighing, repository) -> ask(weighing, repository, bucket));
        }
    }

    private void ask(ProbeReport report, Repository repository, RepositoryPlace.Bucket bucket) {
        ObjectName name = ObjectNames.segment(Probe.known(system).orElse(ANY), IMPOSSIBLE);
        try {
            awaitDone(repository.store().get(name).doOnNext(ByteBuf::release));
        } catch (ObjectMissing missing) {
            report.ok(checked + ": archive-get can tell where the archive ends"
                    + (missing.getCause() instanceof AccessRefused
                            ? ", by a listing, since the store answers \"access denied\" for what is absent"
                            : ""));
        } catch (AccessRefused refused) {
            report.fail(
                    FailureKind.STORE,
                    checked + ": the store answers \"access denied\" for a segment that does not exist (" + name
                            + "). So archive-get cannot tell where the archive ends, and a recovery would wait there forever: "
                            + String.valueOf(refused.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""),
                    grant(repository, bucket));
        }
    }

    private static String grant(Repository repository, RepositoryPlace.Bucket bucket) {
        String allow =
                "allow s3:ListBucket on arn:aws:s3:::" + bucket.s3().bucket() + " to the identity of archive-get";
        return bucket.s3().endpoint() == null
                ? allow + "; deploy/policies/restore.json has the statement"
                : allow
                        + ", in its own policy (MinIO) or in the bucket's (Ceph). A condition on s3:prefix must include "
                        + repository.store().location();
    }
}
