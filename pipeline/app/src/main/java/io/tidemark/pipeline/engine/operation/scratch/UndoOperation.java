package io.tidemark.pipeline.engine.operation.scratch;

import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.config.RehearsalRules;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.json.Json;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.undo.LoggedTransaction;
import io.tidemark.pipeline.restore.undo.RowTrail;
import io.tidemark.pipeline.restore.undo.Undo;
import java.nio.file.Path;

/** Writes the script that reverses one transaction. It recovers two scratch copies, one after the other, so it needs the room of one. */
public record UndoOperation(CommandContext context, RestoreOperation restore, RehearsalRules rules, Audience audience) {
    /** What was written, and from which backup. */
    public record Undone(@Json.Inline Undo.Written written, String repository, BackupLabel backup) {}

    /** @param request its target is just before the commit of the transaction */
    public Undone run(RestoreRequest request, long xid, Undo.Request asked) {
        asked.file().requireWritable();
        try (ScratchCopy before = new ScratchCopy(context, restore, rules, audience);
                RowTrail trail = new RowTrail(before.place().root())) {
            RestorePlan plan = before.planForRows(request);
            if (plan.keys() != null) {
                asked.file().requirePlaintextAllowed();
            }
            Path program = before.requirePossible(plan);
            LoggedTransaction transaction =
                    LoggedTransaction.find(plan, xid, plan.draft().replayEnd().plus(-1), trail);
            if (!transaction.commit().equals(plan.draft().stop().reached())) {
                throw new RefusedForSafety(
                        "recovery would not stop at the commit of transaction " + xid + ", at " + transaction.commit(),
                        "name the transaction itself: --xid " + xid);
            }
            try (Undo undo = new Undo(
                    transaction, trail, plan.draft().system().system(), asked, before.place(), context.random())) {
                try (ScratchCopy after = new ScratchCopy(context, restore, rules, audience)) {
                    undo.readAfter(after.logIn(after.recover(
                            after.planForRows(justAfter(request, plan, transaction)), program, anew -> {})));
                }
                ScratchCopy.Running running = before.recover(plan, program, anew -> {});
                return new Undone(
                        undo.readBefore(before.logIn(running)),
                        running.plan().source().name(),
                        running.plan().backup());
            }
        }
    }

    private static RestoreRequest justAfter(RestoreRequest request, RestorePlan before, LoggedTransaction transaction) {
        return request.with(request.goal()
                        .withTarget(new RecoveryTarget.Position(transaction.commit()))
                        .withInclusion(RecoveryGoal.Inclusion.INCLUSIVE))
                .withSystem(before.draft().system().system())
                .withTimeline(before.draft().path().timeline())
                .withBackup(before.backup());
    }
}
