package io.tidemark.pipeline.backup.source;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.run.ChunkSlot;
import io.tidemark.pipeline.backup.run.Evidence;
import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceDirectory;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceLink;
import io.tidemark.pipeline.backup.run.TornPages;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.BaseBackupMessage;
import io.tidemark.pipeline.postgres.BaseBackupMessage.TablespaceEntry;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.LinkTarget;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import io.tidemark.pipeline.repository.stage.Spill;
import io.tidemark.pipeline.repository.stage.tar.TarEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Turns the messages of a base backup into pieces. Cuts the archives into chunks, keeps the server's manifest and returns it at
 * the end as a file of the backup, and remembers what the header of our own manifest needs. For one thread at a time.
 */
final class OnlineReading implements AutoCloseable {
    private final OnlineServer server;
    private final ConcurrentLinkedQueue<ChunkSlot> slots;
    private final Clock clock;
    private final ServerManifest manifest;
    private final HeaderFiles headerFiles = new HeaderFiles();
    private final List<Tablespace> tablespaces = new ArrayList<>();
    private final Map<String, FilePath> archives = new HashMap<>();
    private final List<String> notices = new ArrayList<>();
    private BaseBackupMessage.@Nullable Begun begun;
    private BaseBackupMessage.@Nullable Ended ended;
    private @Nullable TornPages torn;
    private @Nullable TarPieces archive;
    private boolean mainBegun;

    /** The buffers that are on their way to {@link #accept}. After a cancellation, Reactor's queues do not reliably discard each one once. */
    private final Queue<ByteBuf> expected = new ConcurrentLinkedQueue<>();

    /** The data that is being cut. Guarded by this object, because a cancellation releases it from another thread. */
    private @Nullable ByteBuf held;

    private volatile boolean closed;

    OnlineReading(OnlineServer server, ConcurrentLinkedQueue<ChunkSlot> slots, Clock clock, ServerManifest manifest) {
        this.server = server;
        this.slots = slots;
        this.clock = clock;
        this.manifest = manifest;
    }

    /**
     * Returns the pieces in a message. They are made one by one when asked for; all must be taken before the next message is
     * passed.
     *
     * @param message given; its data are released at the latest when this object is closed
     */
    Iterable<Piece> accept(BaseBackupMessage message) {
        if (message instanceof BaseBackupMessage.Data data) {
            return data(data);
        }
        if (message instanceof BaseBackupMessage.Begun start) {
            return begin(start);
        }
        if (message instanceof BaseBackupMessage.ArchiveBegun next) {
            endArchive();
            archive = archive(next.name());
        } else if (message instanceof BaseBackupMessage.ManifestBegun) {
            endArchive();
        } else if (message instanceof BaseBackupMessage.Noticed noticed) {
            notices.add(noticed.notice().severity() + ": " + noticed.notice().message());
        } else if (message instanceof BaseBackupMessage.Ended stop) {
            endArchive();
            ended = stop;
        }
        return List.of();
    }

    /** Begins a backup whose files Tidemark reads itself, so that no archives will arrive. Returns the links of tablespaces. */
    List<Piece> beginFiles(BaseBackupMessage.Begun start) {
        List<Piece> links = begin(start);
        archives.clear();
        mainBegun = true;
        return links;
    }

    /** Remembers a warning for the report. */
    void noted(String warning) {
        notices.add(warning);
    }

    /** Returns the server's manifest, chunk by chunk. Called after the last message. */
    Flux<Piece> manifest() {
        return Flux.<Piece, Boolean>generate(() -> Boolean.FALSE, (begunToRead, sink) -> {
            try {
                if (!begunToRead) {
                    requireWhole();
                    manifest.end();
                }
                manifest.next(server.shape(), clock.instant(), slots).ifPresentOrElse(sink::next, sink::complete);
            } catch (IOException e) {
                sink.error(Spill.failure(e));
            }
            return Boolean.TRUE;
        });
    }

    BaseBackupMessage.Begun begun() {
        if (begun == null) {
            throw new IntegrityFailed("the server sent no start of the backup");
        }
        return begun;
    }

    BaseBackupMessage.Ended ended() {
        if (ended == null) {
            throw new IntegrityFailed("the server sent no end of the backup");
        }
        return ended;
    }

    /**
     * Returns the WAL segments without which the backup cannot be restored.
     *
     * @throws PostgresFailed if the server changed its timeline during the backup
     */
    WalArrival.Span wal() {
        TimelineId timeline = begun().timeline();
        if (!timeline.equals(ended().timeline())) {
            throw new PostgresFailed(
                    server.where() + " went from timeline " + timeline.number() + " to "
                            + ended().timeline().number() + " during the backup: nothing was published",
                    "start the backup again");
        }
        WalSegmentName last = WalSegmentName.of(timeline, ended().stop(), server.segmentSize());
        boolean endsBefore = last.start(server.segmentSize()).equals(ended().stop());
        return new WalArrival.Span(
                WalSegmentName.of(timeline, begun().start(), server.segmentSize()),
                endsBefore ? last.previous(server.segmentSize()) : last);
    }

    TornPages torn() {
        if (torn == null) {
            throw new IllegalStateException("pages before the start of the backup");
        }
        return torn;
    }

    HeaderFiles headerFiles() {
        return headerFiles;
    }

    /** Returns the tablespaces that are links, sorted by oid. */
    List<Tablespace> tablespaces() {
        return List.copyOf(tablespaces);
    }

    /** Returns the server's warnings. */
    List<String> notices() {
        return List.copyOf(notices);
    }

    /** Takes over the buffer of a message that will be passed to {@link #accept}, in the same order. Does not block. */
    void expect(BaseBackupMessage message) {
        if (message instanceof BaseBackupMessage.Data data) {
            expected.add(data.data());
            if (closed) {
                releaseExpected();
            }
        }
    }

    private void releaseExpected() {
        for (ByteBuf left = expected.poll(); left != null; left = expected.poll()) {
            left.release();
        }
    }

    /** May be called from any thread at any time; afterwards nothing more is cut. */
    @Override
    public synchronized void close() {
        closed = true;
        releaseExpected();
        release();
    }

    private synchronized void release() {
        ByteBuf last = held;
        held = null;
        if (last != null) {
            last.release();
        }
    }

    private List<Piece> begin(BaseBackupMessage.Begun start) {
        if (begun != null) {
            throw new IntegrityFailed("the server started the backup twice");
        }
        begun = start;
        torn = new TornPages(start.start());
        List<Piece> links = new ArrayList<>();
        for (TablespaceEntry entry : start.tablespaces()) {
            if (entry.oid() != null) {
                links.add(tablespace(entry.oid(), entry.location() == null ? "" : entry.location()));
            }
        }
        tablespaces.sort((one, other) -> Long.compare(one.oid(), other.oid()));
        return links;
    }

    /**
     * Returns the entry of a tablespace in {@code pg_tblspc}. PostgreSQL does not send these links if it was asked for a
     * tablespace_map. A relative location belongs to an in-place tablespace, which is a directory.
     */
    private Piece tablespace(long oid, String location) {
        FilePath path = HeaderFiles.TABLESPACES.child(Long.toString(oid));
        if (archives.put(oid + ".tar", path) != null) {
            throw new IntegrityFailed("the server names tablespace " + oid + " twice");
        }
        FileStat directory = FileStat.ofServer(
                TarEntry.Kind.DIRECTORY, server.directoryMode().bits(), 0, clock.instant());
        if (!location.startsWith("/")) {
            return new Piece.Bare(new SourceDirectory(path, directory), Evidence.Sent.NOTHING);
        }
        manifest.exclusions()
                .requireKept(server.dataDirectory().orElse(null), Map.of(Path.of(location), "a tablespace"));
        LinkTarget target = LinkTarget.ofBytes(location.getBytes(StandardCharsets.UTF_8));
        tablespaces.add(new Tablespace(oid, target, server.inside(location), server.directoryMode()));
        FileStat link = FileStat.ofServer(TarEntry.Kind.LINK, 0, 0, clock.instant());
        return new Piece.Bare(new SourceLink(path, link, target), Evidence.Sent.NOTHING);
    }

    private TarPieces archive(String name) {
        FilePath prefix = archives.remove(name);
        boolean main = name.equals("base.tar") && !mainBegun;
        if (prefix == null && !main) {
            throw new IntegrityFailed("the server sends an archive that it has not announced: '" + name + "'");
        }
        mainBegun |= main;
        return new TarPieces(
                name + " of " + server.where(),
                prefix,
                server.shape(),
                torn(),
                headerFiles,
                slots,
                manifest.exclusions());
    }

    private void endArchive() {
        TarPieces last = archive;
        archive = null;
        if (last != null) {
            last.requireEnd();
        }
    }

    private void requireWhole() {
        ended();
        if (!mainBegun || !archives.isEmpty()) {
            throw new IntegrityFailed("the server did not send " + (mainBegun ? archives.keySet() : "base.tar"));
        }
    }

    private synchronized Iterable<Piece> data(BaseBackupMessage.Data data) {
        if (closed) {
            return List.of();
        }
        held = expected.remove();
        TarPieces into = archive;
        if (into == null) {
            try {
                manifest.add(data.data().nioBuffer());
            } catch (IOException e) {
                throw Spill.failure(e);
            } finally {
                release();
            }
            return List.of();
        }
        ByteBuffer bytes = data.data().nioBuffer();
        return () -> new Pieces(into, bytes);
    }

    /** Returns the next piece in the held data, and releases the data after the last piece. */
    private synchronized Optional<Piece> cut(TarPieces from, ByteBuffer bytes) {
        if (held == null) {
            return Optional.empty();
        }
        Optional<Piece> next = from.next(bytes);
        if (next.isEmpty()) {
            release();
        }
        return next;
    }

    /** Cuts only when asked. Otherwise many small files in one message would take a slot each at the same time. */
    private final class Pieces implements Iterator<Piece> {
        private final TarPieces from;
        private final ByteBuffer bytes;
        private @Nullable Piece next;

        Pieces(TarPieces from, ByteBuffer bytes) {
            this.from = from;
            this.bytes = bytes;
        }

        @Override
        public boolean hasNext() {
            if (next == null) {
                next = cut(from, bytes).orElse(null);
            }
            return next != null;
        }

        @Override
        public Piece next() {
            Piece piece = hasNext() ? next : null;
            if (piece == null) {
                throw new NoSuchElementException();
            }
            next = null;
            return piece;
        }
    }
}
