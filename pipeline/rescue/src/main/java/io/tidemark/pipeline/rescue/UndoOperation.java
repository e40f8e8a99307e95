package io.tidemark.pipeline.rescue;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.undo.LoggedTransaction;
import io.tidemark.pipeline.rescue.undo.RowTrail;
import io.tidemark.pipeline.rescue.undo.Undo;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.search.before.UndonePeriod;
import io.tidemark.pipeline.search.before.UndoneStatement;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the script that reverses one transaction, or those of a period. It recovers two scratch copies, one after the other, so it needs the room of one. */
public record UndoOperation(
        Site site,
        RestoreSources sources,
        RehearsalRules rules,
        RescueObserver audience,
        CopyScope scope,
        RefusalHints wayOut) {
    /** An undo keeps its downloads if the disk has room for three copies: the restored files, the downloads, and the replayed WAL. */
    private static final int COPIES_FOR_DOWNLOADS = 3;

    /**
     * What was written, and from which backup.
     *
     * @param restoredBytes the size of the files that came back with their content, in one copy
     * @param wholeDatabase why the whole database was restored; null if it was not
     */
    public record Undone(
            @Json.Inline Undo.Written written,
            String repository,
            BackupLabel backup,
            long restoredBytes,
            @Json.IfPresent @Nullable String wholeDatabase) {}

    public static void requireRows(UndoneStatement statement) {
        if (statement.rows().isEmpty()) {
            throw new RefusedForSafety(
                    "--undo reverses changes of rows, and cannot bring back what was dropped or truncated",
                    "leave --undo out, and add --table NAME: the file then has the whole table as it was before");
        }
    }

    /** @param request its target is just before the commit of the transaction */
    public Undone run(RestoreRequest request, long xid, Undo.Request asked) {
        return run(request, asked, (plan, trail) -> {
            LoggedTransaction transaction =
                    LoggedTransaction.find(plan, xid, plan.draft().replayEnd().plus(-1), trail);
            requireStop(plan, xid, transaction.commit());
            return transaction;
        });
    }

    /** @param request its target is just before the commit of the first transaction */
    public Undone run(RestoreRequest request, UndonePeriod.Found period, Undo.Request asked) {
        return run(request, asked, (plan, trail) -> {
            requireStop(
                    plan, period.undone().get(0).xid(), period.undone().get(0).lsn());
            return LoggedTransaction.find(plan, period, trail);
        });
    }

    private static void requireStop(RestorePlan plan, long xid, Lsn commit) {
        if (!commit.equals(plan.draft().stop().reached())) {
            throw new RefusedForSafety(
                    "recovery would not stop at the commit of transaction " + xid + ", at " + commit,
                    "name the transaction itself: --xid " + xid);
        }
    }

    private Undone run(
            RestoreRequest request, Undo.Request asked, BiFunction<RestorePlan, RowTrail, LoggedTransaction> reading) {
        asked.output().requireWritable();
        PartialCopy small = new PartialCopy(scope, audience, wayOut, site.cpu());
        return small.run(() -> run(small, request, asked, reading));
    }

    private Undone run(
            PartialCopy small,
            RestoreRequest request,
            Undo.Request asked,
            BiFunction<RestorePlan, RowTrail, LoggedTransaction> reading) {
        try (ScratchCopy before = new ScratchCopy(site, sources, rules, audience);
                RowTrail trail = new RowTrail(before.place().root())) {
            RestorePlan whole = before.planForExport(request, asked.output()::requirePlaintextAllowed);
            LoggedTransaction transaction = reading.apply(whole, trail);
            RestorePlan plan = small.narrowed(
                    whole,
                    search -> asked.tables().isEmpty()
                            ? transaction.holes(search)
                            : search.besidesTables(asked.tables()));
            Path program = before.requirePossible(plan);
            try (Undo undo = new Undo(
                    transaction, trail, plan.draft().system().system(), asked, before.place(), site.random())) {
                Supplier<ScratchCopy.Opened> both = () -> {
                    try (ScratchCopy after = new ScratchCopy(site, sources, rules, audience)) {
                        RestorePlan later = after.planForRows(justAfter(request, plan, transaction));
                        undo.readAfter(
                                after.open(later.with(plan.holes()), program).server());
                    }
                    return before.open(plan, program);
                };
                ScratchCopy.Opened opened = before.place()
                        .forDownloads(COPIES_FOR_DOWNLOADS * plan.bytesOnDisk())
                        .map(directory -> sources.downloadingOnce(directory, both))
                        .orElseGet(both);
                RestorePlan done = opened.running().plan();
                return new Undone(
                        undo.readBefore(opened.server()),
                        done.source().name(),
                        done.backup(),
                        done.bytesOnDisk(),
                        small.whyWhole());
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
