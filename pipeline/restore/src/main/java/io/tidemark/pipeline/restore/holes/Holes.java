package io.tidemark.pipeline.restore.holes;

import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The relation files that come back without their content. They have the right length and take no space, so that replay can write
 * into them. Pure.
 *
 * <p>A file is a hole by its number alone, in every database and tablespace. When replay copies files, for CREATE DATABASE or ALTER
 * DATABASE SET TABLESPACE, each keeps its number. So a copy of a hole is a hole too. Every other command that gives a relation a new file
 * writes all of its pages into the WAL.
 *
 * @param files their numbers
 * @param bytes their length together
 */
public record Holes(Set<Long> files, long bytes) {
    public static final Holes NONE = new Holes(Set.of(), 0);

    private static final Pattern IN_PATH = Pattern.compile("/[0-9]+/([0-9]{1,10})");

    public Holes {
        files = Set.copyOf(files);
    }

    public boolean isEmpty() {
        return files.isEmpty();
    }

    public boolean has(StoredFile file) {
        RelationSegment relation = file.relation();
        return relation != null
                && relation.locator().database() != 0
                && files.contains(relation.locator().relation());
    }

    /** Returns whether an error of the server has the path of a hole. Its words depend on the database's language. */
    public boolean areNamedIn(TidemarkException failure) {
        return IN_PATH.matcher(failure.getMessage() + " " + failure.details())
                .results()
                .anyMatch(path -> files.contains(Long.parseLong(path.group(1))));
    }
}
