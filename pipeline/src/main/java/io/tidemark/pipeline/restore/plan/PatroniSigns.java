package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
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
        return in(plan.request(), plan.survey());
    }

    private static boolean in(RestoreRequest request, ManifestSurvey survey) {
        return survey.isAtTop(FILE) || Files.exists(request.directory().resolve(FILE));
    }

    /** Returns whether the restored server is going to be a node of such a cluster. */
    static boolean isNode(RestoreRequest request, ManifestSurvey survey) {
        return request.lineage() == RestoreRequest.Lineage.SAME_CLUSTER && in(request, survey);
    }

    /** Refuses a restore of production to a target, after which somebody else starts the server. */
    public static void requireTargetSafe(RestorePlan plan) {
        RestoreRequest request = plan.request();
        if (request.lineage() == RestoreRequest.Lineage.SAME_CLUSTER && hasTarget(request) && in(plan)) {
            throw new RefusedForSafety(
                    "Patroni manages this cluster. If it starts the restored server, it removes the recovery target, and the server replays all WAL, also what was to be undone",
                    "stop Patroni on all nodes and add --start, which reaches the target first; or let Patroni bootstrap the cluster with `tidemark patroni bootstrap`. docs/patroni.md has the steps of both");
        }
    }

    /** An earlier timeline is a target too, because Patroni follows the latest one. */
    private static boolean hasTarget(RestoreRequest request) {
        return request.standby() == null
                && (request.target().kind() != RecoveryTarget.Kind.LATEST
                        || request.timeline() != null
                        || request.follow() == RestoreRequest.Follow.CURRENT);
    }

    static Optional<String> note(RestoreRequest request, ManifestSurvey survey) {
        return hasTarget(request) && in(request, survey)
                ? Optional.of(
                        "this cluster is Patroni's: Patroni must not run on this directory before the server has reached the target,"
                                + " because it would remove the target (docs/patroni.md)")
                : Optional.empty();
    }
}
