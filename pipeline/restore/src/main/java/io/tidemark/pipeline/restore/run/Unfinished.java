package io.tidemark.pipeline.restore.run;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * What a restore has written with the plan of a repository that then failed.
 *
 * <p>All of it may be removed: the restore has put its marker into every directory, and before that each directory was empty or
 * held an interrupted restore.
 */
record Unfinished(RestoreMarker marker, Places places, ManifestSurvey survey) {
    /**
     * Empties the directories of the plan. The marker in the data directory stays for the next plan. Fails if somebody else has
     * made a directory there. Blocks.
     */
    void remove() throws IOException {
        for (FilePath directory : survey.directories().descendingKeySet()) {
            Places.Spot spot = places.spot(directory);
            try {
                within(spot.base()).removeDirectory(spot.path());
            } catch (NoSuchFileException e) {
                // the restore failed before it made this directory, or an earlier call has removed it
            } catch (DirectoryNotEmptyException e) {
                throw new RefusedForSafety(
                        "'" + spot.path().under(spot.base()) + "' has a directory that the restore has not made: "
                                + "somebody else is writing there",
                        "empty the directory and run the restore again",
                        e);
            }
        }
        for (LinkedDirectory place : places.outside()) {
            within(place.directory()).removeFiles();
        }
        within(places.root()).removeFilesBut(RestoreMarker.NAME);
    }

    private static SafeDirectory within(Path base) {
        return new SafeDirectory(base, DirectoryState.INTERRUPTED);
    }
}
