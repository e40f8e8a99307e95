package io.tidemark.pipeline.backup.lengths;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths.Length;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Remembers how many pages the main fork of each logged relation has in a backup. It takes eight bytes for a relation. One thread fills it; afterwards
 * any thread may ask.
 */
public final class RelationSizes {
    private static final long LOWER_HALF = 0xFFFFFFFFL;

    private static final long[] NONE = {};

    private final int pageBytes;
    private final int segmentPages;

    /** For each database, the file's number in the upper half of a value, and the pages of the first segment in the lower one. */
    private final Map<Long, LongStream.Builder> added = new HashMap<>();

    private final Map<Long, long[]> sorted = new HashMap<>();
    private final Map<Long, Map<Integer, Long>> laterSegments = new HashMap<>();
    private final Set<Long> unlogged = new HashSet<>();

    public RelationSizes(int pageBytes, int segmentPages) {
        this.pageBytes = pageBytes;
        this.segmentPages = segmentPages;
    }

    public void add(ManifestLine line) {
        RelationSegment part = line instanceof StoredFile file ? file.relation() : null;
        if (part == null) {
            return;
        }
        RelFileLocator relation = part.locator();
        long key = Length.relation(relation.database(), relation.relation());
        long pages = Math.min(((StoredFile) line).size() / pageBytes, segmentPages);
        if (part.fork() == ForkNumber.INIT) {
            unlogged.add(key);
        } else if (part.fork() == ForkNumber.MAIN && part.segment() == 0) {
            added.computeIfAbsent(relation.database(), first -> LongStream.builder())
                    .add(relation.relation() << Integer.SIZE | pages);
        } else if (part.fork() == ForkNumber.MAIN) {
            laterSegments.computeIfAbsent(key, first -> new HashMap<>()).merge(part.segment(), pages, Math::max);
        }
    }

    /** Returns the length that PostgreSQL would see: a relation ends in its first segment that is not full. Empty if it has no file, or is unlogged. */
    OptionalLong pages(long database, long file) {
        long[] all = sorted().getOrDefault(database, NONE);
        // While a database is moved, it has its files twice. This finds the longer one.
        int at = -Arrays.binarySearch(all, file << Integer.SIZE | LOWER_HALF) - 2;
        long key = Length.relation(database, file);
        if (at < 0 || all[at] >>> Integer.SIZE != file || unlogged.contains(key)) {
            return OptionalLong.empty();
        }
        long pages = all[at] & LOWER_HALF;
        for (int segment = 1; pages == (long) segment * segmentPages; segment++) {
            pages += laterSegments.getOrDefault(key, Map.of()).getOrDefault(segment, 0L);
        }
        return OptionalLong.of(pages);
    }

    /** Whether the relation is there, and has fewer pages than that. */
    boolean isShorterThan(Length length) {
        return pages(length.database(), length.file()).orElse(Long.MAX_VALUE) < length.pages();
    }

    /** Returns each relation with its length. */
    Stream<Length> all() {
        return sorted().entrySet().stream()
                .flatMap(database -> Arrays.stream(database.getValue())
                        .map(value -> value >>> Integer.SIZE)
                        .mapToObj(file -> new Length(
                                database.getKey(),
                                file,
                                pages(database.getKey(), file).orElse(0))));
    }

    private synchronized Map<Long, long[]> sorted() {
        added.forEach((one, values) -> sorted.put(one, values.build().sorted().toArray()));
        added.clear();
        return sorted;
    }
}
