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
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * Gets the metadata of many consecutive segments with few requests: one listing and one object of the index for each directory. A line of
 * the index counts only while the listing shows the object from which it was made. Other segments are asked themselves.
 *
 * <p>In metadata from the index, the lists of the log may be shortened. Those of damaged records and of tablespaces are complete.
 */
final class ListedMetadata implements StoredSegments.Shortcut {
    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final LogIndex index;
    private final Source source;
    private final LatestAnswers<Directory> directories = new LatestAnswers<>();

    enum Source {
        INDEX,
        /** Only the lengths of objects come from the listing, so no list is shortened. */
        OBJECTS
    }

    private record Directory(Map<ObjectName, StoredObject> listed, Map<WalSegmentName, IndexLine> lines) {}

    ListedMetadata(SealedObjects objects, SystemIdentifier system, LogIndex index, Source source) {
        this.objects = objects;
        this.system = system;
        this.index = index;
        this.source = source;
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

    private Mono<Directory> directory(WalSegmentName segment) {
        return directories.of(
                segment.run(),
                Mono.defer(() -> Mono.zip(
                        index.objectsBeside(segment), lines(segment).defaultIfEmpty(Map.of()), Directory::new)));
    }

    private Mono<Map<WalSegmentName, IndexLine>> lines(WalSegmentName segment) {
        return source == Source.OBJECTS
                ? Mono.empty()
                : index.of(segment.timeline()).flatMap(contents -> index.lines(contents, segment.run()));
    }
}
