package io.tidemark.pipeline.restore.run;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.FileRestorer;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.PackOrder;
import io.tidemark.pipeline.restore.files.PlacedFile;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.SourceLost;
import io.tidemark.pipeline.restore.tde.FileChange;
import io.tidemark.sinks.FirstFailure;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Writes the files of a plan's backup into the restored directories, many at a time, and makes them durable.
 *
 * @param changes says what happens to each file on its way, such as pg_tde's encryption
 */
record BackupFiles(
        RestorePlan plan,
        RestoredDirectories directories,
        FileRestorer restorer,
        FileChange.Choice changes,
        RangeReading reading,
        Scheduler files) {
    private static final int SMALL_BYTES = 256 << 10;
    private static final int SMALL_FILES_IN_FLIGHT = 16;

    /** Relation files up to this size are put together in memory, a batch of them at a time. So the batches in flight take 16 MiB at most. */
    private static final int BATCHED_BYTES = 64 << 10;

    private static final int BATCH_FILES = 64;
    private static final int BATCHES_IN_FLIGHT = 4;
    private static final int BATCHES_SYNCED = 16;

    /**
     * Restores small and large files at the same time, so that both the disk and the processors are always busy. Small files
     * mostly wait for fsync, so many of them are written at once. Of large files, as many are written as the repository is read
     * in parallel.
     */
    Mono<Void> restore() {
        Mono<Void> small = PackOrder.of(files(file -> file.size() <= SMALL_BYTES), reading)
                .map(this::placed)
                .buffer(BATCH_FILES)
                .transform(sideBySide(batch -> restoreSmall(batch).thenReturn(batch), BATCHES_IN_FLIGHT, 1))
                .buffer(BATCHES_SYNCED)
                .transform(inTurn(this::sync, 1))
                .then();
        Mono<Void> large = files(file -> file.size() > SMALL_BYTES)
                .map(this::placed)
                .transform(sideBySide(
                        file -> restore(file).thenReturn(List.of(file)), reading.parallel(), reading.parallel()))
                .transform(inTurn(written -> sync(List.of(written)), 1))
                .then();
        return Mono.when(small, large);
    }

    private Flux<StoredFile> files(Predicate<StoredFile> which) {
        return manifest(plan)
                .filter(line -> line instanceof StoredFile)
                .cast(StoredFile.class)
                .filter(file -> plan.survey().isRestored(file)
                        && which.test(file)
                        && !plan.old().files().covers(file.path()));
    }

    private Mono<Void> restoreSmall(List<PlacedFile> batch) {
        Map<Boolean, List<PlacedFile>> together =
                batch.stream().collect(Collectors.partitioningBy(one -> isWrittenInBatch(one.file())));
        List<PlacedFile> whole = requireNonNull(together.get(true));
        return Mono.when(
                        whole.isEmpty() ? Mono.empty() : restorer.restoreAll(whole, changes),
                        Flux.fromIterable(requireNonNull(together.get(false)))
                                .transform(sideBySide(this::restore, SMALL_FILES_IN_FLIGHT / BATCHES_IN_FLIGHT)))
                .onErrorMap(FirstFailure::of);
    }

    /** {@code --delta} uses no batches, because it compares each file with the one that is already on the disk. */
    private boolean isWrittenInBatch(StoredFile file) {
        return file.relation() != null
                && file.size() <= BATCHED_BYTES
                && plan.start() != DirectoryState.STOPPED_CLUSTER
                && !plan.isLeftOut(file)
                && !plan.isDeferred(file);
    }

    /**
     * Makes many files durable at the same time: the file system then writes its metadata once for all of them, and not once
     * for each.
     */
    private Mono<Void> sync(List<List<PlacedFile>> written) {
        return Flux.fromIterable(written)
                .transform(sideBySide(
                        batch -> Mono.fromRunnable(() -> PlacedFile.syncAll(batch))
                                .subscribeOn(files),
                        BATCHES_SYNCED))
                .then();
    }

    static Flux<ManifestLine> manifest(RestorePlan plan) {
        return plan.draft().manifest().onErrorMap(Unreadable::isFromRepository, SourceLost::new);
    }

    private PlacedFile placed(StoredFile file) {
        FilePath path =
                file.path().equals(ManifestSurvey.CONTROL) ? RestoredDirectories.CONTROL_UNTIL_LAST : file.path();
        Places.Spot spot = plan.places().spot(path);
        return new PlacedFile(file, directories.at(spot.base()), spot.path());
    }

    private Mono<Void> restore(PlacedFile one) {
        return plan.isLeftOut(one.file()) || plan.isDeferred(one.file())
                ? restorer.leaveOut(one.file(), one.into(), one.path())
                : restorer.restore(one.file(), one.into(), one.path(), changes);
    }
}
