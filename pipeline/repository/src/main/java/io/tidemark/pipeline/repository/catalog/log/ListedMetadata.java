package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Gets the metadata of many consecutive segments with few requests: one listing and one object of the index for each directory. A line of
 * the index counts only while the listing shows the object from which it was made. Other segments are asked themselves.
 *
 * <p>In metadata from the index, the lists of the log may be shortened. Those of damaged records and of tablespaces are complete.
 */
final class ListedMetadata implements StoredSegments.Shortcut {
    /** Segments are asked in order, so only the last directories are needed again. */
    private static final int MOST_DIRECTORIES = 8;

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final @Nullable LogIndex index;
    private final NavigableMap<String, Mono<Directory>> directories = new TreeMap<>();

    private record Directory(Map<ObjectName, StoredObject> listed, Map<WalSegmentName, IndexLine> lines) {}

    /** @param index null to take only the lengths of objects from the listing, so that no list is shortened */
    ListedMetadata(SealedObjects objects, SystemIdentifier system, @Nullable LogIndex index) {
        this.objects = objects;
        this.system = system;
        this.index = index;
    }

    @Override
    public Mono<SegmentForm> find(WalSegmentName segment, Mono<SegmentForm> asking) {
        return directory(segment)
                .flatMap(directory -> Mono.justOrEmpty(directory.listed().get(ObjectNames.segment(system, segment)))
                        .flatMap(object -> Mono.defer(() -> Mono.justOrEmpty(
                                        Optional.ofNullable(directory.lines().get(segment))
                                                .flatMap(line -> line.factsOf(object))))
                                .switchIfEmpty(objects.exactly().facts(object))))
                .map(facts -> new SegmentForm(new CatalogName.Segment(system, segment), facts))
                // The usual way knows the other forms of a segment, and reports damage.
                .onErrorComplete(why -> why instanceof AccessRefused || Unreadable.isAboutOneObject(why))
                .switchIfEmpty(asking);
    }

    private synchronized Mono<Directory> directory(WalSegmentName segment) {
        if (!directories.containsKey(segment.run()) && directories.size() == MOST_DIRECTORIES) {
            directories.pollFirstEntry();
        }
        return directories.computeIfAbsent(
                segment.run(),
                run -> Mono.zip(
                                listing(objects, system, segment),
                                Mono.justOrEmpty(index)
                                        .flatMap(known -> known.of(segment.timeline())
                                                .flatMap(contents -> known.lines(contents, run)))
                                        .defaultIfEmpty(Map.of()),
                                Directory::new)
                        .cache());
    }

    /** Emits the objects in the directory of a segment. */
    static Mono<Map<ObjectName, StoredObject>> listing(
            SealedObjects objects, SystemIdentifier system, WalSegmentName segment) {
        return objects.list(ObjectNames.runPrefix(system, segment)).collectMap(StoredObject::name);
    }
}
