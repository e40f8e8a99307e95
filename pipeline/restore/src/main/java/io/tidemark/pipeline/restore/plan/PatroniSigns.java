package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Recognises a cluster that Patroni manages. When Patroni starts a server, it takes all recovery settings out of {@code
 * postgresql.auto.conf} and makes the server a standby. That replays all WAL, the accident too, without any error. Source: Patroni 4.1,
 * {@code _sanitize_auto_conf} (postgresql/config.py).
 */
public final class PatroniSigns {
    /** Patroni keeps this file in each of its data directories. */
    public static final String FILE = "patroni.dynamic.json";

    private PatroniSigns() {}

    /** Returns whether the backup, or the directory that is replaced, is Patroni's. Blocks. */
    public static boolean in(RestorePlan plan) {
        return in(plan.request().destination(), plan.survey());
    }

    private static boolean in(Destination destination, ManifestSurvey survey) {
        return survey.isAtTop(FILE) || Files.exists(destination.directory().resolve(FILE));
    }

    /** Returns whether the restored server is going to be a node of such a cluster. */
    public static boolean isNode(RestorePlan plan) {
        return isNode(plan.request().destination(), plan.survey());
    }

    static boolean isNode(Destination destination, ManifestSurvey survey) {
        return destination.lineage() == Destination.Lineage.SAME_CLUSTER && in(destination, survey);
    }

    /** Refuses a restore of production to a target, after which somebody else starts the server. */
    public static void requireTargetSafe(RestorePlan plan) {
        RestoreRequest request = plan.request();
        if (request.destination().lineage() == Destination.Lineage.SAME_CLUSTER
                && (hasTarget(request) || plan.hasTargetAtBranchPoint())
                && in(plan)) {
            throw new RefusedForSafety(
                    "Patroni manages this cluster. If it starts the restored server, it removes the recovery target, and the server replays all WAL, also what was to be undone",
                    "stop Patroni on all nodes and add --start, which reaches the target first; or let Patroni bootstrap the cluster with `tidemark patroni bootstrap`. docs/platforms/patroni.md has the steps of both");
        }
    }

    /** An earlier timeline is a target too, because Patroni follows the latest one. */
    private static boolean hasTarget(RestoreRequest request) {
        return request.destination().standby() == null
                && (request.goal().target().kind() != RecoveryTarget.Kind.LATEST
                        || request.goal().timeline() != null
                        || request.goal().follow() == RecoveryGoal.Follow.CURRENT);
    }

    static Optional<String> note(RestoreRequest request, ManifestSurvey survey) {
        return hasTarget(request) && in(request.destination(), survey)
                ? Optional.of(
                        "this cluster is Patroni's: Patroni must not run on this directory before the server has reached the target,"
                                + " because it would remove the target (docs/platforms/patroni.md)")
                : Optional.empty();
    }
}
