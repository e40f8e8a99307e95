package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.archive.request.PushSettings;
import io.tidemark.pipeline.base.config.TdeSettings.InternalKeys;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.AccessRefused;
import java.time.Clock;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Stores the key files of a server's pg_tde in a repository before its WAL: without them nobody could decrypt the WAL. Such a
 * copy of the key files is called a capture.
 */
final class CaptureFirst {
    private final SystemIdentifier system;
    private final PushSettings settings;
    private final InternalKeys internalKeys;
    private final Compress compress;
    private final CaptureMemory memory;
    private final Clock clock;
    private final EventLog events;

    CaptureFirst(
            SystemIdentifier system,
            PushSettings settings,
            InternalKeys internalKeys,
            Compress compress,
            CaptureMemory memory,
            Clock clock,
            EventLog events) {
        this.system = system;
        this.settings = settings;
        this.internalKeys = internalKeys;
        this.compress = compress;
        this.memory = memory;
        this.clock = clock;
        this.events = events;
    }

    /**
     * Stores the key files if the segment needs them. Returns the segment as it is to be stored.
     *
     * <p>A segment that is stored as it was found cannot be read without its capture. So the repository is always asked for it,
     * and if another object has its name, the capture gets another one. A segment that is stored in plain does not need the
     * capture, so a damaged capture does not stop archiving.
     *
     * @param keys lent
     */
    Mono<PreparedFile> into(Repository repository, SegmentKeys keys, PreparedFile segment) {
        if (!keys.files().hasKeys()) {
            return Mono.just(segment);
        }
        if (keys.state() == WalState.AS_FOUND) {
            TdeFiles files = keys.files();
            return put(repository, Captures.nameOf(files), files, null, CaptureMemory.none())
                    .thenReturn(segment)
                    // The second name is always the same, so that the next segment finds this capture.
                    .onErrorResume(CaptureFirst::isUnusable, held -> beside(repository, files, "again", segment, held))
                    // The third name contains the time, so that nothing can have it already.
                    .onErrorResume(
                            CaptureFirst::isUnusable,
                            held -> beside(repository, files, clock.instant().toString(), segment, held));
        }
        OpenedFiles kept = internalKeys == InternalKeys.KEPT ? keys.opened() : null;
        return put(repository, Captures.nameOf(keys.files()), keys.files(), kept, memory)
                .onErrorResume(
                        AccessRefused.class,
                        refused -> kept == null ? Mono.error(refused) : withoutKeys(repository, keys.files()))
                .onErrorResume(
                        CaptureFirst::isUnusable,
                        damaged -> Mono.fromRunnable(() -> events.report(Event.of(ArchiveEvent.CAPTURE_DAMAGED)
                                .with("repository", repository.name())
                                .with("why", SystemWords.of(damaged)))))
                .thenReturn(segment);
    }

    private Mono<PreparedFile> beside(
            Repository repository, TdeFiles files, String attempt, PreparedFile segment, Throwable held) {
        CaptureName name = Captures.nameBeside(files, attempt);
        return put(repository, name, files, null, CaptureMemory.none()).then(Mono.fromSupplier(() -> {
            events.report(Event.of(ArchiveEvent.FOREIGN_NAME)
                    .with("repository", repository.name())
                    .with("object", new CatalogName.Capture(system, new Node(settings.node()), name).objectName())
                    .with("why", SystemWords.of(held)));
            return segment.withCapture(name);
        }));
    }

    /**
     * Either the object that has the capture's name cannot be used, or the key files themselves cannot. A later version may
     * know them.
     */
    private static boolean isUnusable(Throwable error) {
        return error instanceof IntegrityFailed || error instanceof NotInThisVersion;
    }

    /**
     * An archiving user may lack the right to add keys to a repository; backups add them later. The missing right is
     * remembered, so that it is not tried again for each segment.
     */
    private Mono<Void> withoutKeys(Repository repository, TdeFiles files) {
        return put(repository, Captures.nameOf(files), files, null, memory)
                .then(Mono.defer(() -> memory.remember(
                        repository.marker(),
                        new CatalogName.CaptureKeys(system, new Node(settings.node()), Captures.nameOf(files)))));
    }

    private Mono<Void> put(
            Repository repository,
            CaptureName name,
            TdeFiles files,
            @Nullable OpenedFiles opened,
            CaptureMemory believed) {
        return new Captures(system, new Node(settings.node()), settings.tool(), compress, believed, clock)
                .put(repository, name, files, TdeFiles.Scope.WAL, opened);
    }
}
