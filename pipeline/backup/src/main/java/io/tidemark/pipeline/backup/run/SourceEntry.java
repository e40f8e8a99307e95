package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.LinkTarget;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import org.jspecify.annotations.Nullable;

/** An entry of a data directory that belongs to the backup. */
public sealed interface SourceEntry {
    /** Returns its path in the backup. */
    FilePath path();

    FileStat stat();

    record SourceFile(
            FilePath path, FileStat stat, @Nullable RelationSegment relation) implements SourceEntry {}

    record SourceDirectory(FilePath path, FileStat stat) implements SourceEntry {}

    record SourceLink(FilePath path, FileStat stat, LinkTarget target) implements SourceEntry {}
}
