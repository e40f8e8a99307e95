package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.restore.branch.WalBranch;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.log.EncryptedWalCheck;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreSource;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What the last segment of a draft's WAL says about itself. It may be corrupt, which matters only if recovery needs it.
 *
 * @param archived when it was archived; null if there is no segment, or if it is corrupt
 * @param completeUntil a time up to which it shows that no commit is missing; null if it does not tell, or if the target is no time
 * @param corrupt null if it could be read
 */
public record LastSegment(
        @Nullable Instant archived,
        @Nullable Instant completeUntil,
        @Nullable CorruptSegment corrupt) {

    /** Reads the last segment of one branch of the WAL. */
    record Reader(
            RestoreSource source, Restorable held, WalSegmentSize size, WalBranch branch, EncryptedWalCheck asFound) {
        LastSegment read(TimelinePath path, RecoveryTarget target) {
            WalSegmentName through = held.unarchived().archivedThrough(branch.wal(), path, size);
            try {
                return new LastSegment(archived(through, path), completeUntil(target), null);
            } catch (RuntimeException why) {
                if (through == null || !Unreadable.isDamaged(why)) {
                    throw why;
                }
                return new LastSegment(null, null, new CorruptSegment(through, why));
            }
        }

        private @Nullable Instant archived(@Nullable WalSegmentName through, TimelinePath path) {
            if (branch.archived() != null || through == null) {
                return branch.archived();
            }
            return await(Mono.justOrEmpty(asFound.objectOf(through))
                    .switchIfEmpty(
                            held.inventory().normalSegments().contains(through)
                                    ? Mono.just(ObjectNames.segment(held.system(), through))
                                    : WalView.archived(source.objects(), held.system())
                                            .withUnfinished(size, path.history())
                                            .find(through)
                                            .map(form -> form.name().objectName()))
                    .flatMap(new CatalogReader(source)::written));
        }

        private @Nullable Instant completeUntil(RecoveryTarget target) {
            WalSegmentName through = branch.wal().through();
            Optional<Instant> unarchived = held.unarchived().lastWrite(through);
            if (through == null
                    || unarchived.isPresent()
                    || target.kind() != RecoveryTarget.Kind.TIME
                    || asFound.objectOf(through).isEmpty()
                            && !branch.objects().containsKey(through)
                            && !held.inventory().normalSegments().contains(through)) {
                return unarchived.orElse(null);
            }
            return awaitOptional(new CatalogReader(source)
                            .completeUntil(
                                    asFound.objectOf(through).orElseGet(() -> branch.objectOf(held.system(), through))))
                    .orElse(null);
        }
    }
}
