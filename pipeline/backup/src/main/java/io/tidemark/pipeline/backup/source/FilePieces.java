package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.SourceFailure;
import io.tidemark.pipeline.backup.run.BackupRun;
import io.tidemark.pipeline.backup.run.ChunkEnd;
import io.tidemark.pipeline.backup.run.EarlierPages;
import io.tidemark.pipeline.backup.run.Evidence;
import io.tidemark.pipeline.backup.run.FileProgress;
import io.tidemark.pipeline.backup.run.PagePatch;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.run.Tally;
import io.tidemark.pipeline.backup.source.LiveReading.Part;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;
import io.tidemark.pipeline.postgres.BaseBackupMessage;
import io.tidemark.pipeline.postgres.BaseBackupMessage.TablespaceEntry;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.stage.Spill;
import io.tidemark.sinks.FirstFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Reads the files of a running server from its disk, with several threads, between pg_backup_start and pg_backup_stop. The
 * server itself sends only the content of the copy's {@code backup_label}; its manifest is written here, as the server would
 * write it.
 */
final class FilePieces implements ServerPieces {
    /**
     * How often the session that holds the backup is checked. This also keeps firewalls from closing it. If it is lost,
     * everything read so far is useless.
     */
    private static final Duration BEAT = Duration.ofSeconds(5);

    /** Counting looks at each file once more. A backup that ends sooner than this does without it. */
    private static final Duration UNTIL_COUNTING = Duration.ofSeconds(3);

    private static final Pattern TIMELINE = Pattern.compile("(?m)^START TIMELINE: ([0-9]{1,10})$");

    private final BackupParts parts;
    private final BackupRun run;
    private final ServerSession session;
    private final OnlineReading reading;
    private final Node node;
    private final Path root;
    private final CheckpointMode checkpoint;
    private final OnlineServer server;
    private final ServerManifestWriter text;
    private final SummarizedReading summaries;
    private final JoinedChecksum crc = new JoinedChecksum();
    /** Whether pages of the present file were not read. */
    private boolean inPart;

    /** @param root the server's data directory */
    FilePieces(
            BackupParts parts,
            BackupRun run,
            ServerSession session,
            OnlineReading reading,
            ServerManifest manifest,
            Node node,
            Path root,
            CheckpointMode checkpoint,
            SummarizedReading summaries) {
        this.summaries = summaries;
        this.parts = parts;
        this.run = run;
        this.session = session;
        this.reading = reading;
        this.node = node;
        this.root = root;
        this.checkpoint = checkpoint;
        this.server = session.server();
        this.text = new ServerManifestWriter(manifest, server);
    }

    @Override
    public Flux<Piece> pieces() {
        return Flux.usingWhen(
                        session.hold("tidemark " + run.label(), checkpoint)
                                .doOnSubscribe(subscription -> BackupEvent.tellCheckpoint(parts.events(), checkpoint)),
                        this::held,
                        HeldBackup::close)
                // The thread that asks for the next piece may be one that must not block on files.
                .subscribeOn(parts.files());
    }

    private Flux<Piece> held(HeldBackup held) {
        return whileAlive(
                        held,
                        blocking(() -> begun(held))
                                // The summaries may end on a thread of a store, which must not read files.
                                .flatMap(links ->
                                        summaries.begin(root, held.start()).then(blocking(() -> links)))
                                .flatMapMany(links -> withTotal(read(links))))
                .concatWith(Flux.defer(() -> held.stop()
                        .flatMapMany(
                                stopped -> blocking(() -> ended(held, stopped)).thenMany(Flux.empty()))))
                .concatWith(Flux.defer(reading::manifest));
    }

    /**
     * Passes the pieces on, and fails as soon as the session is lost. After the last piece, no question to the session is left
     * open.
     */
    private Flux<Piece> whileAlive(HeldBackup held, Flux<Piece> pieces) {
        Sinks.Empty<Void> read = Sinks.empty();
        Flux<Piece> beats = Flux.interval(BEAT, parts.cpu())
                .takeUntilOther(read.asMono())
                .onBackpressureDrop()
                .transform(inTurn(beat -> held.alive()))
                .thenMany(Flux.empty());
        return Flux.merge(
                        1,
                        pieces.doOnComplete(() -> {
                            var unused = read.tryEmitEmpty();
                        }),
                        beats)
                .onErrorMap(FirstFailure::of);
    }

    /** Returns the links of tablespaces, which come first. The copy's {@code tablespace_map} will name the same ones. */
    private List<Piece> begun(HeldBackup held) throws IOException {
        List<TablespaceEntry> entries = new ArrayList<>();
        try (DirectoryStream<Path> links = Files.newDirectoryStream(root.resolve("pg_tblspc"))) {
            for (Path link : links) {
                if (Files.isSymbolicLink(link)) {
                    entries.add(new TablespaceEntry(
                            Long.parseLong(link.getFileName().toString()),
                            Files.readSymbolicLink(link).toString(),
                            null));
                }
            }
        }
        return reading.beginFiles(new BaseBackupMessage.Begun(held.start(), server.timeline(), entries));
    }

    private Flux<Piece> read(List<Piece> links) {
        Tally tally = new Tally();
        return Flux.fromIterable(links)
                .concatWith(Flux.using(
                        this::open,
                        files -> parts(files)
                                .map(tally::enter)
                                .transform(sideBySideInOrder(
                                        part -> piece(files, part.item())
                                                .map(Summed::of)
                                                .map(part::with),
                                        readers(),
                                        1))
                                // The next steps write to the temporary file of the manifest.
                                .publishOn(parts.files(), 1)
                                .map(tally::leave)
                                .doOnComplete(tally::requireAll)
                                .concatWith(blocking(() -> Summed.of(control(files))))
                                .map(this::listed),
                        files -> closed(files)));
    }

    /** Half as many readers as chunks in flight, because a chunk that was read waits for a free processor. */
    private int readers() {
        return Math.max(1, parts.settings().chunksInFlight() / 2);
    }

    private LiveReading open() throws IOException {
        return new LiveReading(walk(this::leftOut), server.shape(), reading.torn(), run.slots(), new Unchanged());
    }

    /** Adds up the sizes of all files beside the reading, so that the progress can be shown in percent. */
    private Flux<Piece> withTotal(Flux<Piece> pieces) {
        return Flux.using(
                () -> Mono.delay(UNTIL_COUNTING, parts.cpu())
                        .publishOn(parts.files())
                        .subscribe(late -> count()),
                counting -> pieces,
                Disposable::dispose);
    }

    private void count() {
        long bytes = 0;
        try (SourceWalk walk = walk(warning -> {})) {
            for (Optional<SourceWalk.Found> next = walk.next(); next.isPresent(); next = walk.next()) {
                bytes += next.get().entry() instanceof SourceFile file
                        ? file.stat().size()
                        : 0;
            }
            parts.progress().expect(bytes);
        } catch (IOException | UncheckedIOException | TidemarkException metByTheReadingToo) {
            // The progress is shown without a total.
        }
    }

    private final class Unchanged implements LiveReading.Earlier {
        @Override
        public EarlierPages.@Nullable Untouched untouched(SourceFile file) {
            ManifestLine.Seen seen = file.stat().seen(0);
            return seen == null
                    ? null
                    : run.earlier().untouched(node, file.path(), file.stat().size(), seen);
        }

        @Override
        public @Nullable PagePatch unchanged(FileProgress file, long position, int length) {
            return summaries.unchanged(file, position, length);
        }
    }

    private SourceWalk walk(Consumer<String> warnings) throws IOException {
        String version = "PG_" + server.postgres() + "_" + PgControl.read(root).catalogVersion();
        return new SourceWalk.Running(
                root, reading.tablespaces(), version, parts.settings().excluded(), warnings, run::skipped);
    }

    private void leftOut(String warning) {
        reading.noted(warning);
        parts.events().report(Event.of(BackupEvent.NOT_BACKED_UP).with("what", warning));
    }

    private static Flux<Part> parts(LiveReading files) {
        return Flux.generate(sink -> {
            try {
                files.next().ifPresentOrElse(sink::next, sink::complete);
            } catch (IOException e) {
                sink.error(SourceFailure.ofSource(e));
            }
        });
    }

    private Mono<Piece> piece(LiveReading files, Part part) {
        if (part instanceof Part.Known known) {
            return Mono.just(known.piece());
        }
        if (!(part instanceof Part.Stretch stretch)) {
            return blocking(() -> files.read(part));
        }
        return summaries
                .patch(stretch.file().progress(), stretch.position(), stretch.length())
                .flatMap(patch -> blocking(() -> files.read(stretch, patch)))
                .switchIfEmpty(blocking(() -> files.read(stretch)));
    }

    /**
     * Reads the control file, after all others: that of a standby says how far replay must come before the copy is consistent.
     */
    private Piece control(LiveReading files) throws IOException {
        Chunk control = files.control(root);
        reading.headerFiles()
                .keep(HeaderFiles.CONTROL, ByteBuffer.wrap(control.slot().plain(), 0, control.length()));
        return control;
    }

    /** A piece with the CRC-32C of each of its parts, which the thread that has read them computes. It is 0 unless the part is a whole chunk. */
    private record Summed(Piece piece, List<Integer> checksums) {
        static Summed of(Piece piece) {
            return new Summed(
                    piece,
                    piece.pieces().stream()
                            .map(one -> one instanceof Chunk chunk && chunk.patch() == null
                                    ? JoinedChecksum.of(chunk.slot().plain(), chunk.length())
                                    : 0)
                            .toList());
        }
    }

    /** Adds each file to the manifest, with the checksum of what was read. Sees the pieces in their order. */
    private Piece listed(Summed read) {
        Iterator<Integer> checksums = read.checksums().iterator();
        read.piece().pieces().forEach(piece -> listed(piece, checksums.next()));
        return read.piece();
    }

    private void listed(Piece piece, int checksum) {
        if (piece instanceof Chunk chunk) {
            inPart |= chunk.patch() != null;
            crc.append(checksum, chunk.length());
            if (chunk.end() == ChunkEnd.OF_FILE) {
                SourceFile file = chunk.file().file();
                long size = file.stat().size();
                int ofFile = crc.take();
                Evidence content = inPart ? new Evidence.Sized(size) : new Evidence.Sent(size, ofFile);
                inPart = false;
                chunk.file().ended(content);
                list(file, content);
            }
        } else if (piece instanceof Piece.Untouched untouched) {
            list(untouched.file(), untouched.evidence());
        } else if (piece instanceof Piece.Bare bare && bare.entry() instanceof SourceFile file) {
            list(file, Evidence.Sent.NOTHING);
        }
    }

    private void list(SourceFile file, Evidence content) {
        try {
            if (content instanceof Evidence.Sent whole) {
                text.file(file.path(), file.stat().modified(), whole);
            } else {
                text.file(file.path(), file.stat().modified(), (Evidence.Sized) content);
            }
        } catch (IOException e) {
            throw Spill.failure(e);
        }
    }

    private @Nullable Void ended(HeldBackup held, HeldBackup.Stopped stopped) throws IOException {
        keep(HeaderFiles.BACKUP_LABEL, stopped.label());
        if (stopped.tablespaceMap() != null) {
            keep(HeaderFiles.TABLESPACE_MAP, stopped.tablespaceMap());
        }
        requireSameTablespaces(stopped.tablespaceMap() == null ? "" : stopped.tablespaceMap());
        requireTimeline(stopped.label());
        TimelineId timeline = timeline();
        reading.accept(new BaseBackupMessage.Ended(stopped.stop(), timeline));
        text.end(timeline, held.start(), stopped.stop());
        return null;
    }

    private void keep(FilePath path, String content) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
        reading.headerFiles().keep(path, bytes);
        text.file(
                path, parts.clock().instant(), reading.headerFiles().sent(path).orElseThrow());
    }

    /** Refuses a standby that followed its primary to a new timeline before the backup began. */
    private void requireTimeline(String label) {
        Matcher said = TIMELINE.matcher(label);
        if (!said.find() || Long.parseLong(said.group(1)) != server.timeline().number()) {
            throw new PostgresFailed(
                    server.where() + " was on timeline " + server.timeline().number()
                            + ", and its backup_label says another one: nothing was published",
                    "start the backup again");
        }
    }

    /**
     * Returns the timeline at the end of the backup. A primary stays on its timeline; a standby may have followed its primary
     * to the next one.
     */
    private TimelineId timeline() throws IOException {
        if (server.origin() == BackupOrigin.PRIMARY) {
            return server.timeline();
        }
        long replayed = PgControl.read(root).minRecoveryTimeline();
        return replayed == 0 ? server.timeline() : TimelineId.of(replayed);
    }

    /**
     * The server listed its tablespaces when the backup began, and Tidemark listed them a moment later. Refuses the backup if
     * the lists differ.
     */
    private void requireSameTablespaces(String map) {
        TreeSet<Long> read = new TreeSet<>();
        reading.tablespaces().forEach(tablespace -> read.add(tablespace.oid()));
        TreeSet<Long> said = HeaderFiles.tablespaces(map);
        if (!read.equals(said)) {
            throw new RefusedForSafety(
                    "a tablespace was created or dropped just as the backup began: " + read
                            + " were read, and the server says " + said,
                    "start the backup again");
        }
    }

    private <T> Mono<T> blocking(Callable<T> work) {
        return Mono.fromCallable(work)
                .subscribeOn(parts.files())
                .onErrorMap(IOException.class, SourceFailure::ofSource);
    }

    private static void closed(LiveReading files) {
        try {
            files.close();
        } catch (IOException e) {
            throw SourceFailure.ofSource(e);
        }
    }
}
