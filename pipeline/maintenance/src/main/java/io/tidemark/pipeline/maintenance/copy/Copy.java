package io.tidemark.pipeline.maintenance.copy;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.GenerationCopy;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.SealedCopy;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.WalLedger;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.function.Consumer;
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
    private static final List<String> BEFORE_BACKUPS = List.of("abandoned", "tde", "tde-keys", "wal", "rival");

    private final KeysetAccess access;
    private final MarkWriter writer;

    public Copy(KeysetAccess access, MarkWriter writer) {
        this.access = access;
        this.writer = writer;
    }

    /** Returns what would be copied. It reads only listings and the first lines of manifests, and writes nothing. */
    public CopyReport plan(Repository from, Repository to, Share share) {
        Route route = route(from, to, share, Progress.silent());
        for (Inventory system : RootInfo.of(from).systems()) {
            route.plan(beforeBackups(route, system.system()));
            route.plan(pieces(route, system));
            new HoldCopy(route, system.system()).plan();
            eachBackup(route, system, BackupCopy::plan);
        }
        route.plan(admissions(route));
        return route.report();
    }

    /**
     * Copies. If the work is shared between several runs, each run copies only WAL and packs, because a manifest may be put
     * only after all packs are there. A last run without shares adds the manifests. Fails with {@link IntegrityFailed} if the
     * repositories belong to different clusters, and with errors of keys and stores.
     */
    public CopyReport run(Repository from, Repository to, Share share, Progress progress) {
        Route route = route(from, to, share, progress);
        awaitDone(generations(from, to));
        for (Inventory system : RootInfo.of(from).systems()) {
            route.copy(beforeBackups(route, system.system()));
            route.copyInOrder(pieces(route, system));
            new HoldCopy(route, system.system()).run();
            eachBackup(route, system, BackupCopy::run);
        }
        try {
            route.copy(admissions(route));
        } catch (AccessRefused mayNotWriteTheIndex) {
            // No restore needs them, so this is no failure.
            route.notCopied.add("the decision which system is production: " + to + " refuses to store "
                    + Systems.ADMISSIONS + ". After a major upgrade, `tidemark info` may ask for it again");
        }
        return route.report();
    }

    /** Returns the decisions which system is production. Without them, the target would be in doubt after the rollback of an upgrade. */
    private static Flux<StoredObject> admissions(Route route) {
        return route.missing(Systems.ADMISSIONS)
                .filter(object -> route.share.has(object.name()))
                .transform(inTurn(
                        object -> route.from
                                .objects()
                                .verified(object.name())
                                .thenReturn(object)
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        1))
                .onErrorComplete(AccessRefused.class);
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
            return generations(from, to)
                    .thenMany(wanted(route, system, parts(system, CAPTURES).concatWith(Flux.fromIterable(prefixes))))
                    .concatWith(
                            prefixes.stream()
                                            .anyMatch(prefix -> prefix.endsWith(".history")
                                                    || prefix.equals(ObjectNames.walPrefix(system)))
                                    ? leftBehind(route, system)
                                    : Flux.empty())
                    .transform(inTurn(route::copying, 1))
                    .then(Mono.fromSupplier(route::report));
        });
    }

    /** Returns the streamed pieces that the target lacks, of segments that no server will archive, because their timeline was left. */
    private static Flux<StoredObject> leftBehind(Route route, SystemIdentifier system) {
        SealedObjects source = route.from.objects();
        StreamedSegments streamed = new StreamedSegments(source, system);
        return streamed.segmentSize()
                .flatMapMany(size -> streamed.objectsOf(
                        size,
                        segment -> StoredHistory.timelinesAfter(source, system, segment.timeline())
                                .hasElements()
                                .flatMap(isLeft -> isLeft
                                        ? streamed.isArchived(segment).map(archived -> !archived)
                                        : Mono.just(false))))
                .transform(inTurn(
                        piece -> route.to
                                .store()
                                .stat(piece.name())
                                .hasElement()
                                .filter(there -> !there)
                                .map(lacking -> piece),
                        1));
    }

    private Route route(Repository from, Repository to, Share share, Progress progress) {
        requireSameCluster(from, to);
        return new Route(from, to, share, writer, new SealedCopy(from, to, () -> generations(from, to)), progress);
    }

    private Mono<Void> generations(Repository from, Repository to) {
        return new GenerationCopy(access, from.store(), from.marker())
                .run(to.store(), from.keyring().generation())
                .then();
    }

    /** Fails with {@link IntegrityFailed} unless both repositories have the same cluster and root key. */
    public static void requireSameCluster(Repository from, Repository to) {
        String ours = from.marker().cluster();
        String theirs = to.marker().cluster();
        if (!ours.equals(theirs)
                || !from.derivations().rootHex().equals(to.derivations().rootHex())) {
            throw new IntegrityFailed(
                    from + " belongs to cluster " + ours + ", " + to + " to " + theirs
                            + (ours.equals(theirs) ? " by its marker, but with another root key" : ""),
                    "objects are copied within one cluster; `tidemark init` gives a new repository its keyset");
        }
    }

    private static Flux<StoredObject> beforeBackups(Route route, SystemIdentifier system) {
        return wanted(route, system, parts(system, BEFORE_BACKUPS));
    }

    /** Returns the streamed pieces that the target lacks, of segments that are not archived. */
    private static Flux<StoredObject> pieces(Route route, Inventory system) {
        WalSegmentSize size = system.streamed().isEmpty() ? null : system.segmentSize();
        if (size == null) {
            return Flux.empty();
        }
        SegmentRuns archived = system.normalSegments();
        ExpiredWal expired = system.expiredWal();
        return route.missing(ObjectNames.streamPrefix(system.system())).filter(object -> {
            StreamPiece piece = PieceNames.pieceOf(object.name());
            return route.share.has(object.name())
                    && isKnown(route, object)
                    && piece != null
                    && !archived.contains(piece.segment(size))
                    && expired.rangeOf(piece.segment(size)) == null;
        });
    }

    private static Flux<String> parts(SystemIdentifier system, List<String> names) {
        return Flux.fromIterable(names).map(part -> system + "/" + part + "/");
    }

    private static Flux<StoredObject> wanted(Route route, SystemIdentifier system, Flux<String> prefixes) {
        return expired(route.from, route.to, system)
                .flatMapMany(expired -> prefixes.transform(inTurn(route::missing, 1))
                        .filter(object ->
                                route.share.has(object.name()) && isKnown(route, object) && isWanted(expired, object)));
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
        WalSegmentName segment = ObjectNames.walSegment(object.name());
        return segment == null || expired.stream().allMatch(list -> list.rangeOf(segment) == null);
    }

    private static boolean isKnown(Route route, StoredObject object) {
        boolean known = ObjectNames.parse(object.name()).isPresent();
        if (!known) {
            route.problems.add(object.name(), "Tidemark gives no object such a name");
        }
        return known;
    }

    /** Does the work for each complete backup. For the others, the reason is noted. */
    private static void eachBackup(Route route, Inventory system, Consumer<BackupCopy> work) {
        for (Backup backup : system.backups()) {
            ManifestLine.Header header = backup.header();
            if (header != null) {
                work.accept(new BackupCopy(route, system, backup, header));
                continue;
            }
            switch (backup.state()) {
                case COMPLETE, UNREADABLE ->
                    route.problems.add(ObjectNames.manifest(system.system(), backup.label()), backup.problem());
                case UNFINISHED ->
                    route.notCopied.add(backup.label()
                            + (backup.onlyLendsPacks()
                                    ? ": only its shared packs are there"
                                    : ": it is running or was interrupted"));
                case REMOVED -> route.notCopied.add(backup.label() + ": it was removed in " + route.from);
                case ABANDONED -> route.notCopied.add(backup.label() + ": it was interrupted and given up");
            }
        }
    }
}
