package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.InstantRecovery;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.settings.FillingSettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the plan says and sets for an instant recovery.
 *
 * @param deferredBytes the size of the files that get their pages after the server has started
 * @param tablespaceBytes the size of the files in tablespaces, which are restored first
 */
record InstantPlan(InstantRecovery instant, long deferredBytes, long tablespaceBytes) {
    /** Replay through the mount loses as much time on 1 GiB of WAL as a restore needs for 3 GiB of files. deploy/bench/README.md has the figures. */
    private static final int RESTORED_BYTES_FOR_A_BYTE_OF_WAL = 3;

    /** Below this much WAL, the difference is a few seconds. */
    private static final long LEAST_WAL_BYTES = 256 << 20;

    /** Reads the manifest once more. Returns null for an ordinary restore. */
    static @Nullable InstantPlan of(Destination destination, Draft draft, DatabaseChoice databases) {
        InstantRecovery instant = destination.instant();
        if (instant == null) {
            return null;
        }
        int blockSize = draft.backup().cluster().blockSize();
        return await(draft.manifest()
                .ofType(StoredFile.class)
                .filter(file -> !databases.isLeftOut(file.path()))
                .reduce(
                        new InstantPlan(instant, 0, 0),
                        (sum, file) -> new InstantPlan(
                                instant,
                                sum.deferredBytes + (instant.defers(file, blockSize) ? file.size() : 0),
                                sum.tablespaceBytes
                                        + (file.path().isBelow(RestoredPaths.TABLESPACES) ? file.size() : 0))));
    }

    /** Returns how many bytes of the backup need no room on the disk. */
    long bytesWithoutRoom() {
        return instant.mode() == FillingRecord.Mode.ALL ? 0 : deferredBytes;
    }

    List<Note> notes(long walBytes, int postgres) {
        List<String> notes = new ArrayList<>();
        notes.add(
                instant.mode() == FillingRecord.Mode.ALL
                        ? "the server opens before " + PlanText.size(deferredBytes)
                                + " of its files are restored. It is slower until they are filled in, and needs the repository"
                        : "of " + PlanText.size(deferredBytes)
                                + " in large files, only the pages that the server reads are fetched. It needs the repository as long as it lives");
        if (tablespaceBytes > 0) {
            notes.add("the tablespaces, " + PlanText.size(tablespaceBytes) + ", are restored before the server starts");
        }
        if (walBytes >= LEAST_WAL_BYTES && walBytes * RESTORED_BYTES_FOR_A_BYTE_OF_WAL > deferredBytes) {
            notes.add("--instant is probably the slower way here: it slows down the replay of up to "
                    + PlanText.size(walBytes) + " of WAL, and saves only the wait for " + PlanText.size(deferredBytes)
                    + " of files");
        }
        notes.add("postgresql.auto.conf sets " + String.join(", ", FillingSettings.names(postgres))
                + ": keep them. At its end, the filling takes out those that it has added");
        return SERVER.of(notes);
    }
}
