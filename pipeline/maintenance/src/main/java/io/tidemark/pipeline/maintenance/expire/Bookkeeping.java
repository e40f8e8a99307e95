package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.together;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.BackupSpares;
import io.tidemark.pipeline.maintenance.change.Reserve;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.ProofName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.OneListing;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.search.keys.KeyAudit;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Lists a repository once for the work that follows a backup: the expiry, the locks, and the update of the index. For one thread at a time. */
public final class Bookkeeping {
    /** How many directories of WAL, of 4 GiB each, one run adds to the index of a system at most. */
    private static final int MOST_INDEXED = 64;

    private static final Duration MARK_PATIENCE = Duration.ofSeconds(30);
    private static final Duration INDEX_PATIENCE = Duration.ofSeconds(30);
    private static final Duration PATIENCE_OF_EXPIRY = Duration.ofMinutes(10);

    private final Repository repository;
    private final Repository listedOnce;
    private @Nullable RootInfo info;
    private @Nullable RootInfo overview;
    private boolean isChanged;

    public Bookkeeping(Repository repository) {
        this(repository, repository.objects());
    }

    /** @param objects those of the repository, as a backup has read them */
    public Bookkeeping(Repository repository, SealedObjects objects) {
        this.repository = repository;
        this.listedOnce = repository.through(OneListing.of(objects, ""));
    }

    public Repository repository() {
        return repository;
    }

    private RootInfo info() {
        if (info == null) {
            info = RootInfo.withPacks(repository);
        }
        return info;
    }

    /** Returns the same with fewer requests, unless an expiry or the locks need {@link #info} anyway. Nothing is deleted because of it. */
    private RootInfo overview() {
        if (info != null || !repository.store().capabilities().retention().isZero()) {
            return info();
        }
        if (overview == null) {
            overview = RootInfo.withPacks(listedOnce);
        }
        return overview;
    }

    /** Whether there is an extra backup, or one that a person has expired; false if the repository cannot be listed. */
    public boolean expiresWithoutRules() {
        try {
            return Expiry.isAskedFor(overview());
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
    public RootInfo current() {
        return isChanged ? RootInfo.withPacks(repository) : info();
    }

    /** An expiry asks each segment that the index does not know, so it loses no time by waiting for the index. */
    public void prepareExpiry(Site site) {
        awaitDone(updateIndex(site, this::info, PATIENCE_OF_EXPIRY));
    }

    /** @param reading runs meanwhile. The expiry knows of the damage that it finds */
    public void prepareExpiry(Site site, Mono<?> reading) {
        awaitDone(together(reading, updateIndex(site, this::info, PATIENCE_OF_EXPIRY)));
        info().systems().forEach(Inventory::forgetDamage);
    }

    /** Lets {@code verify} tell a lost manifest from an interrupted backup. The backup exists without the mark, so this may fail. */
    public Mono<Void> markPublished(Site site, Header backup) {
        ObjectName name = new ProofName.Published(backup.cluster().systemIdentifier(), backup.label()).objectName();
        byte[] line = JsonLines.line(out ->
                out.name("format").value(1).name("label").value(backup.label().value()));
        return Mono.defer(() -> SmallDocuments.put(
                        repository.objects(),
                        name,
                        "published",
                        line,
                        site.clock().instant()))
                .timeout(MARK_PATIENCE, site.cpu())
                .onErrorComplete()
                .then();
    }

    /** Renews the spare of the keyset. That needs no listing of this class, so it may run beside the other methods. */
    public Mono<Void> renewSpare(Site site, ClusterSettings cluster) {
        return sequential(() -> {
            site.keysets(cluster)
                    .spares(repository.store())
                    .renew(repository, site.clock().instant());
            return null;
        });
    }

    /** Does the same for the old objects that a full backup needs. An incremental one needs its full backup anyway. */
    public Mono<Void> storeSpares(Header backup, EventLog events) {
        return backup.parent() != null
                ? Mono.empty()
                : sequential(() -> {
                    new BackupSpares(repository, events).store(backup);
                    return null;
                });
    }

    /** Updates the index unless an expiry has done that, and fills the reserve. */
    public void finish(Site site) {
        if (!isChanged) {
            awaitDone(updateIndex(site, this::overview, INDEX_PATIENCE));
        }
        awaitDone(sequential(() -> keepVerdicts(site.clock().instant()))
                .timeout(INDEX_PATIENCE, site.cpu())
                .onErrorComplete());
        new Reserve(forUpkeep()).fill(site.random(), site.clock().instant());
    }

    /** Judges some more backups of earlier versions, and adds all verdicts to the index, so that reports need not read those backups. */
    private @Nullable RootInfo keepVerdicts(Instant now) {
        RootInfo listed = info == null ? overview : info;
        for (Inventory system : listed == null ? List.<Inventory>of() : listed.systems()) {
            if (system.headsWithPacks().hasIndex()) {
                system.whole().judgeNewestUnproven();
                system.headsWithPacks().keepVerdicts(repository.objects(), now);
            }
        }
        return listed;
    }

    /** The listing of the overview counts only if no later one was made. */
    private Repository forUpkeep() {
        return info == null ? listedOnce : repository;
    }

    /** Adds new backups, WAL and captures to the index. If that fails or takes too long, the next run does it. */
    private Mono<Integer> updateIndex(Site site, Callable<RootInfo> listing, Duration patience) {
        return sequential(listing)
                .flatMap(listed ->
                        sequential(() -> index(listed, site.clock().instant())).timeout(patience, site.cpu()))
                .onErrorComplete();
    }

    private int index(RootInfo listed, Instant now) {
        listed.systems().forEach(system -> system.headsWithPacks().keep(repository.objects(), now));
        int added = 0;
        for (int i = listed.systems().size() - 1; i >= 0; i--) {
            added += listed.systems().get(i).indexWal(MOST_INDEXED);
        }
        listed.systems().forEach(system -> new KeyAudit().updateIndex(forUpkeep(), system.system(), now));
        return added;
    }
}
