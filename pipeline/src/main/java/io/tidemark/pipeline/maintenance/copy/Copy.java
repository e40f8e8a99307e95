package io.tidemark.pipeline.maintenance.copy;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SealedCopy;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.WalLedger;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.GenerationCopy;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.stage.Compress;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoredObject;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Copies to one repository what another repository of the same cluster has and it lacks. The order is: keyset generations,
 * pg_tde's keys ("captures"), WAL, holds, then for each backup its packs and last its manifest. So the target is usable whenever the
 * copy ends, and another run continues from there. Nothing is overwritten. An object that cannot be copied is reported, and the
 * rest is still copied.
 */
public final class Copy {
    private static final List<String> CAPTURES = List.of("tde", "tde-keys");

    /** Captures come before the WAL and the backups that need them, and no WAL comes before the mark that abandons it. */
    private static final List<String> BEFORE_BACKUPS =
            List.of("abandoned", "tde", "tde-keys", "wal", "rival", "stream");

    private static final int MOST_AT_ONCE = 8;

    private final KeysetAccess access;
    private final Compress compress;
    private final String tool;
    private final Clock clock;

    /** @param tool Tidemark's name and version, stored with each intent */
    public Copy(KeysetAccess access, Compress compress, String tool, Clock clock) {
        this.access = access;
        this.compress = compress;
        this.tool = tool;
        this.clock = clock;
    }

    /** Returns what would be copied. It reads only listings and the first lines of manifests, and writes nothing. */
    public Mono<CopyReport> plan(Repository from, Repository to, Share share) {
        return Mono.defer(() -> {
            Route route = route(from, to, share, Progress.silent());
            return systems(route)
                    .transform(inTurn(
                            system -> route.planned(beforeBackups(route, system))
                                    .then(new HoldCopy(route, system.system()).plan())
                                    .then(backups(route, system, BackupCopy::plan)),
                            1))
                    .then(Mono.fromSupplier(() -> report(route)));
        });
    }

    /**
     * Copies. If the work is shared between several runs, each run copies only WAL and packs, because a manifest may be put
     * only after all packs are there. A last run without shares adds the manifests. Fails with {@link IntegrityFailed} if the
     * repositories belong to different clusters, and with errors of keys and stores.
     */
    public Mono<CopyReport> run(Repository from, Repository to, Share share, Progress progress) {
        return Mono.defer(() -> {
            Route route = route(from, to, share, progress);
            return generations(from, to)
                    .thenMany(systems(route))
                    .transform(inTurn(
                            system -> route.copied(beforeBackups(route, system))
                                    .then(new HoldCopy(route, system.system()).run())
                                    .then(backups(route, system, BackupCopy::run)),
                            1))
                    .then(Mono.fromSupplier(() -> report(route)));
        });
    }

    /**
     * Copies only what a server archives: captures, then WAL. The objects are copied one after the other, so that the newest
     * segment in the target never has a gap before it.
     *
     * @param prefixes of the WAL objects to compare, in order: all WAL, or only the parts in which something may be missing
     */
    public Mono<CopyReport> runWal(Repository from, Repository to, SystemIdentifier system, List<String> prefixes) {
        return Mono.defer(() -> {
            Route route = route(from, to, Share.WHOLE, Progress.silent());
            List<String> all = new ArrayList<>();
            CAPTURES.forEach(part -> all.add(system + "/" + part + "/"));
            all.addAll(prefixes);
            return generations(from, to)
                    .then(expired(from, to, system))
                    .flatMapMany(expired -> Flux.fromIterable(all)
                            .transform(inTurn(prefix -> Missing.of(from.store(), to.store(), prefix), 1))
                            .filter(object -> isKnown(route, object) && isWanted(expired, object)))
                    .transform(inTurn(route::copied, 1))
                    .then(Mono.fromSupplier(() -> report(route)));
        });
    }

    private Route route(Repository from, Repository to, Share share, Progress progress) {
        requireSameCluster(from, to);
        return new Route(
                from,
                to,
                share,
                new CopyCount(progress),
                new SealedCopy(from, to, () -> generations(from, to)),
                Math.min(
                        MOST_AT_ONCE,
                        Math.min(
                                from.store().capabilities().concurrency(),
                                to.store().capabilities().concurrency())),
                compress,
                tool,
                clock);
    }

    private Mono<Void> generations(Repository from, Repository to) {
        return new GenerationCopy(access, from.store(), from.marker())
                .run(to.store(), from.keyring().generation())
                .then();
    }

    private static void requireSameCluster(Repository from, Repository to) {
        String ours = from.marker().cluster();
        String theirs = to.marker().cluster();
        if (!ours.equals(theirs)
                || !from.derivations().rootHex().equals(to.derivations().rootHex())) {
            throw new IntegrityFailed(
                    from + " is of cluster " + ours + ", " + to + " of " + theirs
                            + (ours.equals(theirs) ? " by its marker, but of another root key" : ""),
                    "objects are copied within one cluster; `tidemark init` gives a new repository its keyset");
        }
    }

    private static Flux<Inventory> systems(Route route) {
        return sequential(() -> RootInfo.of(route.from())).flatMapIterable(info -> info.systems());
    }

    private static Flux<StoredObject> beforeBackups(Route route, Inventory system) {
        return expired(route.from(), route.to(), system.system())
                .flatMapMany(expired -> Flux.fromIterable(BEFORE_BACKUPS)
                        .transform(inTurn(
                                part -> Missing.of(
                                        route.from().store(), route.to().store(), system.system() + "/" + part + "/"),
                                1))
                        .filter(object -> route.share().has(object.name())
                                && isKnown(route, object)
                                && isWanted(expired, object)));
    }

    private static Mono<List<ExpiredWal>> expired(Repository from, Repository to, SystemIdentifier system) {
        return Flux.just(from, to)
                .transform(inTurn(
                        repository -> WalLedger.of(repository.objects(), system)
                                // An archiver may not have the permission to read the list of expired WAL. Then some
                                // expired WAL is copied too.
                                .onErrorResume(AccessRefused.class, unknown -> Mono.empty()),
                        1))
                .collectList();
    }

    /**
     * Returns whether the object should be copied. WAL that has expired in the source may disappear while it is read, and WAL
     * that has expired in the target would be removed there again.
     */
    private static boolean isWanted(List<ExpiredWal> expired, StoredObject object) {
        WalSegmentName segment =
                ObjectNames.parse(object.name()).map(CatalogName::walSegment).orElse(null);
        return segment == null || expired.stream().allMatch(list -> list.rangeOf(segment) == null);
    }

    private static boolean isKnown(Route route, StoredObject object) {
        boolean known = ObjectNames.parse(object.name()).isPresent();
        if (!known) {
            route.count().problem(object.name(), "Tidemark gives no object such a name");
        }
        return known;
    }

    private static Mono<Void> backups(Route route, Inventory system, Function<BackupCopy, Mono<Void>> work) {
        return Flux.fromIterable(system.backups())
                .transform(inTurn(backup -> backup(route, system, backup).flatMap(work), 1))
                .then();
    }

    /** Returns the backup to copy. If there is no complete backup, the reason is counted and the result is empty. */
    private static Mono<BackupCopy> backup(Route route, Inventory system, Backup backup) {
        ManifestLine.Header header = backup.header();
        if (header != null) {
            return Mono.just(new BackupCopy(route, system, backup, header));
        }
        switch (backup.state()) {
            case COMPLETE, UNREADABLE ->
                route.count()
                        .problem(
                                ObjectNames.manifest(system.system(), backup.label()),
                                String.valueOf(backup.problem()));
            case UNFINISHED -> route.count().leftOut(backup.label(), "it is running or was interrupted");
            case REMOVED -> route.count().leftOut(backup.label(), "it was removed in " + route.from());
            case ABANDONED -> route.count().leftOut(backup.label(), "it was interrupted and given up");
        }
        return Mono.empty();
    }

    private static CopyReport report(Route route) {
        return route.count().report(route.from().name(), route.to().name());
    }
}
