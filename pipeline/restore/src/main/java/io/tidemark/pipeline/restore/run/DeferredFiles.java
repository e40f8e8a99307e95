package io.tidemark.pipeline.restore.run;

import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.repository.filling.PageMap;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.host.FileSystemProgram;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.InstantRecovery;
import io.tidemark.pipeline.restore.request.RestoreFailure;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.tde.FillingKeys;
import io.tidemark.pipeline.restore.tde.RestoredKeys;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The steps that an instant recovery adds to a {@link DirectoryRestorer}. Without one, only {@link #takeBack} does something. The methods block. */
final class DeferredFiles {
    private final RestorePlan plan;
    private final RestoreCommandLine command;
    private final Clock clock;
    private final FillingDirectory filling;
    private final @Nullable InstantRecovery instant;

    DeferredFiles(RestorePlan plan, RestoreCommandLine command, Clock clock) {
        this.plan = plan;
        this.command = command;
        this.clock = clock;
        this.filling = new FillingDirectory(plan.directory());
        this.instant = plan.request().destination().instant();
    }

    /** Removes what an interrupted instant recovery has prepared. No server has run on it, because it has no {@code pg_control}. */
    void takeBack() throws IOException {
        if (!RenamedCluster.isClusterIn(plan.directory())
                && RestoreMarker.in(plan.directory()).isPresent()) {
            filling.takeBack();
        }
    }

    void begin() throws IOException {
        if (instant != null) {
            filling.begin(new FillingRecord(
                    plan.claim(instant),
                    instant.mode(),
                    command.configuration().get(),
                    plan.source().name(),
                    instant.repositories(),
                    clock.instant()));
        }
    }

    /**
     * Writes the map and the keys, moves {@code base} behind the mount point, and reserves the room of the missing pages.
     *
     * @param keys null for a cluster that pg_tde does not encrypt
     * @return what the user should know
     */
    List<String> divert(@Nullable RestoredKeys keys) {
        if (instant == null) {
            return List.of();
        }
        List<StoredFile> files =
                awaitList(BackupFiles.manifest(plan).ofType(StoredFile.class).filter(plan::isDeferred));
        int pageBytes = plan.draft().backup().cluster().blockSize();
        PageMap map = new PageMap(
                pageBytes,
                files.stream()
                        .map(file -> new PageMap.Deferred(
                                RestoredPaths.below(FillingDirectory.BASE, file.path())
                                        .toString(),
                                Math.toIntExact(file.size() / pageBytes)))
                        .toList());
        try (FillingKeys later = keys == null ? FillingKeys.none() : keys.forLater(files)) {
            filling.divert(map, later.encrypted(plan.source().objects(), plan.claim(instant)));
        } catch (IOException e) {
            throw RestoreFailure.writing(FillingDirectory.NAME, e);
        }
        return instant.mode() == FillingRecord.Mode.ALL
                ? new FileSystemProgram(instant.program()).reserve(filling)
                : List.of();
    }
}
