package io.tidemark.pipeline.restore.run;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.restore.request.Note.Kind.ROUTINE;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.restore.directory.ExtraFiles;
import io.tidemark.pipeline.restore.directory.InterruptedRestore;
import io.tidemark.pipeline.restore.directory.Moves;
import io.tidemark.pipeline.restore.files.ChunkReader;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.FileRestorer;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.files.RestoredKeyFiles;
import io.tidemark.pipeline.restore.plan.PlannedKeys;
import io.tidemark.pipeline.restore.plan.Planner;
import io.tidemark.pipeline.restore.plan.ReplayedTablespaces;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.replace.DirectoryCheck;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RestoreFailure;
import io.tidemark.pipeline.restore.request.SourceLost;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.restore.tde.FileChange;
import io.tidemark.pipeline.restore.tde.PlainFiles;
import io.tidemark.pipeline.restore.tde.RestoredKeys;
import io.tidemark.pipeline.restore.unarchived.OldKeys;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Carries out one plan, with the files of one repository. One use.
 *
 * <p>{@code pg_control} gets its name last, and PostgreSQL does not start without it. So nobody can start an interrupted restore and take it for a whole
 * cluster.
 */
final class DirectoryRestorer {
    private static final String DIRECTORIES = "the directories";

    private final RestorePlan plan;
    private final @Nullable Unfinished before;
    private final RestoreMarker marker;
    private final Progress progress;
    private final Clock clock;
    private final Scheduler files;
    private final RangeReading reading;
    private final OldKeys oldKeys;
    private final RestoredDirectories directories;
    private final FileRestorer restorer;
    private final FileChange.Choice plainFiles;
    private Moves moves = new Moves();
    private final StoppedCluster stopped;
    private final DeferredFiles deferred;
    /** Null before files are written, and for a cluster that pg_tde does not encrypt. */
    private @Nullable RestoredKeys keys;
    /** What the user should know after the restore. Each step adds to it. */
    private final List<Note> remarks = new ArrayList<>();

    /**
     * @param before what this restore has already written with the plan of a repository that failed; null if nothing is written
     *     yet
     */
    DirectoryRestorer(
            RestorePlan plan, @Nullable Unfinished before, Progress progress, RangeReading reading, Planner planner) {
        this.plan = plan;
        this.clock = planner.clock();
        this.files = planner.files();
        this.before = before;
        // truncated as in the file, so that a marker that is read again equals this one
        this.marker = new RestoreMarker(
                plan.backup(),
                plan.places().root().toString(),
                clock.instant().truncatedTo(ChronoUnit.MICROS),
                plan.request().destination().onto());
        this.directories = new RestoredDirectories(plan, marker);
        this.progress = progress;
        this.reading = reading;
        this.oldKeys = planner.oldKeys();
        this.deferred = new DeferredFiles(plan, planner.restoreCommand(), clock);
        ManifestLine.Header backup = plan.draft().backup();
        ChunkReader chunks = new ChunkReader(
                new PackReader(plan.source().objects(), new ReadingTurns(reading.parallel())),
                backup.cluster().systemIdentifier(),
                plan.survey().packs(),
                planner.cpu());
        this.plainFiles = new PlainFiles(
                backup.cluster().segmentSize(),
                backup.redo(),
                ReplayedTablespaces.inOwnWal(plan.request().destination(), plan.survey()));
        this.stopped = new StoppedCluster(plan, clock);
        this.restorer = new FileRestorer(
                chunks,
                reading,
                backup.cluster().blockSize(),
                plan.source().pageDigests(),
                planner.cpu(),
                files,
                progress,
                plan.storedBytesOfStep());
    }

    /** Returns what this run has written so far. Called after {@link #run} has failed with {@link SourceLost}. */
    Unfinished unfinished() {
        return new Unfinished(marker, plan.places(), plan.survey());
    }

    /**
     * A restore. Returns what the user should know after it. Fails with {@link SourceLost} if the repository failed; after that nothing more
     * is written. The stages of {@code FileRestorer.out} run while {@link BackupFiles} writes.
     */
    List<Note> run(Function<RestorePlan, List<String>> closing) {
        keys = prepareKeys();
        try {
            findOldKeys();
            progress.expect(plan.bytes(), plan.steps());
            step(DIRECTORIES, deferred::takeBack);
            moveOldFilesAway();
            step(DIRECTORIES, this::markDirectories);
            step(DIRECTORIES, deferred::begin);
            giveUpStoppedCluster();
            step(DIRECTORIES, () -> {
                directories.makeSubdirectories();
                plan.old().wal().copyTo(plan.places(), plan.start(), moves, keys);
            });
            countReplaced();
            awaitDone(new BackupFiles(plan, directories, restorer, keys == null ? plainFiles : keys, reading, files)
                    .restore());
            step("the recovery settings", this::writeOwnFiles);
            Map<FilePath, byte[]> histories = new StandbyHistories(plan).read();
            step("the timeline history files", () -> directories.add(histories));
            step("the links", directories::makeLinks);
            step(DIRECTORIES, () -> directories.finish(keys));
            remarks.addAll(SERVER.of(deferred.divert(keys)));
            remarks.addAll(SERVER.of(closing.apply(plan)));
            step("global/pg_control", directories::publish);
            return remarks;
        } catch (SourceLost lost) {
            step("the files", directories::stopWriting);
            throw lost;
        } finally {
            if (keys != null) {
                keys.close();
            }
        }
    }

    private @Nullable RestoredKeys prepareKeys() {
        PlannedKeys planned = plan.keys();
        if (planned == null) {
            return null;
        }
        // The plan has these notes too, but it may be hours old, and the user starts the server next.
        remarks.addAll(ROUTINE.of(planned.notes()));
        try {
            return planned.preparation()
                    .keys(
                            new CaptureReader(
                                    plan.source().objects(),
                                    plan.draft().system().system()),
                            planned.found());
        } catch (StoreException | TidemarkException | CryptoException why) {
            throw new SourceLost(why);
        }
    }

    private void findOldKeys() {
        if (keys != null && plan.start() == DirectoryState.STOPPED_CLUSTER) {
            keys.findOnDisk(oldKeys.ofRelations(plan.places().root()));
        }
    }

    /** Renames the old cluster, or removes what an earlier restore has left, if the plan says so. */
    private void moveOldFilesAway() {
        if (before == null) {
            step(DIRECTORIES, this::makeRoom);
            if (plan.start() == DirectoryState.OTHER_BACKUP) {
                removeOtherRestore();
            }
        }
    }

    /** From here on, the cluster that {@code --delta} writes over cannot start any more. */
    private void giveUpStoppedCluster() {
        if (plan.start() == DirectoryState.STOPPED_CLUSTER) {
            step("global/pg_control", () -> remarks.addAll(SERVER.of(stopped.giveUp())));
            removeExtraFiles();
        }
    }

    private void makeRoom() throws IOException {
        List<String> moved = new ArrayList<>();
        moves = plan.old().makeRoom(plan.request().destination(), plan.places(), clock.instant(), moved);
        remarks.addAll(SERVER.of(moved));
    }

    private void writeOwnFiles() throws IOException {
        remarks.addAll(new OwnFiles(plan, directories.root(), clock).write());
        // The cluster that was there may be a restore that has not finished.
        Gate.remove(plan.directory());
        if (keys != null) {
            Path root = plan.places().root();
            remarks.addAll(SERVER.of(new RestoredKeyFiles(root, directories.root()).write(keys)));
        }
        plan.old().wal().announce(plan.places(), plan.survey(), directories::at);
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Runs a step on a thread for files, so that a disk that hangs cannot hold up an interrupt. No step begins after an interrupt. */
    private void step(String what, Step step) {
        awaitDone(writing(what, step));
    }

    private Mono<Void> writing(String what, Step step) {
        return Mono.<Void>fromCallable(() -> {
                    step.run();
                    return null;
                })
                .onErrorMap(IOException.class, e -> RestoreFailure.writing(what, e))
                .subscribeOn(files);
    }

    /**
     * Removes the files of an interrupted restore of another backup. Its marker stays until then, so that this step may be
     * interrupted as well.
     */
    private void removeOtherRestore() {
        step(DIRECTORIES, () -> {
            DirectoryCheck places = requireAsPlanned();
            InterruptedRestore.requireNothingElse(plan.places().root(), plan.survey());
            requireOutside(places);
        });
        removeExtraFiles();
    }

    private void requireOutside(DirectoryCheck check) {
        plan.places().outside().forEach(place -> check.outside(plan.places().root(), place));
    }

    /** Checks the data directory again, because a user may have read the plan for an hour. */
    private DirectoryCheck requireAsPlanned() throws IOException {
        RestoreMarker own = before == null ? null : before.marker();
        DirectoryCheck places =
                new DirectoryCheck(plan.request().destination(), plan.draft().backup(), marker, own);
        if (places.inRoot(plan.places().root()) != plan.start()) {
            throw new RefusedForSafety("'" + plan.places().root() + "' has changed since the plan was made");
        }
        return places;
    }

    private void markDirectories() throws IOException {
        DirectoryCheck places = requireAsPlanned();
        if (before != null && plan.start() == DirectoryState.OTHER_BACKUP) {
            before.remove();
        }
        if (plan.start() == DirectoryState.STOPPED_CLUSTER) {
            remarks.addAll(SERVER.of(stopped.saveWal(moves)));
        }
        requireOutside(places);
        directories.mark();
    }

    /** Removes what the backup does not have. */
    private void removeExtraFiles() {
        ExtraFiles extra = new ExtraFiles(
                plan.places(), plan.survey().directories().keySet(), plan.old().files());
        awaitDone(manifest()
                .ofType(StoredFile.class)
                .filter(plan.survey()::isRestored)
                .doOnNext(file -> extra.expect(file.path()))
                .onErrorMap(IOException.class, e -> RestoreFailure.writing(DIRECTORIES, e)));
        step(DIRECTORIES, extra::clear);
    }

    /** Finds the entries of the backup that are not written, because the old cluster's own take their place. */
    private void countReplaced() {
        if (!plan.old().files().isEmpty()) {
            awaitDone(manifest()
                    .ofType(ManifestLine.Entry.class)
                    .filter(entry -> plan.survey().isRestored(entry)
                            && plan.old().files().has(entry.path()))
                    .doOnNext(entry -> directories.replaced(entry.path())));
        }
    }

    private Flux<ManifestLine> manifest() {
        return BackupFiles.manifest(plan);
    }
}
