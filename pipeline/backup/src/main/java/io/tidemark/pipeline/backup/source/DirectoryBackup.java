package io.tidemark.pipeline.backup.source;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.Exclusions;
import io.tidemark.pipeline.backup.request.SourceFailure;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.backup.run.BackedUpCluster;
import io.tidemark.pipeline.backup.run.BackupRun;
import io.tidemark.pipeline.backup.run.ClusterGuard;
import io.tidemark.pipeline.backup.run.ClusterShape;
import io.tidemark.pipeline.backup.run.ClusterSource;
import io.tidemark.pipeline.backup.run.EncryptionDetector;
import io.tidemark.pipeline.backup.run.FileProgress.Pages;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Backs up the data directory of a stopped server. The steps are those of {@link OnlineBackup}, but the WAL that the copy needs
 * lies in the directory itself, and instead of a server's manifest a last look at the directory proves that nothing changed
 * meanwhile.
 */
public final class DirectoryBackup {
    private final BackupParts parts;
    private final Node node;
    private final List<Path> listed;

    /** @param listed further files and directories that the user wants in the backup */
    public DirectoryBackup(BackupParts parts, Node node, List<Path> listed) {
        this.listed = List.copyOf(listed);
        this.parts = parts;
        this.node = node;
    }

    /**
     * Returns what a backup would take, and writes nothing. Fails as {@link #run} does if the directory cannot be backed up.
     */
    public BackupPlan plan(Path directory) {
        return with(directory, source -> source.plan(header(source)));
    }

    /**
     * Backs the directory up.
     *
     * @return the backup, after it is durable in every required repository. Fails with {@code RefusedForSafety} if the server
     *     is not stopped or a file changes, with {@code UsageError} or {@code IntegrityFailed} for other faults of the
     *     directory, with {@code KeysFailed} if a file is encrypted under a key that pg_tde does not have, and with the error
     *     of a repository. A failed or cancelled backup has no manifest; {@code repair} removes its packs, unless the next
     *     backup continues with them
     */
    public BackupResult run(Path directory) {
        return with(directory, source -> {
            Instant began = parts.clock().instant();
            Header header = header(source);
            StoppedFinalCheck check = new StoppedFinalCheck(
                    source,
                    source.plan(header),
                    ConfigurationSearch.ofStopped(source.directory().root(), listed));
            parts.progress().expect(check.plan().bytes() + check.configuration().bytes());
            try (BackupRun run = begin(source, header)) {
                return run.take(new Source(run, check, began), began);
            }
        });
    }

    private BackupRun begin(BackupSource source, Header header) {
        PgControl control = source.directory().control();
        // A link counts even if it leads nowhere: perhaps the volume with the keys is not mounted.
        Path tde = source.directory().root().resolve(TdeFiles.DIRECTORY);
        Stopped stopped = new Stopped(Files.exists(tde, LinkOption.NOFOLLOW_LINKS));
        EncryptionDetector detector = new EncryptionDetector(
                source.keys(), control.blockSize(), control.segmentSize(), stopped, parts.events());
        SystemIdentifier system = header.cluster().systemIdentifier();
        // The segments among the files show whether the WAL is encrypted.
        ClusterGuard guard = new ClusterGuard(
                source.directory().root(), header.cluster().postgres(), shape(source), source.keys(), () -> false);
        return new BackupRun(parts, header.label(), system, node, detector, guard, control.blockSize());
    }

    private final class Source implements ClusterSource {
        private final BackupRun run;
        private final StoppedFinalCheck check;
        private final Header header;
        private final Instant began;

        Source(BackupRun run, StoppedFinalCheck check, Instant began) {
            this.run = run;
            this.check = check;
            this.header = check.header();
            this.began = began;
        }

        @Override
        public Optional<WalSegmentName> firstWal() {
            return Optional.of(WalSegmentName.of(
                    header.timeline(), header.redo(), header.cluster().segmentSize()));
        }

        @Override
        public BackedUpCluster cluster() {
            return BackedUpCluster.of(header);
        }

        @Override
        public Mono<Void> checks() {
            return histories(check.source(), header.cluster().systemIdentifier(), run.targets());
        }

        @Override
        public Mono<Void> keyFiles() {
            return parts.storeKeyFiles(check.keys(), header.cluster().systemIdentifier(), node, run.targets());
        }

        @Override
        public Flux<Piece> pieces() {
            return files(run, check.source())
                    .concatWith(
                            Flux.defer(() -> check.configuration().pieces(shape(check.source()), began, run.slots())));
        }

        @Override
        public End end() {
            List<String> warnings = Stream.concat(
                            check.configuration().warnings().stream(), check.plan().warnings().stream())
                    .limit(BackupPlan.MAX_WARNINGS)
                    .toList();
            return new End(check, warnings, null);
        }
    }

    /**
     * Stores the history files of the timelines that the directory's WAL is on. If a file is not there, the archiver has to
     * store it.
     */
    private Mono<Void> histories(BackupSource source, SystemIdentifier system, TargetSet set) {
        HistoryFiles histories = new HistoryFiles(system, node, parts.settings(), parts.clock(), parts.cpu());
        return Flux.just(source.wal().first(), source.wal().last())
                .distinct()
                .filter(timeline -> !timeline.equals(TimelineId.FIRST))
                .transform(inTurn(timeline -> {
                    Path file = source.directory().wal().resolve(timeline + ".history");
                    return blocking(() ->
                                    Files.exists(file) ? Optional.of(history(file)) : Optional.<ByteBuffer>empty())
                            .flatMap(Mono::justOrEmpty)
                            .flatMap(content -> histories.put(set, timeline, content, file.toString()));
                }))
                .then();
    }

    private static ByteBuffer history(Path file) throws IOException {
        try {
            return ByteBuffer.wrap(WholeFile.SMALL.bytes(file));
        } catch (WholeFile.TooLong e) {
            throw new IntegrityFailed(SystemWords.of(e), "copy it from the pg_wal of another server of the cluster", e);
        }
    }

    /** Nobody creates relations in a stopped directory: if a file's key is missing now, it will never appear. */
    private record Stopped(boolean hasTde) implements EncryptionDetector.Watch {
        @Override
        public Mono<Void> lookAgain(FilePath file) {
            return Mono.empty();
        }

        @Override
        public void keyless(FilePath file, KeysFailed why) {
            throw why;
        }
    }

    private Flux<Piece> files(BackupRun run, BackupSource source) {
        return Flux.using(
                        () -> new SourceReading(source.directory(), source.walk(this::leftOut), run.slots()),
                        reading -> Flux.<Piece>generate(sink -> {
                            try {
                                reading.next().ifPresentOrElse(sink::next, sink::complete);
                            } catch (IOException e) {
                                sink.error(SourceFailure.ofSource(e));
                            }
                        }),
                        reading -> closed(reading))
                .subscribeOn(parts.files());
    }

    private static ClusterShape shape(BackupSource source) {
        PgControl control = source.directory().control();
        return new ClusterShape(
                control.blockSize(),
                control.walBlockSize(),
                control.relationSegmentBlocks(),
                control.segmentSize(),
                Pages.BARE);
    }

    private void leftOut(String warning) {
        parts.events().report(Event.of(BackupEvent.NOT_BACKED_UP).with("what", warning));
    }

    /** Inspects the directory and reads pg_tde's keys in it, then does the work. The keys are wiped afterwards. */
    private <T> T with(Path path, Work<T> work) {
        try {
            DataDirectory directory = DataDirectory.inspect(path);
            Exclusions exclusions = parts.settings().excluded();
            if (!exclusions.paths().isEmpty()) {
                exclusions.requireKept(directory.root(), NeededFiles.in(directory.root(), listed));
            }
            try (SeenKeys keys =
                    parts.keys(new TdeDirectory(directory.root(), parts.files()), directory.root(), node)) {
                awaitDone(keys.look());
                parts.reportClosedKeys(keys);
                return work.on(BackupSource.of(directory, keys, exclusions));
            }
        } catch (IOException e) {
            throw SourceFailure.ofSource(e);
        }
    }

    private interface Work<T> {
        T on(BackupSource source) throws IOException;
    }

    private Header header(BackupSource source) {
        return source.header(parts.newLabel(), node);
    }

    private <T> Mono<T> blocking(Callable<T> work) {
        return Mono.fromCallable(work)
                .subscribeOn(parts.files())
                .onErrorMap(IOException.class, SourceFailure::ofSource);
    }

    private static void closed(SourceReading reading) {
        try {
            reading.close();
        } catch (IOException e) {
            throw SourceFailure.ofSource(e);
        }
    }
}
