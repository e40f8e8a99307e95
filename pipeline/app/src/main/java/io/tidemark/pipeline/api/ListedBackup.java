package io.tidemark.pipeline.api;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A backup in one repository.
 *
 * @param system PostgreSQL's system identifier, which changes with a major upgrade
 * @param full whether it builds on no earlier backup
 * @param held whether it is kept until somebody releases it
 * @param damaged whether it is known to lack something, or has found bad blocks
 */
public record ListedBackup(
        String repository,
        String label,
        String system,
        long timeline,
        Instant started,
        Instant finished,
        boolean full,
        boolean held,
        boolean damaged) {
    /** Blocks. */
    static List<ListedBackup> in(Repository repository) {
        List<ListedBackup> all = new ArrayList<>();
        for (Inventory system : Inventory.all(repository)) {
            for (RootInfo.Backup backup : system.backups()) {
                ManifestLine.Header header = backup.header();
                if (backup.isKept() && header != null) {
                    all.add(new ListedBackup(
                            repository.name(),
                            backup.label().value(),
                            system.system().toString(),
                            header.timeline().number(),
                            header.start().time(),
                            header.stop().time(),
                            header.parent() == null,
                            backup.held(),
                            system.damage().affects(backup.label()) || system.badBlocks(backup.label()) > 0));
                }
            }
        }
        all.sort(Comparator.comparing(ListedBackup::finished));
        return all;
    }
}
