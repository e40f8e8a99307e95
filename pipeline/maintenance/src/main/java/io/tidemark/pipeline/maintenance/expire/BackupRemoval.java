package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.retention.Objection;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision.Verdict;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks.Phase;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks.Removal;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Marks one backup for removal, and decides the removal. Each step is one put, so if two processes try at once, one of them decides. */
record BackupRemoval(Repository repository, SystemIdentifier system, BackupLabel label, MarkWriter writer) {
    /** Asks the store how far the removal is now. */
    Removal state() {
        return await(RemovalMarks.of(repository.objects(), system, label));
    }

    /** Asks the store whether a person holds the backup now, or an instant recovery claims it. */
    Optional<Objection> keeper() {
        RemovalMarks marks = RemovalMarks.holdsOf(repository.objects(), system, label);
        if (marks.isHeld(label)) {
            return Optional.of(Objection.HELD);
        }
        return marks.isClaimed(label) ? Optional.of(Objection.CLAIMED) : Optional.empty();
    }

    /**
     * Marks the backup with a tombstone. A user may put a hold at the same moment. Both look for the other's object after they have put their
     * own, and the hold wins.
     *
     * @return the state of the backup now: marked, or kept after all
     */
    Removal mark(Duration grace, String reason) {
        Removal before = state();
        if (before.phase() != Phase.KEPT) {
            return before;
        }
        int round = before.round() + 1;
        Instant now = writer.clock().instant();
        writer.put(
                repository,
                ObjectNames.tombstone(system, label, round),
                "tombstone",
                new Tombstone(label, round, now, now.plus(grace), reason).write());
        if (keeper().isPresent()) {
            decide(round, Verdict.UNDO);
        }
        return state();
    }

    /** Decides a removal that has begun. Returns the decision in force: this one, or another one that was put first. */
    Verdict decide(int round, Verdict verdict) {
        RemovalDecision decision =
                new RemovalDecision(label, round, verdict, writer.clock().instant());
        if (writer.put(
                repository, ObjectNames.tombstoneDecision(system, label, round), "tombstone", decision.write())) {
            return verdict;
        }
        return state().phase() == Phase.REMOVED ? Verdict.REMOVE : Verdict.UNDO;
    }
}
