package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.tde.Encryption;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * What is known of one file so far: where its chunks are stored, the digests of its pages, and which pages are bad. Chunks are
 * added in the file's order, by one thread at a time.
 */
public final class FileProgress {
    private static final int FIRST_DIGESTS = 16;

    private final SourceFile file;
    private final boolean checksummed;
    private final long firstBlock;
    private final long pageCount;
    private final @Nullable TornPages mayBeTorn;
    private final LayoutBuilder layout;
    private final BlockSpans bad = new BlockSpans();
    private final BlockSpans torn = new BlockSpans();
    private final List<PageSpan> bare = new ArrayList<>();
    private long[] digests = new long[FIRST_DIGESTS];
    /** Null as long as the file consists of zeros only. Set before the first other chunk is passed on. */
    private @Nullable Encryption encryption;

    private boolean checksHeaders;

    /** The state that the first chunk has proven; null if it has left a doubt. */
    private volatile @Nullable FileState proven;

    private final Sinks.Empty<Void> firstJudged = Sinks.empty();

    /** Set by the reader before it passes on the last chunk. */
    private @Nullable Evidence evidence;

    /** What an earlier backup has of the file; null until the first chunk asks. */
    private @Nullable Mono<KnownFile> earlier;

    private volatile KnownFile known = KnownFile.NONE;

    private int pages;
    private long packedBytes;

    /** Whether the cluster's pages have checksums. */
    public enum Pages {
        CHECKSUMMED,
        BARE
    }

    private FileProgress(
            SourceFile file, int pageBytes, long firstBlock, boolean checksummed, @Nullable TornPages mayBeTorn) {
        this.file = file;
        this.layout = new LayoutBuilder(pageBytes);
        this.pageCount = file.stat().size() / pageBytes;
        this.firstBlock = firstBlock;
        this.checksummed = checksummed;
        this.mayBeTorn = mayBeTorn;
    }

    /**
     * For a file that nobody writes: every page with a wrong checksum is bad.
     *
     * @param relationSegmentBlocks number of blocks after which a relation continues in the next file
     */
    public static FileProgress of(SourceFile file, int pageBytes, int relationSegmentBlocks, Pages pages) {
        return of(file, pageBytes, relationSegmentBlocks, pages, null);
    }

    /**
     * For a file of a running server.
     *
     * @param mayBeTorn decides later whether a page with a wrong checksum is bad, or was only being written
     */
    public static FileProgress of(
            SourceFile file, int pageBytes, int relationSegmentBlocks, Pages pages, @Nullable TornPages mayBeTorn) {
        RelationSegment relation = file.relation();
        long firstBlock = relation == null ? 0 : (long) relation.segment() * relationSegmentBlocks;
        return new FileProgress(file, pageBytes, firstBlock, relation != null && pages == Pages.CHECKSUMMED, mayBeTorn);
    }

    public SourceFile file() {
        return file;
    }

    public boolean isChecksummed() {
        return checksummed;
    }

    /** Returns whether pages can be checked, either by their checksums or at least by their headers. */
    public boolean checksPages() {
        return checksummed || checksHeaders;
    }

    /**
     * Also checks headers of pages without checksums. Used if relations are encrypted, since nothing else would reveal pages
     * that were decrypted with a wrong key.
     */
    public void checkHeaders() {
        checksHeaders = file.relation() != null;
    }

    /** Returns a page's block number in the relation fork. */
    public long block(long page) {
        return firstBlock + page;
    }

    public boolean keepsPageList() {
        return pageCount <= PageList.MAX_PAGES;
    }

    /** Returns the file's layout as far as it is known. */
    public LayoutBuilder chunks() {
        return layout;
    }

    /**
     * Returns what an earlier backup has of the file.
     *
     * @param ask called for the first chunk only
     */
    public Mono<KnownFile> earlier(Function<FilePath, Mono<KnownFile>> ask) {
        if (earlier == null) {
            earlier = ask.apply(file.path()).cache();
        }
        return earlier;
    }

    /** Says what the file's pages were compared with. */
    public void knownAs(KnownFile found) {
        known = found;
    }

    /** Returns what an earlier backup has of the file; {@link KnownFile#NONE} until the work on its first chunk begins. */
    public KnownFile known() {
        return known;
    }

    /** Returns where the earlier backup stored the file's layout, if that is the same as now; otherwise null. */
    @Nullable
    public ChunkReference unchanged(Layout now) {
        return known.referenceOf(now);
    }

    /** Returns how the file is encrypted on the server; null if that is not known yet. */
    @Nullable
    public Encryption encryption() {
        return encryption;
    }

    /** @param certain how the first chunk has shown the file to be stored; null if later chunks have to decide */
    public void firstJudged(@Nullable FileState certain) {
        proven = certain;
        var unused = firstJudged.tryEmitEmpty();
    }

    /** Completes when the encryption of the first chunk has been examined. */
    public Mono<Void> firstJudged() {
        return firstJudged.asMono();
    }

    /** Returns whether the first chunk has proven that the whole file is stored in this state. */
    public boolean isCertainly(FileState state) {
        return proven == state;
    }

    public void setEncryption(Encryption found) {
        encryption = found;
    }

    /**
     * Adds pages of the file that were not encrypted, in ascending order.
     *
     * @param firstPage the chunk's first page; the spans count from there
     */
    public void bare(long firstPage, List<PageSpan> more) {
        for (PageSpan span : more) {
            int last = bare.size() - 1;
            PageSpan before = last < 0 ? null : bare.get(last);
            long first = firstPage + span.firstPage();
            if (before != null && before.firstPage() + before.count() == first) {
                bare.set(last, new PageSpan(before.firstPage(), before.count() + span.count()));
            } else {
                bare.add(new PageSpan(first, span.count()));
            }
        }
    }

    /** Counts a chunk as packed. Fails unless it starts where the one before ended, and the last one ends with the file. */
    public void advance(long position, int length, ChunkEnd end) {
        if (position != packedBytes) {
            throw Tally.disorder(
                    "byte " + position + " of '" + file.path() + "' arrived in place of byte " + packedBytes);
        }
        packedBytes += length;
        if (end == ChunkEnd.OF_FILE && packedBytes != file.stat().size()) {
            throw Tally.disorder(
                    "'" + file.path() + "' has " + file.stat().size() + " bytes, and " + packedBytes + " arrived");
        }
    }

    public void digests(long[] more) {
        if (!keepsPageList()) {
            return;
        }
        if (pages + more.length > digests.length) {
            digests = Arrays.copyOf(digests, Math.max(pages + more.length, digests.length * 2));
        }
        System.arraycopy(more, 0, digests, pages, more.length);
        pages += more.length;
    }

    /** Adds pages with a wrong checksum or header, in ascending order. */
    public void failed(List<FailedPage> pages) {
        RelationSegment relation = file.relation();
        for (FailedPage page : pages) {
            boolean maybe = mayBeTorn != null
                    && relation != null
                    && mayBeTorn.remembers(file.path(), relation, page.block(), page.lsn());
            (maybe ? torn : bad).add(page.block());
        }
    }

    /**
     * Called after the last chunk. The many pages of a relation without a key must not take the room of pages that are really torn.
     * The backup fails if such a relation is still there at its end. That is not so for a map, whose pages therefore stay.
     */
    public void allChecked() {
        RelationSegment relation = file.relation();
        if (mayBeTorn != null && encryption == Encryption.CLOSED && relation != null && !isMap(relation)) {
            mayBeTorn.forget(file.path());
        }
    }

    /**
     * Whether PostgreSQL repairs this fork itself: it fills pages of the free space map and of the visibility map with zeros if
     * it cannot read them. Source: PostgreSQL 17, {@code fsm_readbuf} and {@code vm_readbuf}.
     */
    public static boolean isMap(RelationSegment relation) {
        return relation.fork() == ForkNumber.FSM || relation.fork() == ForkNumber.VM;
    }

    /** Called when the whole file has been read. */
    public void ended(Evidence found) {
        evidence = found;
    }

    public Evidence evidence() {
        if (evidence == null) {
            throw new IllegalStateException("the end of '" + file.path() + "' was packed before it was read");
        }
        return evidence;
    }

    public Layout layout(PageDigests.Kind kind) {
        return layout.layout(
                keepsPageList() ? PageList.ofBytes(kind, digestBytes()) : null,
                encryption instanceof Encryption.OfRelation ? bare : List.of());
    }

    public StoredFile line(@Nullable ChunkReference stored) {
        Encryption lay = encryption == null ? Encryption.NONE : encryption;
        return new StoredFile(
                file.path(),
                file.stat().size(),
                file.stat().permissions(),
                file.stat().modified(),
                file.relation(),
                lay.state(),
                lay.capture(),
                checksums(),
                stored,
                evidence instanceof Evidence.Sent sent ? file.stat().seen(sent.crc32c()) : null);
    }

    private PageChecksums checksums() {
        if (encryption == Encryption.CLOSED) {
            // The file may have turned out to be encrypted at its end, after pages were checked as plain ones.
            return PageChecksums.NONE;
        }
        if (!bad.isEmpty() || !torn.isEmpty()) {
            return new PageChecksums(PageChecksums.State.FAILED, bad.list(), torn.list());
        }
        return checksummed && pageCount > 0 ? PageChecksums.VERIFIED : PageChecksums.NONE;
    }

    private ByteBuffer digestBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(pages * Long.BYTES);
        bytes.asLongBuffer().put(digests, 0, pages);
        return bytes;
    }
}
