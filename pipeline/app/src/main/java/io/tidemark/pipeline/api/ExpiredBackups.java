package io.tidemark.pipeline.api;

import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import java.util.List;

/**
 * What the retention policy has done in one repository.
 *
 * @param expired the labels of the backups that are deleted after the grace period
 * @param removed the labels of those that are deleted now
 */
public record ExpiredBackups(String repository, List<String> expired, List<String> removed, long deletedBytes) {
    static ExpiredBackups of(ExpiryReport report) {
        return new ExpiredBackups(
                report.repository(),
                labels(report, ExpiryReport.Fate.EXPIRED),
                labels(report, ExpiryReport.Fate.REMOVED),
                report.deletedBytes());
    }

    private static List<String> labels(ExpiryReport report, ExpiryReport.Fate fate) {
        return report.backups().stream()
                .filter(backup -> backup.fate() == fate)
                .map(backup -> backup.label().value())
                .toList();
    }
}
