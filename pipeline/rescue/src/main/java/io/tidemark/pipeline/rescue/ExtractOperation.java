package io.tidemark.pipeline.rescue;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.scratch.NextCommit;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.TableExport;
import io.tidemark.pipeline.rescue.undo.LoggedTransaction;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.sinks.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Takes tables out of a scratch copy of one database. */
public record ExtractOperation(
        Site site,
        RestoreSources sources,
        RehearsalRules rules,
        RescueObserver audience,
        CopyScope scope,
        RefusalHints wayOut) {
    /**
     * What was written, and from which state of the cluster.
     *
     * @param otherTables further tables that the transaction of {@code --before} has changed
     * @param restoredBytes the size of the files that came back with their content
     * @param wholeDatabase why the whole database was restored; null if it was not
     */
    public record Extracted(
            @Json.Inline TableExport.Exported exported,
            String repository,
            BackupLabel backup,
            Lsn end,
            List<String> otherTables,
            long restoredBytes,
            @Json.IfPresent @Nullable String wholeDatabase) {}

    /** Returns the request for the database that it names, or else for the one in which the statement ran. */
    public static RestoreRequest inDatabase(RestoreRequest request, @Nullable TurningPoint point) {
        String found = point == null ? null : point.removed().databaseName();
        List<String> named = request.goal().databases();
        if (found == null || named.contains(found)) {
            return request;
        }
        if (named.isEmpty()) {
            return request.with(List.of(found), request.destination().keys());
        }
        // The same name in another database may have met the same fate later. Then this moment would be too late.
        throw new RefusedForSafety(
                "--before has found its statement in database " + found + ", and the table is in " + named.get(0),
                "write the database before the name in --before too: " + named.get(0)
                        + ".SCHEMA.TABLE; or give the moment with --lsn or --time");
    }

    /**
     * @param request names the database of the tables, or none if it is not known
     * @param point what {@code --before} has found; null for other targets
     * @param pgDump the program that the user has named; null to search
     */
    public Extracted run(
            RestoreRequest request, TableExport export, @Nullable TurningPoint point, @Nullable Path pgDump) {
        export.output().requireWritable();
        PartialCopy small = new PartialCopy(scope, audience, wayOut, site.cpu());
        return small.run(() -> run(small, request, export, point, pgDump));
    }

    private Extracted run(
            PartialCopy small,
            RestoreRequest request,
            TableExport export,
            @Nullable TurningPoint point,
            @Nullable Path pgDump) {
        try (ScratchCopy copy = new ScratchCopy(site, sources, rules, audience)) {
            RestorePlan whole = copy.planForExport(request, export.output()::requirePlaintextAllowed);
            RestorePlan plan = small.narrowed(whole, search -> search.besidesTables(export.tables()));
            Path server = copy.requirePossible(plan);
            Supplier<Path> dump =
                    () -> copy.programs().dump(plan.draft().backup().cluster().postgres(), pgDump);
            if (export.needsPgDump()) {
                // A missing program is reported before the recovery.
                var unused = dump.get();
            }
            ScratchCopy.Opened opened = copy.open(plan, server);
            ScratchCopy.Running running = opened.running();
            TableExport.Exported exported = export.run(
                    opened.server(),
                    request.goal().databases().isEmpty()
                            ? null
                            : request.goal().databases().get(0),
                    dump,
                    new TableExport.Accident(
                            point == null ? null : point.removed(),
                            export.needsCommit() && (point != null || namesCommit(request.goal()))
                                    ? nextCommit(running.plan())
                                    : null));
            return new Extracted(
                    exported,
                    running.plan().source().name(),
                    running.plan().backup(),
                    running.recovered().end(),
                    point == null ? List.of() : otherTables(running.plan(), opened.server(), point, exported),
                    running.plan().bytesOnDisk(),
                    small.whyWhole());
        }
    }

    /** Recovery to a time also stops before a commit, but the user does not mean that one. */
    private static boolean namesCommit(RecoveryGoal goal) {
        return goal.inclusion() == RecoveryGoal.Inclusion.EXCLUSIVE
                && goal.target().kind() != RecoveryTarget.Kind.TIME;
    }

    /** Returns null if recovery has not stopped at a commit. The rows can be written without it, so a failure is only a remark. */
    private @Nullable NextCommit nextCommit(RestorePlan plan) {
        Lsn stop = plan.draft().stop().reached();
        List<NextCommit> found = new ArrayList<>();
        try {
            ReplayedLog log = plan.draft().log();
            if (stop != null) {
                awaitDone(log.records(log.segmentAt(stop), record -> {
                    if (record.start().lsn().equals(stop)) {
                        NextCommit.of(record).ifPresent(found::add);
                    }
                }));
                found.replaceAll(
                        commit -> commit.changedColumns().isEmpty() ? commit : withRekeyed(commit, plan, stop));
            }
        } catch (TidemarkException | StoreException unknown) {
            audience.remark(
                    "it is not known which columns and rows the transaction has changed: " + unknown.getMessage());
        }
        return found.isEmpty() ? null : found.get(0);
    }

    private static NextCommit withRekeyed(NextCommit commit, RestorePlan plan, Lsn position) {
        LoggedTransaction transaction = LoggedTransaction.find(plan, commit.xid(), position);
        return transaction.isComplete() ? commit.withRekeyed(transaction.rekeyed()) : commit;
    }

    /** The file is written already, so a failure here is only a remark. */
    private List<String> otherTables(
            RestorePlan plan, ScratchServer server, TurningPoint point, TableExport.Exported exported) {
        if (point.removed().isDatabase()) {
            return List.of();
        }
        try {
            LoggedTransaction transaction =
                    LoggedTransaction.find(plan, point.removed().xid(), point.position());
            if (!transaction.isComplete()) {
                audience.remark(
                        "the transaction may have begun before the backup; the tables that it changed until then are not known");
            }
            return transaction.tables(server, exported.database(), exported.storedNames()).stream()
                    .map(ServerEncoding::shown)
                    .toList();
        } catch (TidemarkException | StoreException unknown) {
            audience.remark("it is not known which other tables the transaction has changed: " + unknown.getMessage());
            return List.of();
        }
    }
}
