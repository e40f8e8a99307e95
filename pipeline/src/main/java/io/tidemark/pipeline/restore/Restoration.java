package io.tidemark.pipeline.restore;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.FilePath;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.catalog.pack.PackReader;
import io.tidemark.pipeline.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.directory.DirectoryCheck;
import io.tidemark.pipeline.restore.directory.InterruptedRestore;
import io.tidemark.pipeline.restore.directory.Moves;
import io.tidemark.pipeline.restore.directory.OldKeys;
import io.tidemark.pipeline.restore.directory.RestoreMarker;
import io.tidemark.pipeline.restore.directory.StoppedCluster;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.files.ChunkReader;
import io.tidemark.pipeline.restore.files.FileRestorer;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoredKeyFiles;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.plan.ManifestSurvey;
import io.tidemark.pipeline.restore.plan.PlannedKeys;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.server.OwnFiles;
import io.tidemark.pipeline.restore.server.ReplayedTablespaces;
import io.tidemark.pipeline.restore.tde.FileChange;
import io.tidemark.pipeline.restore.tde.RestoredKeys;
import io.tidemark.pipeline.tde.CaptureReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Carries out one plan, with the files of one repository. One use.
 * <ol>
 * <li>Makes room: renames the old cluster, or removes what an earlier restore or the stopped cluster has left, if the plan says
 * so.
 * <li>Writes a {@link RestoreMarker} into every directory. It says that a restore is not finished here.
 * <li>{@link FileRestorer} writes every file of the backup. {@code pg_control} gets another name for now.
 * <li>Writes the recovery settings, {@code backup_label} and {@code recovery.signal}.
 * <li>Makes the links to tablespaces, and makes every directory durable.
 * <li>Gives {@code pg_control} its name, and removes the markers.
 * </ol>
 *
 * <p>PostgreSQL does not start without {@code pg_control}. So nobody can start an interrupted restore and take it for a whole
 * cluster.
 */
final class Restoration {
    private static final int SMALL_BYTES = 256 << 10;
    private static final int SMALL_FILES_IN_FLIGHT = 16;
    private static final int SMALL_FILES_SYNCED = 1024;

    private final RestorePlan plan;
    private final @Nullable Unfinished before;
    private final RestoreMarker marker;
    private final Progress progress;
    private final Clock clock;
    private final Scheduler files;
    private final Restore.Reading reading;
    private final OldKeys oldKeys;
    private final RestoredDirectories directories;
    private final FileRestorer restorer;
    private final FileChange.Choice plainFiles;
    private Moves moves = new Moves();
    private final StoppedCluster stopped;
    /** Null before files are written, and for a cluster that pg_tde does not encrypt. */
    private @Nullable RestoredKeys keys;
    /** What the user should know after the restore. Each step adds to it. */
    private final List<String> remarks = new ArrayList<>();

    /**
     * @param before what this restore has already written with the plan of a repository that failed; null if nothing is written
     *     yet
     */
    Restoration(
            RestorePlan plan,
            @Nullable Unfinished before,
            Progress progress,
            Restore.Reading reading,
            OldKeys oldKeys,
            Clock clock,
            Scheduler cpu,
            Scheduler files) {
        this.plan = plan;
        this.before = before;
        // truncated as in the file, so that a marker that is read again equals this one
        this.marker = new RestoreMarker(
                plan.backup(),
                plan.places().root().toString(),
                clock.instant().truncatedTo(ChronoUnit.MICROS),
                plan.request().onto());
        this.directories = new RestoredDirectories(plan, marker);
        this.progress = progress;
        this.clock = clock;
        this.files = files;
        this.reading = reading;
        this.oldKeys = oldKeys;
        ManifestLine.Header backup = plan.draft().backup();
        ChunkReader chunks = new ChunkReader(
                new PackReader(plan.source().objects(), new ReadingTurns(reading.parallel())),
                backup.cluster().systemIdentifier(),
                plan.survey().packs(),
                cpu);
        this.plainFiles = FileChange.Choice.ofPlainFiles(
                backup.cluster().segmentSize(),
                backup.redo(),
                ReplayedTablespaces.inOwnWal(plan.request(), plan.survey()));
        this.stopped = new StoppedCluster(plan, clock);
        this.restorer = new FileRestorer(
                chunks,
                reading,
                backup.cluster().blockSize(),
                plan.source().pageDigests(),
                cpu,
                files,
                progress,
                plan.storedBytesOfStep());
    }

    /** Returns what this run has written so far. Called after {@link #run} has failed with {@link SourceLost}. */
    Unfinished unfinished() {
        return new Unfinished(marker, plan.places(), plan.survey());
    }

    /**
     * Emits what the user should know after the restore. Fails with {@link SourceLost} if the repository failed; after that
     * nothing more is written.
     */
    Mono<List<String>> run() {
        PlannedKeys planned = plan.keys();
        if (planned == null) {
            return carryOut();
        }
        CaptureReader captures =
                new CaptureReader(plan.source().objects(), plan.draft().system().system());
        return Mono.usingWhen(
                planned.preparation().keys(captures, planned.found()).onErrorMap(SourceLost::isWhy, SourceLost::new),
                made -> {
                    keys = made;
                    // repeated from the plan, which may be hours old: the user starts the server next
                    remarks.addAll(planned.notes());
                    return (plan.start() == TargetDirectory.Start.STOPPED_CLUSTER
                                    ? oldKeys.ofRelations(plan.places().root()).doOnNext(made::findOnDisk)
                                    : Mono.empty())
                            .then(Mono.defer(this::carryOut));
                },
                made -> Mono.fromRunnable(made::close));
    }

    private Mono<List<String>> carryOut() {
        progress.expect(plan.bytes(), plan.steps());
        return step("the directories", this::makeRoom)
                .then(Mono.defer(this::removeOtherRestore))
                .then(step("the directories", this::markDirectories))
                .then(Mono.defer(this::clearStoppedCluster))
                .then(step("the directories", this::makeDirectories))
                .then(Mono.defer(this::countReplaced))
                .then(Mono.defer(this::restoreFiles))
                .then(step("the recovery settings", this::writeOwnFiles))
                .then(step("the links", directories::makeLinks))
                .then(step("the directories", () -> directories.finish(keys)))
                .then(step("global/pg_control", directories::publish))
                .then(Mono.fromSupplier(() -> List.copyOf(remarks)))
                .onErrorResume(
                        SourceLost.class,
                        lost -> step("the files", directories::stopWriting).then(Mono.error(lost)));
    }

    private void writeOwnFiles() throws IOException {
        for (String line : new OwnFiles(plan, directories.root(), clock).write()) {
            remarks.add("taken out of postgresql.auto.conf: " + line);
        }
        if (keys != null) {
            Path root = plan.places().root();
            remarks.addAll(new RestoredKeyFiles(root, directories.root()).write(keys));
        }
        plan.old().wal().announce(plan, directories::at);
    }

    private interface Step {
        void run() throws IOException;
    }

    private Mono<Void> step(String what, Step step) {
        return Mono.<Void>fromCallable(() -> {
                    step.run();
                    return null;
                })
                .onErrorMap(IOException.class, e -> RestoreFailure.writing(what, e))
                .subscribeOn(files);
    }

    private void makeRoom() throws IOException {
        if (before == null) {
            moves = plan.old().makeRoom(plan.request(), plan.places(), clock.instant(), remarks);
        }
    }

    /**
     * Removes the files of an interrupted restore of another backup. Its marker stays until then, so that this step may be
     * interrupted as well.
     */
    private Mono<Void> removeOtherRestore() {
        if (plan.start() != TargetDirectory.Start.OTHER_BACKUP || before != null) {
            return Mono.empty();
        }
        return step("the directories", () -> {
                    DirectoryCheck places = requireAsPlanned();
                    InterruptedRestore.requireNothingElse(plan.places().root(), plan.survey());
                    for (LinkedDirectory place : plan.places().outside()) {
                        places.outside(plan.places().root(), place);
                    }
                })
                .then(stopped.clear(manifest(), files)
                        .onErrorMap(IOException.class, e -> RestoreFailure.writing("the directories", e)));
    }

    /** Checks the data directory again, because a user may have read the plan for an hour. */
    private DirectoryCheck requireAsPlanned() throws IOException {
        RestoreMarker own = before == null ? null : before.marker();
        DirectoryCheck places = new DirectoryCheck(plan.request(), plan.draft().backup(), marker, own);
        if (places.inRoot(plan.places().root()) != plan.start()) {
            throw new RefusedForSafety("'" + plan.places().root() + "' has changed since the plan was made");
        }
        return places;
    }

    private void markDirectories() throws IOException {
        DirectoryCheck places = requireAsPlanned();
        if (before != null && plan.start() == TargetDirectory.Start.OTHER_BACKUP) {
            before.remove();
        }
        if (plan.start() == TargetDirectory.Start.STOPPED_CLUSTER) {
            remarks.addAll(stopped.saveWal(moves));
        }
        for (LinkedDirectory place : plan.places().outside()) {
            places.outside(plan.places().root(), place);
        }
        directories.mark();
    }

    private Mono<Void> clearStoppedCluster() {
        if (plan.start() != TargetDirectory.Start.STOPPED_CLUSTER) {
            return Mono.empty();
        }
        return step("global/pg_control", () -> remarks.addAll(stopped.giveUp()))
                .then(stopped.clear(manifest(), files)
                        .onErrorMap(IOException.class, e -> RestoreFailure.writing("the directories", e)));
    }

    private void makeDirectories() throws IOException {
        directories.makeSubdirectories();
        plan.old().wal().copyTo(plan, moves, keys);
    }

    /** Finds the entries of the backup that are not written, because the old cluster's own take their place. */
    private Mono<Void> countReplaced() {
        return plan.old().files().isEmpty()
                ? Mono.empty()
                : manifest()
                        .ofType(ManifestLine.Entry.class)
                        .filter(entry -> plan.survey().isRestored(entry)
                                && plan.old().files().has(entry.path()))
                        .doOnNext(entry -> directories.replaced(entry.path()))
                        .then();
    }

    /**
     * Restores small and large files at the same time, so that both the disk and the processors are always busy. Small files
     * mostly wait for fsync, so many of them are written at once. Of large files, as many are written as the repository is read
     * in parallel.
     */
    private Mono<Void> restoreFiles() {
        return Mono.when(
                restoreFiles(file -> file.size() <= SMALL_BYTES, SMALL_FILES_IN_FLIGHT, SMALL_FILES_SYNCED),
                restoreFiles(file -> file.size() > SMALL_BYTES, reading.parallel(), 1));
    }

    private Mono<Void> restoreFiles(Predicate<StoredFile> which, int inFlight, int syncedTogether) {
        return manifest()
                .filter(line -> line instanceof StoredFile)
                .cast(StoredFile.class)
                .filter(file -> plan.survey().isRestored(file)
                        && which.test(file)
                        && !plan.old().files().covers(file.path()))
                .flatMap(this::restoreFile, inFlight, inFlight)
                .buffer(syncedTogether)
                .transform(inTurn(this::sync, 1))
                .then();
    }

    /**
     * Makes many files durable at the same time: the file system then writes its metadata once for all of them, and not once
     * for each.
     */
    private Mono<Void> sync(List<Places.Spot> written) {
        return Flux.fromIterable(written)
                .flatMap(
                        spot -> step(
                                spot.path().toString(),
                                () -> directories.at(spot.base()).sync(spot.path())),
                        SMALL_FILES_IN_FLIGHT)
                .then();
    }

    private Flux<ManifestLine> manifest() {
        SystemIdentifier system = plan.draft().system().system();
        return new CatalogReader(plan.source())
                .manifest(system, plan.backup())
                .onErrorMap(SourceLost::isWhy, SourceLost::new);
    }

    private Mono<Places.Spot> restoreFile(StoredFile file) {
        FilePath path =
                file.path().equals(ManifestSurvey.CONTROL) ? RestoredDirectories.CONTROL_UNTIL_LAST : file.path();
        Places.Spot spot = plan.places().spot(path);
        Mono<Void> written = plan.databases().isLeftOut(file.path())
                ? restorer.leaveOut(file, directories.at(spot.base()), spot.path())
                : restorer.restore(file, directories.at(spot.base()), spot.path(), keys == null ? plainFiles : keys);
        return written.thenReturn(spot);
    }
}
