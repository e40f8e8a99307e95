package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import reactor.core.publisher.Mono;

/** Finds out whether a backup needs a segment, or proves that it existed. Such a segment may be lost, but it is not absent. */
final class BackupNeeds {
    private static final int AT_ONCE = 8;

    private final Repository repository;
    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final Unreadable unreadable;

    /** What to do with a manifest that cannot be read. */
    enum Unreadable {
        /** Fail: it may be the one that needs the segment. */
        DOUBT,
        /** Pass over it. A restore has already planned without it, and has said so; its recovery must be able to end. */
        PASSED_OVER
    }

    BackupNeeds(Repository repository, SystemIdentifier system, WalSegmentSize size, Unreadable unreadable) {
        this.repository = repository;
        this.system = system;
        this.size = size;
        this.unreadable = unreadable;
    }

    /** Returns the name of a manifest that needs the segment; empty if none does. Reads the first line of each manifest. */
    Mono<ObjectName> needing(WalSegmentName segment) {
        return repository
                .store()
                .list(ObjectNames.backupPrefix(system))
                .map(object -> object.name())
                .filter(name -> ObjectNames.parse(name)
                        .filter(parsed -> parsed instanceof CatalogName.Manifest)
                        .isPresent())
                .transform(sideBySideInOrder(
                        name -> header(name)
                                .filter(header -> needs(header, segment))
                                .map(header -> name),
                        AT_ONCE,
                        1))
                .next();
    }

    private Mono<ManifestLine.Header> header(ObjectName manifest) {
        return ManifestReader.lines(repository.objects().file(manifest), manifest.value())
                .next()
                .ofType(ManifestLine.Header.class)
                .onErrorResume(this::isPassedOver, damaged -> Mono.empty());
    }

    private boolean isPassedOver(Throwable error) {
        return unreadable == Unreadable.PASSED_OVER
                && !(error instanceof ObjectMissing)
                && io.tidemark.pipeline.repository.catalog.sealed.Unreadable.isAboutOneObject(error);
    }

    /**
     * A backup needs WAL of its own, and it proves that the WAL before it was written: a restore from an older backup needs
     * that. The backup of a stopped directory contains its own WAL from the redo point on, and its last segment is archived
     * only after the server has been started again.
     */
    private boolean needs(ManifestLine.Header header, WalSegmentName segment) {
        if (!header.timeline().equals(segment.timeline())) {
            return false;
        }
        return header.origin() == BackupOrigin.STOPPED
                ? !segment.end(size).isAfter(header.redo())
                : segment.start(size).isBefore(header.archivedUntil());
    }
}
