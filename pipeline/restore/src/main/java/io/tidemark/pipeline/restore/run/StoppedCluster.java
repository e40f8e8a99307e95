package io.tidemark.pipeline.restore.run;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.directory.Moves;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.replace.OldDirectory;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import io.tidemark.pipeline.restore.unarchived.UnarchivedWal;
import io.tidemark.pipeline.restore.unarchived.WalFiles;
import io.tidemark.pipeline.restore.unarchived.WalSource;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Prepares a stopped cluster for a restore over it ({@code restore --delta}). It keeps the WAL that the repository does not
 * have, removes {@code pg_control}, so that nobody can start the half restored cluster, and removes what the backup does not
 * have. If it is interrupted, the next run does all of this again. One use.
 */
final class StoppedCluster {
    private final RestorePlan plan;
    private final Clock clock;
    /** The files of the old {@code pg_wal} that {@link #saveWal} has saved, and that must go before their keys do. */
    private final List<Path> saved = new ArrayList<>();

    StoppedCluster(RestorePlan plan, Clock clock) {
        this.plan = plan;
        this.clock = clock;
    }

    /**
     * Saves the WAL that only this cluster has, if the restore or the recovery would remove it. This is the first step, before
     * anything is changed. Blocks.
     *
     * @param moves gets the files that the restored {@code pg_wal} must take from their new place
     * @return what the user should know
     */
    List<String> saveWal(Moves moves) throws IOException {
        Path root = plan.places().root();
        Path restored = plan.places().wal();
        Path old = Files.isDirectory(RestoredPaths.WAL.under(root))
                ? RestoredPaths.WAL.under(root).toRealPath()
                : restored;
        KeptWal wal = plan.old().wal();
        // A disk of its own that the restored cluster does not use stays as it is.
        boolean cleared = old.startsWith(root) || old.equals(restored);
        boolean replaysAll = plan.request().goal().target().kind() == RecoveryTarget.Kind.LATEST
                && plan.draft().branchPoint().isEmpty();
        List<Path> removed = new ArrayList<>(wal.leftOut());
        List<Path> overwritten = new ArrayList<>();
        wal.files().forEach((name, file) -> {
            if (!file.equals(restored.resolve(name.toString()))
                    || (plan.keys() != null && name.segment().isPresent())) {
                removed.add(file);
            } else if (!replaysAll && !wal.ready().contains(name)) {
                // PostgreSQL removes the WAL after the point where it is promoted, unless it waits to be archived.
                overwritten.add(file);
            }
        });
        // Encrypted WAL is saved in any case, together with its keys.
        removed.removeIf(file -> !old.equals(file.getParent()) || !(cleared || OldDirectory.hasKeysOfPgTde(root)));
        if (cleared) {
            saved.addAll(removed);
        }
        List<String> remarks = new ArrayList<>();
        if (!wal.files().isEmpty()) {
            remarks.add("the repository does not have the last WAL of the cluster that was there (" + wal
                    + "): it is in pg_wal, and recovery replays it");
        }
        if (!removed.isEmpty() || !overwritten.isEmpty()) {
            remarks.add(save(removed, overwritten, moves));
        }
        return remarks;
    }

    private String save(List<Path> removed, List<Path> overwritten, Moves moves) {
        Path all = WalSource.keptIn(plan.places().root(), plan.places().wal());
        Path beside = unusedIn(all);
        String names = UnarchivedWal.describe(Stream.concat(removed.stream(), overwritten.stream())
                .map(Path::getFileName)
                .toList());
        try {
            Files.createDirectories(
                    beside, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            saveKeyFiles(beside);
            for (Path file : new TreeSet<>(removed)) {
                Path copy = beside.resolve(file.getFileName());
                WalFiles.linkOrCopy(file, copy);
                moves.add(file, copy);
            }
            for (Path file : overwritten) {
                WalFiles.copy(file, beside.resolve(file.getFileName()));
            }
            Path above = requireNonNull(all.getParent());
            for (Path directory : List.of(beside, all, above)) {
                SafeDirectory.sync(directory.toRealPath());
            }
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "the repository does not have the last WAL of the cluster (" + names
                            + "), and it cannot be kept in '" + beside + "': " + e.getMessage(),
                    "make '" + all + "' a directory that you can write, with enough space; nothing was changed",
                    e);
        }
        return "WAL that only the old cluster had (" + names + ") is kept in '" + beside
                + "'; remove that when nobody needs it any more";
    }

    /** Each run has a directory of its own, because the WAL of each may have other keys. */
    private Path unusedIn(Path all) {
        // --delta removes unknown entries from pg_wal, but keeps directories named old-TIME.
        String prefix = all.equals(plan.places().wal()) ? RenamedCluster.OLD : "";
        Instant time = clock.instant();
        while (Files.exists(all.resolve(prefix + RenamedCluster.stamp(time)))) {
            time = time.plusSeconds(1);
        }
        return all.resolve(prefix + RenamedCluster.stamp(time));
    }

    /** Copies {@code pg_tde/}, before the WAL that cannot be read without it. */
    private void saveKeyFiles(Path beside) throws IOException {
        Path root = plan.places().root();
        if (!OldDirectory.hasKeysOfPgTde(root)) {
            return;
        }
        Path copy = Files.createDirectory(RestoredPaths.KEY_FILES.under(beside));
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(RestoredPaths.KEY_FILES.under(root), Files::isRegularFile)) {
            for (Path file : files) {
                WalFiles.copy(file, copy.resolve(file.getFileName()));
            }
        }
        SafeDirectory.sync(copy);
        SafeDirectory.sync(beside.toRealPath());
    }

    /**
     * Removes {@code pg_control} and the WAL that was saved, and sets the tablespaces aside that recovery creates again. Called when the markers are written.
     * Blocks.
     *
     * @return what the user should know
     */
    List<String> giveUp() throws IOException {
        Path root = plan.places().root();
        if (Files.deleteIfExists(ManifestSurvey.CONTROL.under(root))) {
            SafeDirectory.sync(ManifestSurvey.GLOBAL.under(root));
        }
        // If the restore is interrupted, the next run must not find encrypted WAL here without its keys.
        for (Path file : saved) {
            Files.deleteIfExists(file);
        }
        if (!saved.isEmpty()) {
            SafeDirectory.sync(requireNonNull(saved.get(0).getParent()));
        }
        return RenamedCluster.setAside(plan.old().later().old(), clock.instant(), new Moves());
    }
}
