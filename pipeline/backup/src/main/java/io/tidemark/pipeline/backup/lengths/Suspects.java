package io.tidemark.pipeline.backup.lengths;

import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths.Length;
import io.tidemark.pipeline.repository.catalog.log.IndexKeeper;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the relations that may have lost pages: they are shorter than in the last sound backup, or than the WAL since then has made them. It reads
 * only the metadata of that WAL. A relation that this metadata shows as truncated or removed is no suspect. One use.
 */
final class Suspects {
    /** The archiver indexes older segments, so only so many are asked one by one. */
    static final int NEWEST_SEGMENTS = 2 * IndexKeeper.MOST_NEW_SEGMENTS;

    private final Header backup;
    private final RelationSizes sizes;
    private final Baseline baseline;
    private final WalSegmentSize size;
    private final Set<Long> explained = new HashSet<>();
    private final Map<Long, Suspect> found = new TreeMap<>();

    /**
     * @param had the length that the relation should have
     * @param since the WAL from here on decides
     * @param isOfBackup whether the sound backup has that length; otherwise a record after {@code since} writes the last page
     */
    record Suspect(Length had, Lsn since, boolean isOfBackup) {}

    Suspects(Header backup, RelationSizes sizes, Baseline baseline) {
        this.backup = backup;
        this.sizes = sizes;
        this.baseline = baseline;
        this.size = backup.cluster().segmentSize();
    }

    /** Waits, and fails if the store does not answer. */
    Collection<Suspect> in(SealedObjects objects) {
        WalEnds wal = new WalEnds(objects, backup.cluster().systemIdentifier(), size);
        long window = (long) NEWEST_SEGMENTS * size.bytes();
        Lsn newest = new Lsn(Math.max(0, backup.stop().lsn().value() - window));
        Header sound = baseline.sound();
        List<LogSpan> way = sound == null
                ? wal.spansFrom(WalSegmentName.of(backup.timeline(), newest, size)).stream()
                        .filter(span -> span.timeline().equals(backup.timeline()))
                        .toList()
                : wholePath();
        awaitEach(
                wal.log()
                        .asking(segment -> segment.end(size).isAfter(newest))
                        .ofInspected()
                        .backwards(
                                LogSpan.between(
                                        way,
                                        sound == null ? newest : sound.redo(),
                                        backup.stop().lsn(),
                                        size),
                                this::mayTell),
                this::take);
        if (sound != null) {
            baseline.sizes().all().forEach(had -> suspect(new Suspect(had, sound.redo(), /* isOfBackup= */ true)));
        }
        return found.values();
    }

    private List<LogSpan> wholePath() {
        Map<TimelineId, LogSpan> all = new HashMap<>();
        baseline.path().legs().stream()
                .filter(leg -> !leg.begin().isAfter(backup.stop().lsn()))
                .forEach(leg -> all.put(
                        leg.timeline(),
                        new LogSpan(
                                WalSegmentName.of(leg.timeline(), leg.begin(), size),
                                WalSegmentName.of(leg.timeline(), backup.stop().lsn(), size))));
        return baseline.path().stored(all, size);
    }

    private boolean mayTell(LogFacts facts) {
        RelationLengths lengths = facts.changed().lengths();
        return lengths.isShortened()
                || !lengths.truncated().isEmpty()
                || !facts.removals().isEmpty()
                || lengths.grown().stream().anyMatch(sizes::isShorterThan);
    }

    /** The newest segment comes first. A page that is added after the redo point may be missing, because replay adds it again. */
    private void take(SegmentLog segment) {
        RelationLengths lengths = segment.facts().changed().lengths();
        lengths.truncated().stream()
                .filter(left -> !sizes.isShorterThan(left))
                .forEach(left -> explained.add(left.relation()));
        segment.facts()
                .removals()
                .forEach(removal -> removal.files().stream()
                        .filter(file -> sizes.pages(removal.database(), file).isPresent())
                        .forEach(file -> explained.add(Length.relation(removal.database(), file))));
        if (segment.segment().start(size).isBefore(backup.redo())) {
            lengths.grown()
                    .forEach(had -> suspect(new Suspect(had, segment.segment().start(size), /* isOfBackup= */ false)));
        }
    }

    /** The sound backup comes last, and replaces what a segment has shown: its pages are evidence even if that WAL cannot be read. */
    private void suspect(Suspect suspect) {
        long relation = suspect.had().relation();
        if (sizes.isShorterThan(suspect.had()) && !explained.contains(relation)) {
            found.merge(relation, suspect, (first, later) -> later.isOfBackup() ? later : first);
        }
    }
}
