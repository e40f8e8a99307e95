package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Checks that archiving has found no damaged record in the WAL which a backup needs to become consistent. Recovery would end there.
 *
 * @param span the archived segments of that WAL
 */
record SoundRecords(Header backup, WalArrival.Span span) {
    private static final int AT_ONCE = 16;

    /**
     * Fails with {@link IntegrityFailed} if there is such a record, and also if the last segment cannot be opened. It reads only metadata.
     *
     * @param listed objects whose length need not be asked for
     */
    Mono<Void> requireIn(BackupTarget target, List<StoredObject> listed) {
        WalSegmentSize size = backup.cluster().segmentSize();
        SystemIdentifier system = backup.cluster().systemIdentifier();
        LogSpan all = new LogSpan(span.first(), span.last());
        StoredSegments stored = WalView.archived(target.objects(), system).knowing(listed);
        StoredSegments earlier =
                all.count(size) <= AT_ONCE ? stored : new ArchivedLog(target.objects(), system, size).indexedSegments();
        return Flux.fromStream(() -> all.names(size, LogSpan.Order.OLDEST_FIRST))
                .transform(sideBySideInOrder(
                        segment -> segment.equals(span.last())
                                ? stored.find(segment).onErrorComplete(ForeignObject.class)
                                : earlier.find(segment).onErrorComplete(Unreadable::isAboutOneObject),
                        AT_ONCE,
                        1))
                .flatMapIterable(form -> LogFactsField.atLeast(form.facts())
                        .map(LogFacts::damage)
                        .orElse(List.of()))
                .filter(record -> !record.isBefore(backup.redo())
                        && record.isBefore(backup.stop().lsn()))
                .next()
                .flatMap(
                        record -> Mono.error(
                                new IntegrityFailed(
                                        "the record at " + record + " in WAL "
                                                + WalSegmentName.of(backup.timeline(), record, size)
                                                + " was damaged before it reached repository \"" + target.name()
                                                + "\": the backup could not be restored",
                                        "run `tidemark backup` again now, because no restore gets past that record. Then check the disk and the memory of the server")));
    }
}
