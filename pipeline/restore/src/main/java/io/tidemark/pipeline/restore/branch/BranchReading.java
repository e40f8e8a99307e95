package io.tidemark.pipeline.restore.branch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.SegmentJoint;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.restore.branch.WalBranches.Level;
import io.tidemark.pipeline.restore.history.StoredContent;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectMissing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads the segments with several contents, and their neighbours. Finds out which content continues which, and what the records
 * in them say.
 */
final class BranchReading {
    private static final int MAIN_DATA_BYTES = 1 << 10;

    private final RestoreSource source;
    private final Header backup;
    private final TimelinePath path;
    private final WalSegmentSize size;
    private final Map<StoredContent, Look> looks = new HashMap<>();

    /** What was found in one segment. */
    static final class Look {
        private final Header backup;
        private final @Nullable Lsn left;
        private @Nullable Instant lastTransaction;
        private boolean endsBackup;
        private boolean passesSwitch;
        private @Nullable Throwable damage;

        /** @param left where the path leaves the segment's timeline; null if it does not */
        private Look(Header backup, @Nullable Lsn left) {
            this.backup = backup;
            this.left = left;
        }

        /** When the last transaction in this segment ended; null if none did. */
        @Nullable
        Instant lastTransaction() {
            return lastTransaction;
        }

        /** Whether the segment has the last record of the backup, which shows that the backup was made on this branch. */
        boolean endsBackup() {
            return endsBackup;
        }

        /**
         * Whether a record lies across the position where the next timeline begins. Then the next timeline continues another
         * content.
         */
        boolean passesSwitch() {
            return passesSwitch;
        }

        /** Null if the segment can be read. */
        @Nullable
        Throwable damage() {
            return damage;
        }

        private void take(WalRecord record) {
            MainData.timeOf(record).ifPresent(time -> lastTransaction = time);
            // a switch record counts as long as the rest of its segment
            passesSwitch |= left != null
                    && record.start().lsn().isBefore(left)
                    && left.isBefore(record.end())
                    && !(MainData.of(record) instanceof XlogData.Switch);
            endsBackup |= record.end().equals(backup.stop().lsn()) && isLastOfBackup(record);
        }

        /** A standby writes no record when a backup ends. There any record counts that ends at the right position. */
        private boolean isLastOfBackup(WalRecord record) {
            MainData data = MainData.of(record);
            return switch (backup.origin()) {
                case STANDBY -> true;
                case PRIMARY ->
                    data instanceof XlogData.BackupEnd end
                            && end.start().equals(backup.start().lsn());
                case STOPPED ->
                    data instanceof XlogData.Checkpoint point && point.redo().equals(backup.redo());
            };
        }
    }

    /**
     * @param backup the backup that recovery begins with
     * @param path the timelines that recovery goes along
     */
    BranchReading(RestoreSource source, Header backup, TimelinePath path) {
        this.source = source;
        this.backup = backup;
        this.path = path;
        this.size = backup.cluster().segmentSize();
    }

    /** The name of the repository, for messages. */
    String repository() {
        return source.name();
    }

    /** Returns what was found in a segment that has been read. */
    Look look(StoredContent content) {
        return looks.getOrDefault(content, new Look(backup, null));
    }

    /** Reads each content of a segment, and tells the tree which contents of the next segment continue it. */
    void join(WalBranches tree, Level level, @Nullable Level next) {
        for (StoredContent content : level.contents()) {
            Look look = new Look(
                    backup,
                    path.leg(level.file().timeline()).map(TimelinePath.Leg::end).orElse(null));
            looks.put(content, look);
            try {
                List<SegmentJoint> joints = read(level, content, look, next);
                for (int i = 0; next != null && i < joints.size(); i++) {
                    if (holds(joints.get(i), next.contents().get(i))) {
                        tree.join(content, next.contents().get(i));
                    }
                }
            } catch (ObjectMissing | ForeignObject | IntegrityFailed | DamagedObject why) {
                look.damage = why;
            }
        }
    }

    /** Returns how the content goes on in each content of the next segment, as far as its own bytes tell it. */
    private List<SegmentJoint> read(Level level, StoredContent content, Look look, @Nullable Level next) {
        WalReader all = new WalReader(
                level.file(), TimelineHistory.assumed(level.file().timeline()), MAIN_DATA_BYTES, look::take);
        List<SegmentJoint> joints = new ArrayList<>();
        for (int i = 0; next != null && i < next.contents().size(); i++) {
            joints.add(new SegmentJoint(
                    level.file(), size, TimelineHistory.assumed(next.file().timeline())));
        }
        awaitDone(Buffers.each(bytes(content), buffer -> {
            all.feed(buffer.nioBuffer());
            joints.forEach(joint -> joint.feed(buffer.nioBuffer()));
        }));
        return joints;
    }

    /**
     * Reads the second segment only until it is decided whether it continues the first one. A damaged segment continues
     * nothing.
     */
    private boolean holds(SegmentJoint joint, StoredContent behind) {
        return await(Buffers.used(bytes(behind), buffer -> joint.feed(buffer.nioBuffer()))
                .takeUntil(fed -> joint.isDecided())
                .then(Mono.fromSupplier(joint::holds))
                .onErrorReturn(Unreadable::isDamagedOrMissing, false));
    }

    private Flux<ByteBuf> bytes(StoredContent content) {
        return ObjectNames.parse(content.object())
                        .filter(name -> name.mayBePartial() || name.original() instanceof StreamPiece)
                        .isEmpty()
                ? source.objects().file(content.object(), size.bytes(), facts -> {})
                : segments().content(WalSegmentName.parse(content.file()), size);
    }

    /** Emits the content of a segment that only streamed pieces or a {@code .partial} file hold. The object with its last WAL names it. */
    Mono<StoredContent> unfinished(WalSegmentName segment) {
        return segments()
                .find(segment)
                .filter(SegmentForm::isUnfinished)
                .map(form -> StoredContent.of(segment.toString(), form.name(), form.facts()));
    }

    private StoredSegments segments() {
        return WalView.archived(source.objects(), backup.cluster().systemIdentifier())
                .withUnfinished(size, path.history());
    }
}
