package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.cluster.BackupListing;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterProof;
import io.tidemark.pipeline.repository.catalog.cluster.KnownKeyFiles;
import io.tidemark.pipeline.repository.catalog.cluster.RequiredParts;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Keeps a backup from getting a manifest if it lacks a part of its cluster. If all is there, it asks neither the server nor a repository. Otherwise
 * {@link ClusterProof} decides, as it does for a stored backup. For one thread at a time.
 */
public final class ClusterGuard implements KnownKeyFiles {
    private final CatalogCopies catalogs;
    private final SeenKeys keys;
    private final BooleanSupplier encryptsWal;
    private final BackupListing listing = new BackupListing();

    /**
     * @param root the data directory, if the backup reads it; null if the server sends its files
     * @param encryptsWal whether the server says so
     */
    public ClusterGuard(@Nullable Path root, int postgres, int pageBytes, SeenKeys keys, BooleanSupplier encryptsWal) {
        this.catalogs = new CatalogCopies(root, postgres, pageBytes);
        this.keys = keys;
        this.encryptsWal = encryptsWal;
    }

    void see(Piece piece) {
        catalogs.see(piece);
    }

    void add(ManifestLine.Entry entry) {
        listing.add(entry);
    }

    /** Whether nothing is missing, so that {@link #require} is not needed. Blocks on files. */
    boolean seesAll(Header backup) {
        return new RequiredParts(backup, listing, catalogs, this).areThere() && catalogs.hasAnsweredAll();
    }

    /** Fails with {@link IntegrityFailed} if a part is missing, and the backup's WAL does not explain that. Waits for the repository. */
    void require(SealedObjects objects, Header backup, Flux<ManifestLine> manifest) {
        List<String> missing = new ClusterProof(objects, backup, manifest).missing(this);
        if (!missing.isEmpty()) {
            throw new IntegrityFailed(
                    "the backup lacks " + ClusterProof.text(missing)
                            + ", which its cluster needs: it was not published",
                    "check these paths in the data directory. A backup skips links, except pg_wal and those of tablespaces. If a path was"
                            + " away only for a while, as during an instant recovery, take the backup again. If it is lost, restore the server"
                            + " from an earlier backup");
        }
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
