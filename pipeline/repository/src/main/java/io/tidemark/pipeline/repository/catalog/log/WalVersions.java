package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.sinks.StoredObject;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A number for each directory of segments, which changes if a segment comes, goes or is replaced. The index describes a directory only while
 * both have the same number. docs/FORMAT.md says how it is computed. Any thread may read this object once it is filled.
 */
public final class WalVersions {
    private final NavigableMap<String, Long> directories = new TreeMap<>();
    private @Nullable WalSegmentName last;
    private String lastDirectory = "";

    /** Adds an object of a listing. Only segments under their normal names count. */
    public void add(CatalogName name, StoredObject object) {
        if (name instanceof CatalogName.Segment normal) {
            WalSegmentName segment = normal.segment();
            if (last == null || last.log() != segment.log() || !last.timeline().equals(segment.timeline())) {
                lastDirectory = segment.run();
            }
            last = segment;
            directories.merge(lastDirectory, of(segment, IndexLine.version(object)), Long::sum);
        }
    }

    /** @param prefix the name of a directory, or the digits that a group of directories has in common */
    long of(String prefix) {
        return directories.subMap(prefix, prefix + "~").values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /** Returns the number of a directory that has exactly the objects which these lines describe. */
    static long of(Collection<IndexLine> lines) {
        return lines.stream()
                .mapToLong(line -> of(line.log().segment(), String.valueOf(line.version())))
                .sum();
    }

    private static long of(WalSegmentName segment, String version) {
        long hash = segment.segment();
        for (int i = 0; i < version.length(); i++) {
            hash = Long.rotateLeft(hash * 0x9e3779b97f4a7c15L, 31) + version.charAt(i);
        }
        return Long.rotateLeft(hash * 0x9e3779b97f4a7c15L, 31) * hash;
    }
}
