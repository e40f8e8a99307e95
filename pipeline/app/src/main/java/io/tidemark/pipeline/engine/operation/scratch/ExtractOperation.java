package io.tidemark.pipeline.engine.operation.scratch;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.config.RehearsalRules;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.json.Json;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.scratch.TableExport;
import io.tidemark.pipeline.restore.tde.LackingKeys;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Takes tables out of a scratch copy of one database. */
public record ExtractOperation(
        CommandContext context, RestoreOperation restore, RehearsalRules rules, Audience audience) {
    /** What was written, and from which state of the cluster. */
    public record Extracted(
            @Json.Inline TableExport.Exported exported, String repository, BackupLabel backup, Lsn end) {}

    /**
     * @param request names the database of the tables, or none if it is not known
     * @param pgDump the program that the user has named; null to search
     */
    public Extracted run(RestoreRequest request, TableExport export, @Nullable Path pgDump) {
        export.requireWritable();
        try (ScratchCopy copy = new ScratchCopy(context, restore, rules, audience)) {
            RestorePlan plan = plan(copy, request);
            if (plan.keys() != null) {
                export.requirePlaintextAllowed();
            }
            Path server = copy.requirePossible(plan);
            Path dump = export.format() == TableExport.Format.CSV
                    ? null
                    : copy.programs().dump(plan.draft().backup().cluster().postgres(), pgDump);
            ScratchCopy.Running running = copy.recover(plan, server, anew -> {});
            TableExport.Exported exported = export.run(
                    copy.logIn(running),
                    request.goal().databases().isEmpty()
                            ? null
                            : request.goal().databases().get(0),
                    dump);
            return new Extracted(
                    exported,
                    running.plan().source().name(),
                    running.plan().backup(),
                    running.recovered().end());
        }
    }

    /** The rows do not depend on pg_tde's keys. If the scratch server would lack one, it gets keys of its own. */
    private RestorePlan plan(ScratchCopy copy, RestoreRequest request) {
        if (request.destination().keys().principalKey() != null) {
            return copy.plan(request);
        }
        RestorePlan plan;
        try {
            plan = copy.plan(request);
        } catch (KeysFailed why) {
            try {
                return withoutOrigins(copy, request, String.valueOf(why.getMessage()));
            } catch (UsageError withoutPgTde) {
                why.addSuppressed(withoutPgTde);
                throw why;
            }
        }
        LackingKeys lacking = plan.keys() == null ? null : plan.keys().found().lacking();
        return lacking == null ? plan : withoutOrigins(copy, request, lacking.what());
    }

    private RestorePlan withoutOrigins(ScratchCopy copy, RestoreRequest request, String why) {
        RestorePlan plan = copy.plan(
                copy.underThrowAwayKey(request.with(request.destination().keys().withNewInternalKeys())));
        audience.remark(why
                + "; the scratch server gets a throw-away principal key, which stays in memory, and new internal keys");
        return plan;
    }
}
