package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds another backup for the same target when a backup is damaged, and names it in the error. This is the newest backup that
 * does not need the damaged object and has all of its own objects. Their length is checked, their content is not.
 */
public final class OtherBackup {
    /** How many backups are tried. For each of them a manifest is read. */
    private static final int MOST = 10;

    private final RestoreRequest request;
    private final List<String> configuration;
    private final Function<RestoreRequest, RestorePlan> planning;

    /** @param planning makes a plan for the same directory */
    public OtherBackup(
            RestoreRequest request, List<String> configuration, Function<RestoreRequest, RestorePlan> planning) {
        this.request = request;
        this.configuration = List.copyOf(configuration);
        this.planning = planning;
    }

    /**
     * Returns the error, with a new hint if there is such a backup. Never fails.
     *
     * @param labels the backups that have not expired, of all repositories
     */
    public TidemarkException nameIn(TidemarkException damage, Set<BackupLabel> labels) {
        for (BackupLabel label : labels.stream()
                .filter(one -> !one.equals(request.goal().backup()))
                .sorted(Comparator.reverseOrder())
                .limit(MOST)
                .toList()) {
            try {
                if (!needs(planning.apply(request.withBackup(label)), damage)) {
                    return new IntegrityFailed(
                            String.valueOf(damage.getMessage()),
                            "backup " + label + " leads to the same target without what is damaged"
                                    + (request.destination().isScratch()
                                            ? ": add --backup " + label
                                            : ", in the same directory: "
                                                    + SameCommand.from(label, request, configuration)),
                            damage);
                }
            } catch (RuntimeException unusable) {
                // This backup does not help either, and the first error is the one to report.
            }
        }
        return damage;
    }

    /** Returns whether the plan needs the damaged object. The message of the error names this object. */
    private static boolean needs(RestorePlan plan, TidemarkException damage) {
        String message = String.valueOf(damage.getMessage());
        return message.contains(plan.backup().toString())
                || plan.survey().packs().values().stream()
                        .anyMatch(pack -> message.contains(
                                ObjectNames.pack(plan.draft().system().system(), pack.label(), pack.number())
                                        .value()));
    }
}
