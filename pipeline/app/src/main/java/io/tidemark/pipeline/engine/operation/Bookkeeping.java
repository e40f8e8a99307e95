package io.tidemark.pipeline.engine.operation;

import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.engine.Site;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.inspect.keys.KeyAudit;
import io.tidemark.pipeline.maintenance.change.Reserve;
import io.tidemark.pipeline.maintenance.expire.Expiry;
import io.tidemark.sinks.StoreException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Lists a repository once for the work that follows a backup: the expiry, the locks, and the update of the index. For one thread at a time. */
final class Bookkeeping {
    /** How many directories of WAL, of 4 GiB each, one run adds to the index of a system at most. */
    private static final int MOST_INDEXED = 64;

    private static final Duration INDEX_PATIENCE = Duration.ofSeconds(30);
    private static final Duration PATIENCE_OF_EXPIRY = Duration.ofMinutes(10);

    private final Repository repository;
    private @Nullable RootInfo info;
    private boolean isChanged;

    Bookkeeping(Repository repository) {
        this.repository = repository;
    }

    Repository repository() {
        return repository;
    }

    private RootInfo info() {
        if (info == null) {
            info = RootInfo.withPacks(repository);
        }
        return info;
    }

    /** Whether a backup that a person has expired waits to be deleted; false if the repository cannot be listed. */
    boolean hasExpiredByLabel() {
        try {
            return Expiry.isAskedFor(info());
        } catch (StoreException | TidemarkException notNow) {
            return false;
        }
    }

    /** Returns the listing for a caller that changes the repository. */
    RootInfo infoToChange() {
        isChanged = true;
        return info();
    }

    /** Returns the listing, or a new one if the repository was changed since. */
    RootInfo current() {
        return isChanged ? RootInfo.withPacks(repository) : info();
    }

    /** An expiry asks each segment that the index does not know, so it loses no time by waiting for the index. */
    void prepareExpiry(Site site) {
        updateIndex(site, PATIENCE_OF_EXPIRY);
    }

    /** Updates the index unless an expiry has done that, renews the spare of the keyset, and fills the reserve. */
    void finish(Site site, ClusterSettings cluster) {
        site.keysets(cluster)
                .spares(repository.store())
                .renew(repository, site.clock().instant());
        if (!isChanged) {
            updateIndex(site, INDEX_PATIENCE);
        }
        new Reserve(repository).fill(site.random(), site.clock().instant());
    }

    /** Adds new backups, WAL and captures to the index. If that fails or takes too long, the next run does it. */
    private void updateIndex(Site site, Duration patience) {
        awaitDone(sequential(this::info)
                .flatMap(listed ->
                        sequential(() -> index(listed, site.clock().instant())).timeout(patience, site.cpu()))
                .onErrorComplete());
    }

    private int index(RootInfo listed, Instant now) {
        listed.systems().forEach(system -> system.headsWithPacks().keep(repository.objects(), now));
        int added = 0;
        for (int i = listed.systems().size() - 1; i >= 0; i--) {
            added += listed.systems().get(i).indexWal(MOST_INDEXED);
        }
        listed.systems().forEach(system -> new KeyAudit().updateIndex(repository, system.system(), now));
        return added;
    }
}
