package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces.Location;
import io.tidemark.pipeline.postgres.wal.CreatedTablespaces;
import io.tidemark.pipeline.postgres.wal.CreatedTablespaces.Place;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Destination.Lineage;

/**
 * Decides where tablespaces go that were created after the backup. The restored server creates them when it replays the WAL.
 */
public final class ReplayedTablespaces {
    private ReplayedTablespaces() {}

    /** Returns the file that tells archive-get where these tablespaces go. */
    public static RestoredTablespaces marker(RestorePlan plan) {
        return new RestoredTablespaces(
                switch (plan.request().destination().lineage()) {
                    case COPY -> Location.INSIDE;
                    case SAME_CLUSTER -> Location.ORIGINAL;
                },
                plan.draft().path().timeline());
    }

    /**
     * Decides the same for the WAL that lies in the backup itself. Tablespaces that the backup has stay where the restore has
     * put them.
     */
    public static CreatedTablespaces inOwnWal(Destination destination, ManifestSurvey survey) {
        return destination.lineage() == Lineage.COPY
                ? CreatedTablespaces.INSIDE
                : (tablespace, location) ->
                        survey.links().containsKey(RestoredPaths.TABLESPACES.child(Long.toString(tablespace)))
                                ? Place.INSIDE
                                : Place.AS_RECORDED;
    }
}
