package io.tidemark.pipeline.backup.run;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.backup.lengths.Baseline;
import io.tidemark.pipeline.backup.lengths.LostPages;
import io.tidemark.pipeline.backup.lengths.RecentGrowth;
import io.tidemark.pipeline.backup.lengths.RelationSizes;
import io.tidemark.pipeline.backup.lengths.Shortened;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.cluster.BackedUpFiles;
import io.tidemark.pipeline.repository.catalog.cluster.BackupListing;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterProof;
import io.tidemark.pipeline.repository.catalog.cluster.KnownKeyFiles;
import io.tidemark.pipeline.repository.catalog.cluster.RequiredParts;
import io.tidemark.pipeline.repository.catalog.heads.WholeCluster;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the parts of its cluster that a backup lacks. If all is there, it reads only the metadata of recent WAL. Otherwise {@link ClusterProof} decides, as it
 * does for a stored backup, and {@link LostPages} for the lengths of relations. For one thread at a time.
 */
public final class ClusterGuard implements KnownKeyFiles {
    private final CatalogCopies catalogs;
    private final SeenKeys keys;
    private final BooleanSupplier encryptsWal;
    private final BackupListing listing = new BackupListing();
    private final RelationSizes sizes;
    private final Queue<FilePath> hidden = new ConcurrentLinkedQueue<>();
    private final Set<Long> settled = new HashSet<>();
    private volatile RecentGrowth recent = RecentGrowth.UNKNOWN;

    /** @param text what the backup lacks, for people; null if it holds a whole cluster */
    record Lacks(@Nullable String text, List<Shortened> shortened) {
        Facts into(Facts facts) {
            return text == null
                    ? WholeCluster.into(facts)
                    : Shortened.into(WholeCluster.lacking(text, facts), shortened);
        }
    }

    /**
     * @param root the data directory, if the backup reads it; null if the server sends its files
     * @param encryptsWal whether the server says so
     */
    public ClusterGuard(
            @Nullable Path root, int postgres, ClusterShape shape, SeenKeys keys, BooleanSupplier encryptsWal) {
        this.catalogs = new CatalogCopies(root, postgres, shape.blockSize());
        this.sizes = new RelationSizes(shape.blockSize(), shape.relationSegmentBlocks());
        this.keys = keys;
        this.encryptsWal = encryptsWal;
    }

    void see(Piece piece) {
        catalogs.see(piece);
    }

    void add(ManifestLine.Entry entry) {
        listing.add(entry);
        sizes.add(entry);
    }

    void know(RecentGrowth growth) {
        recent = growth;
    }

    /** Notes a link that the backup has skipped, although PostgreSQL's own files are behind it. Any thread may call this. */
    void hides(FilePath link) {
        hidden.add(link);
    }

    /** Whether no file is missing, as far as the catalogs are at hand. Blocks on files. */
    private boolean seesAll(Header backup) {
        hidden.forEach(listing::addHidden);
        return new RequiredParts(backup, listing, catalogs, this, settled).areThere() && catalogs.hasAnsweredAll();
    }

    /**
     * Returns the missing parts that the backup's WAL does not explain. Waits for the repository.
     *
     * @throws IntegrityFailed if a stopped directory lacks more than relations. No server runs in it, and a volume may not be mounted
     */
    private List<String> missing(BackedUpFiles files) {
        hidden.forEach(files.listing()::addHidden);
        List<String> missing = new ClusterProof(files).missing(this, settled);
        if (files.backup().origin() == BackupOrigin.STOPPED && !missing.stream().allMatch(ClusterProof::isRelation)) {
            throw new IntegrityFailed(
                    "the backup lacks " + ClusterProof.text(missing)
                            + ", which its cluster needs: it was not published",
                    "check these paths in the data directory: is each file system mounted? A backup skips links, except pg_wal and those of"
                            + " tablespaces. If a path is lost, restore the server from an earlier backup");
        }
        return missing;
    }

    /**
     * Returns all that the backup lacks. Blocks on files, and waits for the repository.
     *
     * @param beforeReading runs before the backup is read back, after which much WAL may have to be read
     */
    Lacks lacks(
            SealedObjects objects,
            Header backup,
            Flux<ManifestLine> manifest,
            Baseline baseline,
            Mono<Void> beforeReading) {
        List<BackedUpFiles> read = new ArrayList<>();
        Supplier<BackedUpFiles> files = () -> {
            if (read.isEmpty()) {
                awaitDone(beforeReading);
                read.add(new BackedUpFiles(objects, backup, manifest));
            }
            return read.get(0);
        };
        List<String> parts = new ArrayList<>(seesAll(backup) ? List.of() : missing(files.get()));
        List<LostPages.Loss> losses = new LostPages(objects, backup, sizes, baseline, files).find(recent);
        losses.forEach(loss -> parts.add(loss.text()));
        return new Lacks(
                parts.isEmpty() ? null : ClusterProof.text(parts),
                losses.stream().map(LostPages.Loss::shortened).toList());
    }

    @Override
    public Set<String> before() {
        return keys.firstNames();
    }

    @Override
    public boolean isGone(String name) {
        return keys.files().content(name).filter(ByteBuffer::hasRemaining).isEmpty();
    }

    @Override
    public boolean encryptsWal() {
        return encryptsWal.getAsBoolean();
    }
}
