package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.request.Exclusions;
import io.tidemark.pipeline.backup.run.ChunkSlot;
import io.tidemark.pipeline.backup.run.ClusterShape;
import io.tidemark.pipeline.backup.run.Evidence;
import io.tidemark.pipeline.backup.run.FileCut;
import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.SourceEntry;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceDirectory;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.run.TornPages;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.stage.tar.TarEntry;
import io.tidemark.pipeline.repository.stage.tar.TarStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Cuts one archive of a base backup into pieces while it arrives. The files {@code backup_label} and {@code tablespace_map},
 * which a restore writes itself, and the control file are kept for the manifest's header. For one thread at a time.
 */
final class TarPieces {
    private final String where;
    private final @Nullable FilePath prefix;
    private final ClusterShape shape;
    private final TornPages torn;
    private final HeaderFiles headerFiles;
    private final ConcurrentLinkedQueue<ChunkSlot> slots;
    private final Exclusions exclusions;
    private final TarStream tar;
    private @Nullable FileCut file;
    private @Nullable FilePath keeping;
    private long keepingLeft;
    private boolean skips;

    /**
     * @param where name of the archive for messages
     * @param prefix path of the archive's directory in the backup; null for the data directory itself
     * @param slots free memory for chunks
     */
    TarPieces(
            String where,
            @Nullable FilePath prefix,
            ClusterShape shape,
            TornPages torn,
            HeaderFiles headerFiles,
            ConcurrentLinkedQueue<ChunkSlot> slots,
            Exclusions exclusions) {
        this.where = where;
        this.prefix = prefix;
        this.shape = shape;
        this.torn = torn;
        this.headerFiles = headerFiles;
        this.slots = slots;
        this.exclusions = exclusions;
        this.tar = new TarStream(where);
    }

    /** Returns the next piece in the bytes; empty if all bytes are used up. */
    Optional<Piece> next(ByteBuffer in) {
        while (true) {
            switch (tar.next(in)) {
                case NOTHING -> {
                    return Optional.empty();
                }
                case ENTRY -> {
                    Piece piece = begun(tar.entry());
                    if (piece != null) {
                        return Optional.of(piece);
                    }
                }
                case CONTENT -> {
                    Chunk chunk = content(in);
                    if (chunk != null) {
                        return Optional.of(chunk);
                    }
                }
            }
        }
    }

    /** @throws IntegrityFailed if the archive is not complete */
    void requireEnd() {
        tar.requireEnd();
    }

    private @Nullable Piece begun(TarEntry entry) {
        FilePath path = path(entry);
        // The server does not know backup.exclude and sends all files, so the excluded ones are skipped here.
        skips = entry.kind() == TarEntry.Kind.DIRECTORY ? exclusions.coverParentOf(path) : exclusions.cover(path);
        if (skips) {
            return null;
        }
        FileStat stat =
                FileStat.ofServer(entry.kind(), entry.mode(), entry.size(), Instant.ofEpochSecond(entry.modified()));
        return switch (entry.kind()) {
            case DIRECTORY -> bare(new SourceDirectory(path, stat));
            case FILE -> file(path, stat);
            // Links of tablespaces are in tablespace_map, and the server sends no others.
            case LINK -> throw new IntegrityFailed(where + " has a link, '" + path + "', where none was asked for");
        };
    }

    private @Nullable Piece file(FilePath path, FileStat stat) {
        if (HeaderFiles.isForHeader(path)) {
            keeping = stat.size() > 0 ? path : null;
            keepingLeft = stat.size();
            headerFiles.begin(path, stat.size());
            return null;
        }
        RelationSegment relation = RelationSegment.at(path).orElse(null);
        SourceFile found = new SourceFile(path, stat, relation);
        if (stat.size() == 0) {
            return bare(found);
        }
        file = new FileCut(found, shape, torn, slots);
        if (path.equals(HeaderFiles.CONTROL)) {
            headerFiles.begin(path, stat.size());
        }
        return null;
    }

    private static Piece bare(SourceEntry entry) {
        return new Piece.Bare(entry, Evidence.Sent.NOTHING);
    }

    private @Nullable Chunk content(ByteBuffer in) {
        int length = tar.contentIn(in);
        if (skips) {
            in.position(in.position() + length);
            tar.took(length);
            return null;
        }
        FilePath kept = keeping;
        if (kept != null) {
            headerFiles.add(kept, in.slice().limit(length));
            in.position(in.position() + length);
            tar.took(length);
            keepingLeft -= length;
            keeping = keepingLeft == 0 ? null : kept;
            return null;
        }
        FileCut open = file;
        if (open == null) {
            throw new IllegalStateException("content of no file in " + where);
        }
        ByteBuffer content = in.slice().limit(length);
        Chunk chunk = open.take(content);
        int taken = content.position();
        if (open.path().equals(HeaderFiles.CONTROL)) {
            headerFiles.add(open.path(), content.flip());
        }
        in.position(in.position() + taken);
        tar.took(taken);
        if (open.isWhole()) {
            file = null;
        }
        return chunk;
    }

    private FilePath path(TarEntry entry) {
        FilePath name;
        try {
            name = FilePath.ofBytes(entry.name());
        } catch (IllegalArgumentException e) {
            throw new IntegrityFailed(where + ": " + e.getMessage(), e);
        }
        FilePath path = prefix == null ? name : prefix.child(name);
        if (prefix == null && path.isBelow(HeaderFiles.TABLESPACES) && entry.kind() == TarEntry.Kind.FILE) {
            throw new IntegrityFailed(where + " has '" + path + "', which belongs to a tablespace's own archive");
        }
        return path;
    }
}
