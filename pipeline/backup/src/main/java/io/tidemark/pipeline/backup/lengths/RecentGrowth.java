package io.tidemark.pipeline.backup.lengths;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths.Length;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * How far relations have grown between the last sound backup and a new one. If there are only a few segments between the two, their metadata is read
 * together with that of the backup's own WAL, and a backup without a shorter relation asks nothing more.
 *
 * @param grown null if it is not known
 */
public record RecentGrowth(@Nullable List<Length> grown) {
    public static final RecentGrowth UNKNOWN = new RecentGrowth(null);

    private static final int AT_ONCE = 16;

    /** @param listed the directory of WAL in which the backup ends */
    public static Mono<RecentGrowth> read(
            SealedObjects objects, Header backup, Baseline baseline, List<StoredObject> listed) {
        Header sound = baseline.sound();
        if (sound == null || !sound.timeline().equals(backup.timeline())) {
            return Mono.just(UNKNOWN);
        }
        WalSegmentSize size = backup.cluster().segmentSize();
        // A primary switches its segment at the end of a backup.
        Lsn from = sound.stop().lsn().plus(sound.origin() == BackupOrigin.PRIMARY ? size.bytes() - 1 : 0);
        WalSegmentName first = WalSegmentName.of(backup.timeline(), from, size);
        // It does so at the start too.
        Lsn to = backup.redo().plus(backup.origin() == BackupOrigin.PRIMARY ? -size.bytes() : 0);
        WalSegmentName last = WalSegmentName.of(backup.timeline(), to, size);
        if (last.compareTo(first) < 0) {
            return Mono.just(new RecentGrowth(List.of()));
        }
        LogSpan between = new LogSpan(first, last);
        if (between.count(size) > Suspects.NEWEST_SEGMENTS) {
            return Mono.just(UNKNOWN);
        }
        StoredSegments stored =
                WalView.archived(objects, backup.cluster().systemIdentifier()).knowing(listed);
        return Flux.fromStream(() -> between.names(size, LogSpan.Order.OLDEST_FIRST))
                .transform(sideBySide(
                        segment -> stored.find(segment).onErrorComplete(Unreadable::isAboutOneObject), AT_ONCE))
                .flatMapIterable(form -> LogFactsField.of(form.facts())
                        .map(facts -> facts.changed().lengths().grown())
                        .orElse(List.of()))
                .collectList()
                .map(RecentGrowth::new);
    }

    /** Whether each relation is at least as long as in the sound backup, and as it has grown since. */
    boolean fits(RelationSizes sizes, Baseline baseline) {
        return grown != null
                && Stream.concat(grown.stream(), baseline.sizes().all()).noneMatch(sizes::isShorterThan);
    }
}
