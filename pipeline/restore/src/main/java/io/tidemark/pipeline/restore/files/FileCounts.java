package io.tidemark.pipeline.restore.files;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts the files that a restore writes for a {@link ManifestSurvey}: their sizes, their damaged pages, and the unlogged relations among them. */
final class FileCounts {
    private static final int MAX_DAMAGED = 20;
    private static final int MAX_UNLOGGED = 4096;

    private final Map<Long, Long> bytesOfDatabases = new HashMap<>();
    private final Set<RelFileLocator> unlogged = new HashSet<>();
    private final List<String> damaged = new ArrayList<>();
    private long files;
    private long bytes;
    private long steps;
    private long badBlocks;

    void add(ManifestLine.StoredFile file) {
        files++;
        bytes += file.size();
        RelationSegment relation = file.relation();
        if (relation != null) {
            bytesOfDatabases.merge(relation.locator().database(), file.size(), Long::sum);
            if (relation.fork() == ForkNumber.INIT && unlogged.size() < MAX_UNLOGGED) {
                unlogged.add(relation.locator());
            }
        }
        steps += Math.max(1, (file.size() + ChunkReference.MAX_CHUNK_BYTES - 1) / ChunkReference.MAX_CHUNK_BYTES);
        if (file.checksums().badBlocks() > 0) {
            badBlocks += file.checksums().badBlocks();
            if (damaged.size() < MAX_DAMAGED) {
                damaged.add(file.path() + " "
                        + RestoredPaths.blocks(file.checksums().bad()));
            }
        }
    }

    /** Takes back a file that has one chunk at most, and belongs to no relation. */
    void removeSmall(ManifestLine.StoredFile file) {
        files--;
        bytes -= file.size();
        steps--;
    }

    long files() {
        return files;
    }

    long bytes() {
        return bytes;
    }

    long steps() {
        return steps;
    }

    long badBlocks() {
        return badBlocks;
    }

    List<String> damaged() {
        return damaged;
    }

    Set<RelFileLocator> unlogged() {
        return unlogged;
    }

    boolean hasFilesOf(long database) {
        return bytesOfDatabases.containsKey(database);
    }

    long bytesOnDisk(Set<Long> emptyDatabases) {
        return bytes
                - emptyDatabases.stream()
                        .mapToLong(database -> bytesOfDatabases.getOrDefault(database, 0L))
                        .sum();
    }
}
