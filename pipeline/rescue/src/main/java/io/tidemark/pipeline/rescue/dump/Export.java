package io.tidemark.pipeline.rescue.dump;

import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.restore.tde.DatabaseKeys;
import io.tidemark.pipeline.search.names.WantedName;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is written in pg_dump's custom format: a whole database, or some of its schemas. */
public sealed interface Export permits DatabaseExport, SchemaExport {
    ExportOutput output();

    DatabaseExport.Run run();

    /** Returns the schemas that are written; empty for the whole database. */
    List<WantedName> schemas();

    /**
     * Writes the dump, and says how to load it. Blocks.
     *
     * @param keys null without pg_tde
     */
    DatabaseExport.Dumped run(ScratchServer server, Path pgDump, @Nullable DatabaseKeys keys);
}
