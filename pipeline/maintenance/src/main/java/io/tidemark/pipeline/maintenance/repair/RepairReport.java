package io.tidemark.pipeline.maintenance.repair;

import io.tidemark.pipeline.maintenance.change.Deletion;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.repository.catalog.Repository;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a repair did in one repository, or what it would do.
 *
 * @param leftovers how many temporary files and multipart uploads were removed
 * @param backups interrupted backups that were given up
 * @param objects how many of their objects, and of WAL with two forms, were removed
 * @param bytes their size
 * @param kept what was kept, with the reason; not an error
 * @param refused objects that the store refused to delete: the first thousand
 * @param refusedCount how many such objects there are
 */
public record RepairReport(
        String repository,
        long leftovers,
        List<String> backups,
        long objects,
        long bytes,
        List<String> kept,
        List<String> refused,
        long refusedCount) {
    static RepairReport of(Repository repository, Deletion deletion, List<String> backups, Remarks kept) {
        return new RepairReport(
                repository.name(),
                deletion.leftovers(),
                List.copyOf(backups),
                deletion.objects(),
                deletion.bytes(),
                kept.named(),
                deletion.refused().named(),
                deletion.refused().count());
    }

    /** Returns the sum of two reports on the same repository. */
    public RepairReport and(RepairReport more) {
        return new RepairReport(
                repository,
                leftovers + more.leftovers,
                joined(backups, more.backups),
                objects + more.objects,
                bytes + more.bytes,
                joined(kept, more.kept),
                joined(refused, more.refused),
                refusedCount + more.refusedCount);
    }

    private static List<String> joined(List<String> some, List<String> more) {
        return Stream.concat(some.stream(), more.stream()).toList();
    }
}
