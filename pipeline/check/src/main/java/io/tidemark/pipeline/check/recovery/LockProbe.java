package io.tidemark.pipeline.check.recovery;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.StoreException;
import java.time.Duration;

/**
 * Warns if only the bucket's default rule locks the objects. That rule locks an object once, when it is stored, but incremental backups use
 * the packs of older ones for much longer.
 */
public record LockProbe(CheckedRepository checked) implements Probe {

    @Override
    public void examine(ProbeReport report) {
        if (checked.place() instanceof RepositoryPlace.Bucket) {
            checked.examine(report, this::readRule);
        } else if (checked.place() instanceof RepositoryPlace.Cloud cloud) {
            checked.examine(report, (weighing, repository) -> readPolicy(weighing, repository, cloud));
        }
    }

    private void readPolicy(ProbeReport report, Repository repository, RepositoryPlace.Cloud cloud) {
        LockRule rule;
        try {
            rule = awaitOptional(repository.store().defaultLock(ObjectNames.MARKER))
                    .orElse(null);
        } catch (StoreException unknown) {
            report.skip(
                    checked + ": whether a policy locks its objects is not known: " + Finding.text(unknown),
                    cloud.limits());
            return;
        }
        if (rule == null) {
            report.skip(checked + ": no retention policy locks its objects", cloud.limits());
        } else {
            report.warn(
                    checked + ": the bucket's retention policy locks each object for " + days(rule.days())
                            + ", and nothing extends these locks. Packs and keys"
                            + " that newer backups still need can be deleted after that time",
                    cloud.limits());
        }
    }

    private void readRule(ProbeReport report, Repository repository) {
        Duration own = repository.store().capabilities().retention();
        if (!own.isZero()) {
            report.ok(checked + ": objects are locked for " + days(own.toDays())
                    + ", and backup extends the locks of what is still needed");
            return;
        }
        String setting = "repository." + repository.name() + ".s3.object-lock";
        try {
            awaitOptional(repository.store().defaultLock(ObjectNames.MARKER))
                    .ifPresent(
                            rule -> report.warn(
                                    checked + ": the bucket's default rule locks each object for " + days(rule.days())
                                            + ", and nothing extends these locks. Packs and keys"
                                            + " that newer backups still need can be deleted after that time",
                                    "set " + setting + ".retention: " + rule.days() + "d and " + setting + ".mode: "
                                            + rule.mode()
                                            + "; backup and repair then extend the locks, for which they need s3:PutObjectRetention"));
        } catch (StoreException unknown) {
            report.skip(
                    checked + ": whether a default rule locks its objects is not known: " + Finding.text(unknown),
                    "if the bucket has Object Lock, set " + setting
                            + ".retention, or let check read the rule (s3:GetBucketObjectLockConfiguration on the bucket)");
        }
    }

    private static String days(long days) {
        return days + (days == 1 ? " day" : " days");
    }
}
