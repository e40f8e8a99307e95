package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds another backup for the same target when a backup is damaged, and names it in the error. This is the newest backup that
 * does not need the damaged object and has all of its own objects. Their length is checked, their content is not.
 */
final class OtherBackup {
    /** How many backups are tried. For each of them a manifest is read. */
    private static final int MOST = 10;

    private final RestoreRequest request;
    private final Function<RestoreRequest, RestorePlan> planning;

    /** @param planning makes a plan for the same directory */
    OtherBackup(RestoreRequest request, Function<RestoreRequest, RestorePlan> planning) {
        this.request = request;
        this.planning = planning;
    }

    /**
     * Returns the error, with a new hint if there is such a backup. Never fails.
     *
     * @param labels the backups that have not expired, of all repositories
     */
    TidemarkException nameIn(TidemarkException damage, Set<BackupLabel> labels) {
        for (BackupLabel label : labels.stream()
                .filter(one -> !one.equals(request.goal().backup()))
                .sorted(Comparator.reverseOrder())
                .limit(MOST)
                .toList()) {
            try {
                if (!needs(planning.apply(request.withBackup(label)), damage)) {
                    return new IntegrityFailed(
                            String.valueOf(damage.getMessage()),
                            "backup " + label + " leads to the same target without what is damaged: "
                                    + request.command()
                                            .offer(List.of(new OwnCommand.Option("--backup", label.toString()))),
                            damage);
                }
            } catch (RuntimeException unusable) {
                // This backup does not help either, and the first error is the one to report.
            }
        }
        return damage;
    }

    /** A plan has read its manifest, and has only listed its packs. */
    private static boolean needs(RestorePlan plan, TidemarkException damage) {
        return plan.survey().packs().values().stream()
                .map(pack -> ObjectNames.pack(plan.draft().system().system(), pack.label(), pack.number()))
                .anyMatch(damage::isAbout);
    }
}
