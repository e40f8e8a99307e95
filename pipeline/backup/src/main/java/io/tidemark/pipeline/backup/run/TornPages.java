package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.BlockImage;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.BlockReference.Initialization;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.ObjectData;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides about pages of a running server that had a wrong checksum or header. The server may have been writing such a page
 * while it was read ("torn"): then either half may be old or zero, and its LSN proves nothing. The WAL of the backup decides.
 * If the first record that changes the page contains the whole page, the page is torn and harmless, because replay overwrites
 * it. The same holds if replay first copies the whole directory of the page's database anew. Every other page is bad.
 *
 * <p>The WAL is complete only at the end of the backup, so all pages wait until then. For one thread at a time.
 */
public final class TornPages {
    /** How many bytes of a record's main data {@link #replay} needs: those of a record that copies a database. */
    public static final int MAIN_DATA_BYTES = 16;

    /**
     * Pages are torn by rare coincidence. If there are more than this, something else is wrong; the others count as bad, so
     * that memory stays bounded.
     */
    static final int MAX_PAGES = 1 << 16;

    private final Lsn start;
    private final Map<FilePath, List<Page>> pages = new HashMap<>();
    private final Map<Place, Fate> fates = new HashMap<>();
    private int undecided;
    private boolean isWalRead;

    private record Place(RelFileLocator relation, ForkNumber fork, long block) {}

    private record Page(Place place, Lsn lsn) {}

    private enum Fate {
        UNDECIDED,
        TORN,
        BAD
    }

    /** @param start the redo point of the backup's checkpoint */
    public TornPages(Lsn start) {
        this.start = start;
    }

    /**
     * Remembers a page that may be torn. Returns false if it has to count as bad.
     *
     * @param block its number in the relation fork
     * @param lsn LSN in its header; 0 if the header is impossible
     */
    public boolean remembers(FilePath file, RelationSegment relation, long block, Lsn lsn) {
        Place place = new Place(relation.locator(), relation.fork(), block);
        if (fates.size() == MAX_PAGES || fates.putIfAbsent(place, Fate.UNDECIDED) != null) {
            return false;
        }
        undecided++;
        pages.computeIfAbsent(file, none -> new ArrayList<>()).add(new Page(place, lsn));
        return true;
    }

    /**
     * Forgets the pages of a file that turned out to be encrypted under a key that the backup does not have. They were checked as
     * plain pages, so that their failure proves nothing. Called before the WAL is read.
     */
    public void forget(FilePath file) {
        for (Page page : pages.getOrDefault(file, List.of())) {
            fates.remove(page.place());
            undecided--;
        }
        pages.remove(file);
    }

    public boolean isEmpty() {
        return fates.isEmpty();
    }

    /** Whether further WAL records can still decide anything. */
    public boolean isUndecided() {
        return undecided > 0;
    }

    /** Takes one record of the backup's WAL; called for all of them in order. */
    public void replay(WalRecord record) {
        if (record.start().lsn().isBefore(start)) {
            return;
        }
        if (record.resourceManager().equals(RmgrId.DATABASE)
                && MainData.of(record) instanceof ObjectData.CreateDatabase created
                && created.isFileCopy()) {
            copiedAnew(created);
        }
        for (BlockReference block : record.blocks()) {
            Place place = new Place(block.relation(), block.fork(), block.block());
            if (fates.get(place) == Fate.UNDECIDED) {
                fates.put(place, isWhole(block) ? Fate.TORN : Fate.BAD);
                undecided--;
            }
        }
    }

    /** The server was copying these files while they were read, so a file may even end within a page. */
    private void copiedAnew(ObjectData.CreateDatabase created) {
        for (Map.Entry<Place, Fate> page : fates.entrySet()) {
            RelFileLocator relation = page.getKey().relation();
            if (page.getValue() == Fate.UNDECIDED
                    && relation.database() == created.database()
                    && relation.tablespace() == created.tablespace()) {
                page.setValue(Fate.TORN);
                undecided--;
            }
        }
    }

    private static boolean isWhole(BlockReference block) {
        BlockImage image = block.image();
        return block.initialization() == Initialization.MADE_ANEW
                || image != null && image.use() == BlockImage.Use.RESTORE;
    }

    /**
     * Called when the WAL was read up to the backup's stop: no record changes the pages that are still undecided, so they are
     * bad.
     */
    public void walEnded() {
        isWalRead = true;
    }

    /** Returns the file's line with its torn and bad pages. */
    public StoredFile finalLine(StoredFile file, Lsn stop) {
        List<Page> remembered = pages.getOrDefault(file.path(), List.of());
        if (remembered.stream().allMatch(page -> isTorn(page, stop))) {
            return file;
        }
        BlockSpans torn = new BlockSpans();
        List<Long> bad = new ArrayList<>();
        file.checksums().bad().forEach(span -> {
            for (long block = span.firstPage(); block < span.firstPage() + span.count(); block++) {
                bad.add(block);
            }
        });
        for (Page page : remembered) {
            if (isTorn(page, stop)) {
                torn.add(page.place().block());
            } else {
                bad.add(page.place().block());
            }
        }
        BlockSpans spans = new BlockSpans();
        bad.stream().sorted().forEach(spans::add);
        return file.withChecksums(new PageChecksums(PageChecksums.State.FAILED, spans.list(), torn.list()));
    }

    /**
     * If the WAL could not be read, the LSN of the page itself decides. It is right if the first half of the page was already
     * written.
     */
    private boolean isTorn(Page page, Lsn stop) {
        Fate fate = fates.getOrDefault(page.place(), Fate.BAD);
        return fate == Fate.UNDECIDED
                ? !isWalRead && !page.lsn().isBefore(start) && !page.lsn().isAfter(stop)
                : fate == Fate.TORN;
    }
}
