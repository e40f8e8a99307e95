package io.tidemark.pipeline.maintenance.expire;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.maintenance.expire.HoldReport.Standing;
import io.tidemark.pipeline.maintenance.retention.Objection;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.runtime.Site;
import java.util.List;

/** Turns the reports of an expiry or of a hold into the failure that its caller must see. */
public record ExpiryVerdict(Site site, ClusterSettings cluster) {
    public void requireExpired(List<ExpiryReport> reports, BackupLabel label) {
        if (reports.isEmpty()) {
            throw new UsageError(
                    "no repository has a complete backup " + label,
                    "`tidemark info` lists them; `tidemark repair` removes an interrupted one");
        }
        for (ExpiryReport report : reports) {
            for (ExpiryReport.Outcome backup : report.backups()) {
                if (backup.fate() == ExpiryReport.Fate.KEPT || backup.fate() == ExpiryReport.Fate.BROUGHT_BACK) {
                    throw new RefusedForSafety(
                            "backup " + label + " stays in repository \"" + report.repository() + "\": "
                                    + backup.reasons().get(0),
                            wayOut(report, backup));
                }
            }
        }
    }

    private String wayOut(ExpiryReport report, ExpiryReport.Outcome backup) {
        if (backup.objection() == Objection.CLAIMED) {
            return "the claim ends with the filling; " + ShownCommand.of("filling", "--claims")
                    + " says where that runs";
        }
        if (backup.objection() == Objection.HELD) {
            return ShownCommand.of("expire", "--release", backup.label()) + " ends the hold";
        }
        return backup.objection() == Objection.WINDOW_NEEDS_IT
                ? shorterWindow(report.repository())
                : "`tidemark backup` takes a newer one";
    }

    public String shorterWindow(String repository) {
        String ofCluster = "cluster." + cluster.name() + ".retention.";
        RetentionRules own =
                site.configuration().repositories(List.of(repository)).get(0).retention();
        String rules = own.isPolicy() ? "repository." + repository + ".retention." : ofCluster;
        return "see what a shorter window would free, with "
                + ShownCommand.of("expire", "--dry-run", "--repository", repository)
                        .and("--set", rules + "window=1d", "--set", ofCluster + "grace=0s");
    }

    public static void requireHeld(List<HoldReport> reports, BackupLabel label) {
        if (reports.isEmpty()) {
            throw new UsageError("no repository has a backup " + label, "`tidemark info` lists them");
        }
        if (reports.stream().allMatch(report -> report.standing() == Standing.REMOVED)) {
            throw new RefusedForSafety(
                    "backup " + label + " was removed: its grace period had passed",
                    "another repository, or another version of the bucket's objects, may still have it");
        }
        for (HoldReport report : reports) {
            if (!report.missing().isEmpty()) {
                throw new IntegrityFailed(
                        "backup " + label + " is held, but in repository \"" + report.repository() + "\" it lacks "
                                + report.missing().get(0),
                        "`tidemark copy` brings what another repository has");
            }
        }
    }

    public static void requireDone(List<ExpiryReport> reports) {
        for (ExpiryReport report : reports) {
            if (!report.problems().isEmpty()) {
                throw new IntegrityFailed(
                        "repository \"" + report.repository()
                                + "\" has damage, so not everything that has expired could be removed: "
                                + report.problems().get(0),
                        "`tidemark check` says more; `tidemark copy` brings what another repository has");
            }
        }
        long refused = reports.stream().mapToLong(ExpiryReport::refusedCount).sum();
        if (refused > 0) {
            throw new StoreFailed(
                    refused + (refused == 1 ? " object" : " objects") + " could not be deleted: the store refuses",
                    "expire needs an identity that may delete; a later run deletes locked objects, after their lock has"
                            + " ended");
        }
    }
}
