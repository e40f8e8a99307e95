package io.tidemark.pipeline.backup.run;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.ByteBufAllocator;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.run.Piece.Bare;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.Piece.Storing;
import io.tidemark.pipeline.backup.run.Piece.Untouched;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceDirectory;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceLink;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredDirectory;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredLink;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.PackIndexLine;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.io.IOException;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Turns pieces into packs. Appends each chunk to a pack and, after a file's last chunk, the file's layout; then adds the file's
 * line to the entries of the manifest. For one thread at a time; {@link #close} may come from another.
 */
final class Packing implements AutoCloseable {
    private final PackBuilder packs;
    private final EntrySort entries;
    private final int pageBytes;
    private final PageDigests.Kind digests;
    private final ConcurrentLinkedQueue<ChunkSlot> slots;
    private final ZstdCompressCtx zstd = new ZstdCompressCtx();
    /** How many bytes the files need of each pack, by its number. Packs of earlier backups are included. */
    private final Map<Integer, Long> used = new TreeMap<>();

    /** Captures of key files that only unchanged files refer to, which were not read again. */
    private final Set<Capture> keys = new HashSet<>();

    /** The file whose chunks are being packed; null between two files. */
    private @Nullable FileProgress open;

    private boolean closed;

    /** @param slots receives slots that are free again */
    Packing(
            BackupLabel label,
            BackupSettings settings,
            Clock clock,
            ByteBufAllocator allocator,
            EntrySort entries,
            int pageBytes,
            ConcurrentLinkedQueue<ChunkSlot> slots) {
        this.packs = new PackBuilder(label, settings.packBytes(), settings.tool(), clock, allocator, zstd);
        this.entries = entries;
        this.pageBytes = pageBytes;
        this.digests = settings.format().digests();
        this.slots = slots;
        zstd.setLevel(settings.level()).setChecksum(true).setContentSize(true).setDictID(false);
    }

    /** Adds a piece. Returns the packs that it has completed. */
    synchronized List<NewPack> accept(Piece piece) throws IOException {
        if (closed) {
            return List.of();
        }
        for (Piece one : piece.pieces()) {
            add(one);
        }
        return packs.takeReady();
    }

    /** Starts numbering new packs above {@code number}. Called before the first piece. */
    synchronized void beginAbove(int number) {
        packs.beginAbove(number);
    }

    /** Returns how many bytes the files need of each pack, by its number. Complete after the last piece. */
    synchronized Map<Integer, Long> used() {
        return used;
    }

    /** Fails if a file refers to a pack that is not among these. Called after the last piece. */
    synchronized void requireAmong(List<ManifestLine.Pack> stored) {
        Set<Integer> missing = new TreeSet<>(used.keySet());
        stored.forEach(pack -> missing.remove(pack.number()));
        if (!missing.isEmpty()) {
            throw Tally.disorder("files refer to the packs " + missing + ", which were not stored");
        }
    }

    /** Returns the key captures of unchanged files. Complete after the last piece. */
    synchronized Set<Capture> keys() {
        return keys;
    }

    /** Returns the last pack. Called after the last piece. */
    synchronized List<NewPack> end() {
        if (closed) {
            return List.of();
        }
        requireBetweenFiles();
        packs.end();
        return packs.takeReady();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            packs.release();
            zstd.close();
        }
    }

    private void add(Piece piece) throws IOException {
        if (!(piece instanceof Chunk next && next.file() == open)) {
            requireBetweenFiles();
        }
        if (piece instanceof Chunk chunk) {
            chunk(chunk);
        } else if (piece instanceof Untouched untouched) {
            untouched(untouched);
        } else {
            Bare bare = (Bare) piece;
            add(line(bare.entry()), bare.evidence());
        }
    }

    private void requireBetweenFiles() {
        if (open != null) {
            throw Tally.disorder("the end of '" + open.file().path() + "' is missing");
        }
    }

    private void chunk(Chunk chunk) throws IOException {
        FileProgress file = chunk.file();
        file.advance(chunk.firstPage() * pageBytes, chunk.length(), chunk.end());
        open = chunk.end() == ChunkEnd.OF_FILE ? null : file;
        store(chunk, file);
        file.bare(chunk.firstPage(), chunk.findings().bare);
        file.digests(chunk.findings().digests);
        file.failed(chunk.findings().failed);
        chunk.slot().returnTo(slots);
        if (chunk.end() == ChunkEnd.OF_FILE) {
            file.allChecked();
            add(file.line(layout(file)), file.evidence());
        }
    }

    private void untouched(Untouched piece) throws IOException {
        SourceFile file = piece.file();
        FileStat stat = file.stat();
        EarlierPages.Untouched earlier = piece.earlier();
        use(earlier.layout());
        piece.packs().forEach((pack, bytes) -> used.merge(pack, bytes, Long::sum));
        if (earlier.key() != null) {
            keys.add(earlier.key());
        }
        StoredFile line = new StoredFile(
                file.path(),
                stat.size(),
                stat.permissions(),
                stat.modified(),
                file.relation(),
                earlier.key() == null ? FileState.PLAIN : FileState.OPENED,
                earlier.key(),
                earlier.checksums(),
                earlier.layout(),
                stat.seen(earlier.crc32c()));
        add(line, piece.evidence());
    }

    private void store(Chunk chunk, FileProgress file) {
        Storing storing = chunk.findings().storing;
        if (storing instanceof Storing.Whole whole) {
            PackIndexLine.Part part = new PackIndexLine.Part.Pages(chunk.firstPage());
            file.chunks().whole(append(chunk, whole.packedLength(), chunk.length(), part));
        } else if (storing instanceof Storing.Partly partly) {
            PagePlan plan = partly.plan();
            PackIndexLine.Part part = new PackIndexLine.Part.Gathered(gathered(plan, chunk.firstPage()));
            file.chunks()
                    .planned(
                            plan,
                            plan.changed() == 0
                                    ? null
                                    : append(chunk, partly.packedLength(), plan.changed() * pageBytes, part));
        } else {
            file.chunks().zeros(chunk.length());
        }
    }

    private ChunkReference append(Chunk chunk, int packedLength, int length, PackIndexLine.Part part) {
        return packs.append(
                chunk.slot().packed(), packedLength, length, chunk.file().file().path(), part);
    }

    private static List<PageSpan> gathered(PagePlan plan, long firstPage) {
        return plan.changedRuns().stream()
                .map(run -> new PageSpan(firstPage + run.first(), run.count()))
                .toList();
    }

    private ChunkReference layout(FileProgress file) {
        Layout layout = file.layout(digests);
        ChunkReference stored = file.unchanged(layout);
        if (stored == null) {
            byte[] plain = LayoutLine.write(layout);
            byte[] packed = new byte[(int) Zstd.compressBound(plain.length)];
            int length = zstd.compressByteArray(packed, 0, packed.length, plain, 0, plain.length);
            stored =
                    packs.append(packed, length, plain.length, file.file().path(), new PackIndexLine.Part.FileLayout());
        }
        use(stored);
        for (LayoutChunk chunk : layout.chunks()) {
            if (chunk instanceof LayoutChunk.Stored in) {
                use(in.reference());
            }
        }
        return stored;
    }

    private void use(ChunkReference chunk) {
        used.merge(chunk.pack(), (long) chunk.storedLength(), Long::sum);
    }

    private void add(ManifestLine.Entry line, Evidence evidence) throws IOException {
        entries.add(SortedEntry.of(line.path(), ManifestLineWriter.write(line), evidence));
    }

    private static ManifestLine.Entry line(SourceEntry entry) {
        FileStat stat = entry.stat();
        if (entry instanceof SourceLink link) {
            return new StoredLink(entry.path(), link.target(), stat.modified());
        }
        if (entry instanceof SourceFile file) {
            return StoredFile.plain(
                    entry.path(), 0, stat.permissions(), stat.modified(), file.relation(), PageChecksums.NONE, null);
        }
        return directory((SourceDirectory) entry);
    }

    private static StoredDirectory directory(SourceDirectory entry) {
        return new StoredDirectory(
                entry.path(), entry.stat().permissions(), entry.stat().modified());
    }
}
