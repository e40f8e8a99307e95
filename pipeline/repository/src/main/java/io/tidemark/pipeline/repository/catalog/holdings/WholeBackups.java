package io.tidemark.pipeline.repository.catalog.holdings;

import io.tidemark.pipeline.repository.catalog.cluster.ClusterVerdicts;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.util.Collection;
import java.util.SortedMap;

/**
 * Says whether the backups of one system hold a whole cluster. Those of version 1.4.0 and earlier must be read for that, and there may be hundreds. So
 * a report reads the newest ones, and a caller asks for each further one on which its answer rests. The methods wait, and fail if the store does not answer.
 */
public record WholeBackups(Inventory system, ClusterVerdicts verdicts) {
    /** So many backups are read without being asked for. */
    private static final int NEWEST = 8;

    /** No further one is begun after so many files, which take about a second. */
    private static final int MOST_LINES = 50_000;

    /** Returns the verdict, for which the index may answer. */
    public ClusterVerdicts.Verdict of(Header backup) {
        return verdicts.of(system.objects(), system.heads(), backup);
    }

    /** Returns a verdict that does not come from the index. */
    public ClusterVerdicts.Verdict confirmed(Header backup) {
        return verdicts.confirmed(system.objects(), system.heads(), backup);
    }

    /** Whether any of some backups lacks a part of its cluster. */
    public boolean anyIncomplete(Collection<Header> backups) {
        return backups.stream().map(this::of).toList().stream().anyMatch(one -> one.incomplete() != null);
    }

    /** Judges the newest backups, so that {@link Inventory#damage()} needs no request for them later. Only the first call makes requests. */
    public void judgeNewest() {
        if (!verdicts.hasNewest()) {
            system.totals();
            judgeNewestUnproven();
            verdicts.noteNewest();
        }
    }

    /** Returns what backups lack: the newest ones, and all that were asked for. */
    SortedMap<BackupLabel, Damage> incomplete() {
        judgeNewest();
        SortedMap<BackupLabel, Damage> all = verdicts.incomplete();
        all.keySet().retainAll(system.manifests().keySet());
        return all;
    }

    /** Whether an incomplete backup is worth a finding. A fault of the server that a backup has reported ends with the next whole backup. */
    boolean matters(BackupLabel incomplete) {
        return system.unexpired().contains(incomplete)
                && !(verdicts.hasReportedItself(incomplete)
                        && system.keptBackups().stream()
                                .takeWhile(backup -> !backup.label().equals(incomplete))
                                .anyMatch(later -> system.heads().isWhole(later.label())));
    }

    /** Reads the newest backups of which the index or their metadata show that they are not proven. */
    public void judgeNewestUnproven() {
        system.keptBackups().stream()
                .filter(backup -> system.heads().isUnproven(backup.label()))
                .limit(NEWEST)
                .takeWhile(backup -> verdicts.linesRead() < MOST_LINES)
                .forEach(this::of);
    }
}
