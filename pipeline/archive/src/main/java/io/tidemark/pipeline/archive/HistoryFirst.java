package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import java.nio.charset.StandardCharsets;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Stores a file of a timeline only where the repository has the server's own history of it. A segment does not show on which of two timelines
 * with the same number it was written, and a server that was promoted with {@code archive_mode = off} never offers its history file.
 *
 * @param agreed remembers the histories that repositories have, so that later segments cost no request
 */
record HistoryFirst(SystemIdentifier system, TimeMarks agreed, Scheduler files, EventLog events) {
    /**
     * The history file of the server that offers a file.
     *
     * @param text as Latin-1
     */
    record Own(PreparedFile file, String text) {}

    /** Stores the history file if the repository lacks it. Emits the file if it may be stored under its name; otherwise keeps it as conflicting WAL. */
    Mono<PreparedFile> before(Repository repository, PreparedFile file) {
        Own own = file.history();
        return own == null
                ? Mono.just(file)
                : hasNamesake(repository, own)
                        .flatMap(other ->
                                other ? keepBeside(repository, file, own).then(Mono.empty()) : Mono.just(file));
    }

    /** The file names its history, because its records may happen to continue those of the other timeline. */
    private Mono<Void> keepBeside(Repository repository, PreparedFile file, Own own) {
        String digest = ContentDigest.of(own.text().getBytes(StandardCharsets.ISO_8859_1))
                .sha256();
        return new RepositoryPush(repository, system, own.file(), events)
                .keptAsRival()
                .then(new RepositoryPush(repository, system, file.with(StoredHistory.OF_RIVAL, digest), events)
                        .keepOfOtherTimeline());
    }

    private Mono<Boolean> hasNamesake(Repository repository, Own own) {
        TimelineId timeline = own.file().name().timeline();
        String subject = String.join(
                " ", "history", repository.marker().repository(), system.toString(), timeline.toString(), own.text());
        Mono<Boolean> differs =
                Mono.defer(() -> StoredHistory.differs(repository.objects(), system, timeline, own.text()));
        // Another server may store its file at the same moment. The store decides who was first.
        Mono<Boolean> stored = Mono.defer(() -> new RepositoryPush(repository, system, own.file(), events).run())
                .then(differs.defaultIfEmpty(false))
                .onErrorResume(IntegrityFailed.class, refused -> differs.switchIfEmpty(Mono.error(refused)));
        Mono<Boolean> remembered = Mono.fromCallable(() -> agreed.mark(subject)).subscribeOn(files);
        return Mono.fromCallable(() -> agreed.markedAt(subject).isPresent())
                .subscribeOn(files)
                .flatMap(known -> known
                        ? Mono.just(false)
                        : differs.switchIfEmpty(stored)
                                .flatMap(other -> other ? Mono.just(true) : remembered.thenReturn(false)));
    }
}
