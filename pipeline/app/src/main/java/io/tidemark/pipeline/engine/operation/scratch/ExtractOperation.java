package io.tidemark.pipeline.engine.operation.scratch;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.config.RehearsalRules;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.json.Json;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.scratch.TableExport;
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
            RestorePlan plan = copy.plan(request);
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
}
