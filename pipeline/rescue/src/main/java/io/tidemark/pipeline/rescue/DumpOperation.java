package io.tidemark.pipeline.rescue;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.rescue.dump.DatabaseExport;
import io.tidemark.pipeline.rescue.dump.Export;
import io.tidemark.pipeline.rescue.scratch.ExportFile;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.plan.PlannedKeys;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Restores one database on a scratch server, and dumps it or its schemas. A dry run restores only its catalogs, unless {@code --whole-database} is given. */
public record DumpOperation(
        Site site,
        RestoreSources sources,
        RehearsalRules rules,
        RescueObserver audience,
        CopyScope scope,
        RefusalHints wayOut) {
    /**
     * The dump, and the backup and WAL position that it was made from.
     *
     * @param pgDump the {@code pg_dump} that wrote the dump
     */
    public record Done(
            DatabaseExport.Dumped dumped,
            Path pgDump,
            String repository,
            BackupLabel backup,
            Lsn end,
            long restoredBytes) {}

    /**
     * @param request names the database; for schemas it may name none
     * @param pgDump the program that the user has named; null to search
     */
    public Done run(RestoreRequest request, Export export, @Nullable Path pgDump) {
        if (export.schemas().isEmpty() && request.goal().databases().size() != 1) {
            throw new UsageError("it is not known which database to write", "name it: --database NAME");
        }
        export.output().requireWritable();
        // A small restore may fail and start again, which would write a second dump after half of the first.
        // So it is used only if nothing is written, or if schemas go into a file.
        boolean mayBeSmall = export.run() == DatabaseExport.Run.DRY
                || (!export.schemas().isEmpty() && export.output() instanceof ExportFile);
        PartialCopy small =
                new PartialCopy(mayBeSmall ? scope : CopyScope.WHOLE_DATABASE, audience, wayOut, site.cpu());
        return small.run(() -> run(small, request, export, pgDump));
    }

    private Done run(PartialCopy small, RestoreRequest request, Export export, @Nullable Path pgDump) {
        try (ScratchCopy copy = new ScratchCopy(site, sources, rules, audience)) {
            RestorePlan whole = copy.planForExport(request, export.output()::requirePlaintextAllowed);
            RestorePlan plan = small.narrowed(
                    whole,
                    search -> search.besidesTables(
                            export.run() == DatabaseExport.Run.DRY ? List.of() : export.schemas()));
            Path server = copy.requirePossible(plan);
            Path dump = copy.programs()
                    .dumpOfDatabase(plan.draft().backup().cluster().postgres(), pgDump);
            ScratchCopy.Opened opened = copy.open(plan, server);
            RestorePlan done = opened.running().plan();
            PlannedKeys keys = done.keys();
            return new Done(
                    export.run(
                            opened.server(),
                            dump,
                            keys == null ? null : keys.found().ofDatabases()),
                    dump,
                    done.source().name(),
                    done.backup(),
                    opened.running().recovered().end(),
                    done.bytesOnDisk());
        }
    }
}
