package io.tidemark.pipeline.rescue;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.undo.History;
import io.tidemark.pipeline.rescue.undo.HistoryReading;
import io.tidemark.pipeline.rescue.undo.KnownDdl;
import io.tidemark.pipeline.rescue.undo.LoggedTransaction;
import io.tidemark.pipeline.rescue.undo.Migration;
import io.tidemark.pipeline.rescue.undo.RowTrail;
import io.tidemark.pipeline.rescue.undo.TwoStates;
import io.tidemark.pipeline.rescue.undo.Undo;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.search.before.UndonePeriod;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.find.WrittenTransaction;
import io.tidemark.pipeline.search.names.RemovedObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the script that reverses one transaction or those of a period, or shows what they have done. It recovers two scratch copies, one after the other, so it
 * needs the room of one.
 */
public record UndoOperation(
        Site site,
        RestoreSources sources,
        RehearsalRules rules,
        RescueObserver audience,
        CopyScope scope,
        RefusalHints wayOut) {
    /** An undo keeps its downloads if the disk has room for three copies: the restored files, the downloads, and the replayed WAL. */
    private static final int COPIES_FOR_DOWNLOADS = 3;

    private static final int MOST_DDL = 30;

    /** What is undone. */
    public sealed interface Work {
        /** Its target is the earlier state. */
        RestoreRequest request();
    }

    /** @param request its target is just before the commit */
    public record Transaction(RestoreRequest request, long xid) implements Work {}

    public record Period(RestoreRequest request, UndonePeriod.Found found) implements Work {}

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

    /** @param transaction what the WAL says about the one that was asked for; null for a period */
    public record Shown(History history, @Nullable WrittenTransaction transaction) {}

    public static void requireRows(UndoneStatement statement) {
        RemovedObject.How how = statement.how();
        if (how == RemovedObject.How.DROPPED || how == RemovedObject.How.DATABASE_DROPPED) {
            throw new RefusedForSafety(
                    "--undo reverses changes of rows, and cannot bring back what was dropped",
                    "leave --undo out, and add --table NAME: the file then has the whole table as it was before");
        }
    }

    public Undone write(Work work, Undo.Request asked, Undo.Script script) {
        script.output().requireWritable();
        PartialCopy small = new PartialCopy(scope, audience, wayOut, site.cpu());
        return small.run(() -> {
            try (ScratchCopy before = new ScratchCopy(site, sources, rules, audience);
                    RowTrail trail = new RowTrail(before.place().root())) {
                RestorePlan whole = before.planForExport(work.request(), script.output()::requirePlaintextAllowed);
                Undo.Subject subject = subject(work, asked, whole, trail);
                try (Undo undo =
                        new Undo(subject, script, whole.draft().system().system(), before.place(), site.random())) {
                    Compared<Undo.Written> done = compare(before, narrowed(small, whole, subject), work, subject, undo);
                    return new Undone(
                            done.result(),
                            done.plan().source().name(),
                            done.plan().backup(),
                            done.plan().bytesOnDisk(),
                            small.whyWhole());
                }
            }
        });
    }

    /** @param plaintext whether the output may have values of encrypted rows */
    public Shown show(Work work, Undo.Request asked, ExportOutput.Plaintext plaintext) {
        PartialCopy small = new PartialCopy(scope, audience, wayOut, site.cpu());
        return small.run(() -> {
            try (ScratchCopy before = new ScratchCopy(site, sources, rules, audience);
                    RowTrail trail = new RowTrail(before.place().root())) {
                RestorePlan whole = before.planForExport(work.request(), () -> requireShowable(asked, plaintext));
                trail.followDeletes();
                Undo.Subject subject = subject(work, asked, whole, trail);
                try (HistoryReading history = new HistoryReading(
                        subject, whole.draft(), plaintext, before.place().root(), site.random())) {
                    return new Shown(
                            compare(before, narrowed(small, whole, subject), work, subject, history)
                                    .result(),
                            work instanceof Period ? null : written(work, whole, subject.transaction()));
                }
            }
        });
    }

    private static void requireShowable(Undo.Request asked, ExportOutput.Plaintext plaintext) {
        if (asked.condition() != null && !plaintext.isAllowed()) {
            throw new RefusedForSafety(
                    "pg_tde encrypts this cluster, and the file behind standard output would have the values of these rows",
                    "show them on a terminal, or lead them into a pipe such as | less. A file needs --allow-plaintext-file");
        }
    }

    /** Reads the WAL. Fails if it shows that no script can be made. */
    private Undo.Subject subject(Work work, Undo.Request asked, RestorePlan plan, RowTrail trail) {
        if (work instanceof Period period) {
            requireStop(plan, period.found().commits().first(), "the start of the period", "choose a later --from");
            return new Undo.Subject(
                    asked, LoggedTransaction.find(plan, period.found(), trail), trail, KnownDdl.of(period.found()));
        }
        long xid = ((Transaction) work).xid();
        LoggedTransaction transaction =
                LoggedTransaction.find(plan, xid, plan.draft().replayEnd().plus(-1), trail);
        requireStop(
                plan,
                transaction.commit(),
                "the commit of transaction " + xid,
                "name the transaction itself: --xid " + xid);
        if (!transaction.changesCatalogs()) {
            return new Undo.Subject(asked, transaction, trail, KnownDdl.of(xid, List.of(), Undo::refused));
        }
        WrittenTransaction written = written(work, plan, transaction);
        if (Migration.prevents(written.ddl(), asked)) {
            throw withWayBack(written, "it has run DDL; nothing was restored");
        }
        return new Undo.Subject(
                asked,
                transaction,
                trail,
                KnownDdl.of(xid, written.ddl().relations(), why -> withWayBack(written, why)));
    }

    private WrittenTransaction written(Work work, RestorePlan plan, LoggedTransaction transaction) {
        return sources.transaction(along(work.request(), plan), transaction.xid(), transaction.commit());
    }

    private RefusedForSafety withWayBack(WrittenTransaction transaction, String why) {
        Migration migration = Migration.of(transaction.xid(), transaction.ddl(), transaction.tables());
        List<String> commands = wayOut.wayBack(migration);
        List<String> details = new ArrayList<>(first(transaction.ddl().lines(), "it "));
        if (!commands.isEmpty()) {
            details.add("the way back:");
            details.addAll(commands);
            details.addAll(first(migration.rest(), "this does not reverse that it "));
        }
        return new RefusedForSafety(
                "transaction " + transaction.xid() + " cannot be undone by one script: " + why,
                details,
                (commands.isEmpty() ? "" : "run these commands in this order, and read their notes. ")
                        + "For the old definitions of other objects, leave --undo out, and give --schema NAME --xid "
                        + transaction.xid() + " --exclusive");
    }

    private static List<String> first(List<String> lines, String before) {
        List<String> shown = new ArrayList<>(
                lines.stream().limit(MOST_DDL).map(before::concat).toList());
        if (lines.size() > MOST_DDL) {
            shown.add("and " + (lines.size() - MOST_DDL) + " more");
        }
        return shown;
    }

    private static void requireStop(RestorePlan plan, Lsn commit, String what, String hint) {
        if (!commit.equals(plan.draft().stop().reached())) {
            throw new RefusedForSafety("recovery would not stop at " + what + ", at " + commit, hint);
        }
    }

    private static RestorePlan narrowed(PartialCopy small, RestorePlan whole, Undo.Subject subject) {
        return small.narrowed(
                whole,
                search -> subject.request().tables().isEmpty()
                        ? subject.transaction().holes(search)
                        : search.besidesTables(subject.request().tables()));
    }

    /** @param plan the one that was carried out for the earlier state */
    private record Compared<T>(T result, RestorePlan plan) {}

    private <T> Compared<T> compare(
            ScratchCopy before, RestorePlan plan, Work work, Undo.Subject subject, TwoStates<T> reader) {
        Path program = before.requirePossible(plan);
        Lsn last = work instanceof Period period
                ? period.found().commits().last()
                : subject.transaction().commit();
        RestoreRequest request = along(work.request(), plan).withBackup(plan.backup());
        RestoreRequest justAfter = request.with(request.goal()
                .withTarget(new RecoveryTarget.Position(last))
                .withInclusion(RecoveryGoal.Inclusion.INCLUSIVE));
        Supplier<ScratchCopy.Opened> both = () -> {
            try (ScratchCopy after = new ScratchCopy(site, sources, rules, audience)) {
                RestorePlan later = after.planForRows(justAfter);
                reader.readAfter(after.open(later.with(plan.holes()), program).server());
            }
            return before.open(plan, program);
        };
        ScratchCopy.Opened opened = before.place()
                .forDownloads(COPIES_FOR_DOWNLOADS * plan.bytesOnDisk())
                .map(directory -> sources.downloadingOnce(directory, both))
                .orElseGet(both);
        return new Compared<>(
                reader.readBefore(opened.server()), opened.running().plan());
    }

    private static RestoreRequest along(RestoreRequest request, RestorePlan plan) {
        return request.withSystem(plan.draft().system().system())
                .withTimeline(plan.draft().path().timeline());
    }
}
