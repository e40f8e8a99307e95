package io.tidemark.pipeline.backup.run;

import com.github.luben.zstd.ZstdCompressCtx;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.Piece.Findings;
import io.tidemark.pipeline.backup.run.Piece.Storing;
import io.tidemark.pipeline.backup.tde.Encryption;
import io.tidemark.pipeline.backup.tde.Opener;
import io.tidemark.pipeline.postgres.PageChecksum;
import io.tidemark.pipeline.postgres.PageHeader;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Does the expensive work on a chunk: decryption, page digests, page checksums, compression. Used by many threads at once; does
 * no I/O.
 */
final class ChunkWork implements AutoCloseable {
    private final Supplier<PageDigests> newDigests;
    private final PageDigests.Kind kind;
    private final int level;
    private final int pageBytes;
    private final ConcurrentLinkedQueue<Tools> idle = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    /**
     * @param newDigests makes page digests; called once a thread
     * @param kind of the page lists that are made
     * @param level compression level of Zstandard
     * @param pageBytes the cluster's block size
     */
    ChunkWork(Supplier<PageDigests> newDigests, PageDigests.Kind kind, int level, int pageBytes) {
        this.newDigests = newDigests;
        this.kind = kind;
        this.level = level;
        this.pageBytes = pageBytes;
    }

    /** What one thread needs for a chunk. Creating these is slow, so they are used again. */
    private static final class Tools {
        private final ZstdCompressCtx zstd = new ZstdCompressCtx();
        private final PageDigests digests;
        private final PageChecksum checksum;
        private final Opener opener = new Opener();

        Tools(PageDigests digests, int level, int pageBytes) {
            this.digests = digests;
            this.checksum = new PageChecksum(pageBytes);
            zstd.setLevel(level).setChecksum(true).setContentSize(true).setDictID(false);
        }

        private void close() {
            zstd.close();
            opener.close();
        }
    }

    /**
     * Returns the chunk with what was found. The bytes to store are in the packed array of its slot.
     *
     * @param known what an earlier backup has of the file
     */
    Chunk done(Chunk chunk, KnownFile known, Stages stages) {
        Tools kept = idle.poll();
        Tools tools = kept == null ? new Tools(newDigests.get(), level, pageBytes) : kept;
        try {
            return chunk.with(stages.apply(() -> decrypt(chunk, known, tools)));
        } finally {
            idle.add(tools);
            // If the backup is cancelled, this object is closed while threads still work. Each of them then closes
            // its own tools.
            if (closed) {
                closeIdle();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        closeIdle();
    }

    private void closeIdle() {
        for (Tools tools = idle.poll(); tools != null; tools = idle.poll()) {
            tools.close();
        }
    }

    /** Leads a chunk through its stages. Each stage returns a type that offers only the next one. */
    @FunctionalInterface
    interface Stages {
        Findings apply(Read chunk);
    }

    /** A chunk as it was read. If only some pages were read, the rest of the slot has the bytes of earlier chunks. */
    @FunctionalInterface
    interface Read {
        /** Removes pg_tde's encryption, if there is any and its key is known. */
        Decrypted decrypt();
    }

    @FunctionalInterface
    interface Decrypted {
        /** Computes the digests of the pages, and checks their checksums. */
        Checked check();
    }

    @FunctionalInterface
    interface Checked {
        /** Compresses the pages that no earlier backup has. */
        Findings compress();
    }

    private Decrypted decrypt(Chunk chunk, KnownFile known, Tools tools) {
        PagePatch patch = chunk.patch();
        List<PageSpan> bare = opened(chunk, tools);
        return () -> patch == null ? check(chunk, known, bare, tools) : checkPatch(chunk, patch, bare, tools);
    }

    private Checked checkPatch(Chunk chunk, PagePatch patch, List<PageSpan> bare, Tools tools) {
        PagePlan plan = patch.plan();
        byte[] plain = chunk.slot().plain();
        List<FailedPage> failed =
                chunk.file().checksPages() ? failed(chunk, plain, tools, page -> !patch.isRead(page)) : List.of();
        long[] digests =
                patch.digests(page -> tools.digests.entry(kind, ByteBuffer.wrap(plain, page * pageBytes, pageBytes)));
        return () -> new Findings(partly(chunk, plan, tools), patch.bare(bare), digests, failed);
    }

    private Checked check(Chunk chunk, KnownFile known, List<PageSpan> bare, Tools tools) {
        long[] digests = chunk.file().keepsPageList() ? digests(kind, chunk, tools) : new long[0];
        // The pages of a damaged file are checked in another form than they are stored.
        IntPredicate isProven = page -> page < digests.length
                && !(chunk.encryption() instanceof Encryption.Damaged)
                && known.hasVerified(chunk.firstPage() + page, kind, digests[page]);
        // Must come before the compression: both write into the slot's packed array if the file is damaged.
        List<FailedPage> failed = chunk.file().checksPages() && chunk.encryption() != Encryption.CLOSED
                ? failed(chunk, pages(chunk, tools), tools, isProven)
                : List.of();
        return () -> new Findings(storing(chunk, known, digests, tools), bare, digests, failed);
    }

    private Storing storing(Chunk chunk, KnownFile known, long[] digests, Tools tools) {
        if (PageChecksum.isZero(chunk.slot().plain(), 0, chunk.length())) {
            return new Storing.Zeros();
        }
        if (known == KnownFile.NONE || digests.length == 0) {
            return new Storing.Whole(compressed(chunk.slot(), chunk.length(), tools));
        }
        // After a change of the format, the pages are compared once by the earlier kind of digests.
        PagePlan plan =
                known.plan(chunk.firstPage(), known.kind() == kind ? digests : digests(known.kind(), chunk, tools));
        if (plan.isAllChanged()) {
            return new Storing.Whole(compressed(chunk.slot(), chunk.length(), tools));
        }
        return partly(chunk, plan, tools);
    }

    private Storing partly(Chunk chunk, PagePlan plan, Tools tools) {
        gather(plan, chunk.slot().plain());
        int length = plan.changed() * pageBytes;
        return new Storing.Partly(plan, length == 0 ? 0 : compressed(chunk.slot(), length, tools));
    }

    /** Moves the changed pages to the start of the array. */
    private void gather(PagePlan plan, byte[] plain) {
        int to = 0;
        for (PagePlan.Run run : plan.runs()) {
            if (run instanceof PagePlan.Changed changed) {
                System.arraycopy(plain, changed.first() * pageBytes, plain, to, changed.count() * pageBytes);
                to += changed.count() * pageBytes;
            }
        }
    }

    /**
     * Returns the bytes whose checksums are checked. A damaged file is stored as it is, but its pages are checked after
     * decryption.
     */
    private byte[] pages(Chunk chunk, Tools tools) {
        ChunkSlot slot = chunk.slot();
        if (!(chunk.encryption() instanceof Encryption.Damaged damaged) || chunk.length() < pageBytes) {
            return slot.plain();
        }
        decrypted(chunk, damaged.key(), new PageSpan(0, chunk.length() / pageBytes), tools);
        return slot.packed();
    }

    /** Decrypts what was read into the slot. Returns the pages that were not encrypted. */
    private List<PageSpan> opened(Chunk chunk, Tools tools) {
        ChunkSlot slot = chunk.slot();
        if (chunk.encryption() instanceof Encryption.OfWal wal) {
            tools.opener.open(wal, chunk.firstPage() * pageBytes, slot.plain(), chunk.length());
            return List.of();
        }
        List<PageSpan> read = pagesRead(chunk);
        if (chunk.encryption() instanceof Encryption.OfRelation relation && !read.isEmpty()) {
            List<PageSpan> bare = new ArrayList<>();
            read.forEach(pages -> bare.addAll(decrypted(chunk, relation, pages, tools)));
            slot.swap();
            return bare;
        }
        // A file that begins with zeros may turn out to be encrypted later. These pages then count as not encrypted.
        boolean isBare = read.stream()
                .allMatch(pages -> PageChecksum.isZero(
                        slot.plain(), (int) pages.firstPage() * pageBytes, (int) pages.count() * pageBytes));
        return isBare ? read : List.of();
    }

    /** Returns the whole pages that were read, counted from the chunk's start. */
    private List<PageSpan> pagesRead(Chunk chunk) {
        PagePatch patch = chunk.patch();
        if (patch == null) {
            return chunk.length() < pageBytes ? List.of() : List.of(new PageSpan(0, chunk.length() / pageBytes));
        }
        return patch.plan().changedRuns().stream()
                .map(run -> new PageSpan(run.first(), run.count()))
                .toList();
    }

    /** Decrypts pages into the slot's packed array. Returns those that were not encrypted. */
    private static List<PageSpan> decrypted(Chunk chunk, Encryption.OfRelation relation, PageSpan pages, Tools tools) {
        ChunkSlot slot = chunk.slot();
        return tools.opener.open(relation, chunk.file().block(chunk.firstPage()), slot.plain(), slot.packed(), pages);
    }

    private static int compressed(ChunkSlot slot, int length, Tools tools) {
        return tools.zstd.compressByteArray(slot.packed(), 0, slot.packed().length, slot.plain(), 0, length);
    }

    private long[] digests(PageDigests.Kind wanted, Chunk chunk, Tools tools) {
        long[] digests = new long[chunk.length() / pageBytes];
        ByteBuffer pages = ByteBuffer.wrap(chunk.slot().plain());
        for (int page = 0; page < digests.length; page++) {
            digests[page] = tools.digests.entry(wanted, pages.limit((page + 1) * pageBytes));
        }
        return digests;
    }

    /** @param isProven whether a page, counted from the chunk's start, needs no check */
    private List<FailedPage> failed(Chunk chunk, byte[] bytes, Tools tools, IntPredicate isProven) {
        List<FailedPage> failed = new ArrayList<>(0);
        // Half a page at the end of a relation is a bad page.
        for (int page = 0; page * pageBytes < chunk.length(); page++) {
            if (!isProven.test(page) && !isRight(chunk, bytes, page * pageBytes, tools.checksum)) {
                failed.add(new FailedPage(chunk.file().block(chunk.firstPage() + page), lsn(bytes, page * pageBytes)));
            }
        }
        return failed;
    }

    /**
     * Returns the page's LSN. A page that was torn while being written still has a valid header; without one the page is noise,
     * and so would be the LSN.
     */
    private Lsn lsn(byte[] plain, int offset) {
        return PageHeader.isSane(plain, offset, pageBytes) ? PageChecksum.lsn(plain, offset) : new Lsn(0);
    }

    private boolean isRight(Chunk chunk, byte[] bytes, int offset, PageChecksum checksum) {
        if (!chunk.file().isChecksummed()) {
            return offset + pageBytes <= chunk.length()
                    && (PageHeader.isSane(bytes, offset, pageBytes) || PageChecksum.isZero(bytes, offset, pageBytes));
        }
        return offset + pageBytes <= chunk.length()
                && checksum.isRight(bytes, offset, chunk.file().block(chunk.firstPage() + offset / pageBytes));
    }
}
