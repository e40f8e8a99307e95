package io.tidemark.pipeline.catalog.segments;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.layout.CatalogName;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.sealed.Facts;
import io.tidemark.pipeline.catalog.sealed.Resumption;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.failure.ForeignObject;
import io.tidemark.pipeline.wal.SegmentCheck;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads the WAL segments of one system, in whichever form the repository has them: under their normal name, beside a corrupt
 * object, or still encrypted by pg_tde. {@link WalFileReader} reads their content.
 *
 * <p>The methods fail with {@link ObjectMissing} only if a segment is there in no form.
 */
public final class StoredSegments {
    private final SealedObjects objects;
    private final SystemIdentifier system;
    /** Null if every segment has its first content. */
    private final @Nullable Function<WalSegmentName, ObjectName> names;

    /** Null unless streamed WAL counts too. */
    private final @Nullable WalSegmentSize streamedSize;

    private final Shortcut shortcut;

    /** A cheaper way to the answers of {@link #find}. */
    @FunctionalInterface
    public interface Shortcut {
        Shortcut NONE = (segment, asking) -> asking;

        /** @param asking gets the answer from the store */
        Mono<SegmentForm> find(WalSegmentName segment, Mono<SegmentForm> asking);
    }

    public StoredSegments(SealedObjects objects, SystemIdentifier system) {
        this(objects, system, null);
    }

    /** @param names returns the object of a segment, which is not always the normal one if WAL was written twice */
    public StoredSegments(
            SealedObjects objects, SystemIdentifier system, @Nullable Function<WalSegmentName, ObjectName> names) {
        this(objects, system, names, null, Shortcut.NONE);
    }

    private StoredSegments(
            SealedObjects objects,
            SystemIdentifier system,
            @Nullable Function<WalSegmentName, ObjectName> names,
            @Nullable WalSegmentSize streamedSize,
            Shortcut shortcut) {
        this.shortcut = shortcut;
        this.objects = objects;
        this.system = system;
        this.names = names;
        this.streamedSize = streamedSize;
    }

    /** Returns a reader that puts a segment together from streamed pieces if it is not archived. Zeros follow where the pieces end. */
    public StoredSegments withStreamed(WalSegmentSize size) {
        return new StoredSegments(objects, system, names, size, shortcut);
    }

    /** Returns a reader whose {@link #find} takes a shortcut for segments that have their first content. */
    public StoredSegments with(Shortcut other) {
        return new StoredSegments(objects, system, names, streamedSize, other);
    }

    /** Returns a reader whose {@link #find} takes the length of an object from a listing. If that object cannot be read, it asks as usual. */
    public StoredSegments knowing(List<StoredObject> listed) {
        return with((segment, asking) -> Flux.fromIterable(listed)
                .filter(object -> object.name().equals(objectOf(segment)))
                .next()
                .flatMap(objects.exactly()::facts)
                .map(facts -> new SegmentForm(new CatalogName.Segment(system, segment), facts))
                .onErrorComplete(Unreadable::isAboutOneObject)
                .switchIfEmpty(asking));
    }

    public SystemIdentifier system() {
        return system;
    }

    /** Returns whether no other content was chosen for these segments, in place of the one that was archived first. */
    public boolean haveFirstContents(Stream<WalSegmentName> segments) {
        return names == null
                || segments.allMatch(segment -> objectOf(segment).equals(ObjectNames.segment(system, segment)));
    }

    private ObjectName objectOf(WalSegmentName segment) {
        return names == null ? ObjectNames.segment(system, segment) : names.apply(segment);
    }

    /** Emits an object that holds the segment. Needs no key of pg_tde. */
    public Mono<SegmentForm> find(WalSegmentName segment) {
        return Mono.defer(
                () -> haveFirstContents(Stream.of(segment)) ? shortcut.find(segment, ask(segment)) : ask(segment));
    }

    private Mono<SegmentForm> ask(WalSegmentName segment) {
        return archivedForm(segment)
                .onErrorResume(
                        ObjectMissing.class,
                        why -> streamed(segment, why)
                                .flatMap(cover -> form(cover.last().objectName()))
                                // The pieces are deleted when the segment has been archived.
                                .onErrorResume(
                                        again -> streamedSize != null && again instanceof ObjectMissing,
                                        again -> archivedForm(segment)));
    }

    private Mono<SegmentForm> archivedForm(WalSegmentName segment) {
        return Mono.defer(() -> form(objectOf(segment)))
                .onErrorResume(
                        StoredSegments::mayBeElsewhere,
                        why -> otherForms(segment, why).map(forms -> forms.get(0)));
    }

    private Mono<StreamedSegments.Cover> streamed(WalSegmentName segment, ObjectMissing why) {
        return streamedSize == null
                ? Mono.error(why)
                : new StreamedSegments(objects, system)
                        .cover(segment, streamedSize)
                        .filter(cover -> !cover.pieces().isEmpty())
                        .switchIfEmpty(Mono.error(why));
    }

    /** Emits the segment as PostgreSQL reads it; the buffers are given. Fails with {@link KeysFailed} if pg_tde's key is needed and not available. */
    public Flux<ByteBuf> content(WalSegmentName segment, WalSegmentSize size) {
        return content(segment, size, facts -> {});
    }

    /** @param verified sees the metadata of an archived object that was read to its end */
    public Flux<ByteBuf> content(WalSegmentName segment, WalSegmentSize size, Consumer<Facts> verified) {
        return Flux.defer(() -> {
            ObjectName own = objectOf(segment);
            WalFileReader reader = new WalFileReader(
                    objects, system, size, new WalFileName.Segment(segment), new OneFlow(own, size, verified));
            // The segment may be archived, and its pieces deleted, before they are listed.
            return reader.read(own)
                    .onErrorResume(
                            why -> streamedSize != null && why instanceof ObjectMissing,
                            why -> reader.readExactly(own));
        });
    }

    /** Joins the forms of a file into one flow: each goes on where the one before it has failed. */
    private final class OneFlow implements WalFileReader.Receiver {
        private final Resumption given;
        private final WalSegmentSize size;
        private final Consumer<Facts> verified;

        OneFlow(ObjectName own, WalSegmentSize size, Consumer<Facts> verified) {
            this.given = new Resumption(own);
            this.size = size;
            this.verified = verified;
        }

        @Override
        public Flux<ByteBuf> receive(WalFileReader.Form form) {
            return given.rest(form.content()).doOnNext(given::count);
        }

        /** The pieces of a segment stay until it is stored decrypted. Beside a corrupt object, they may be deleted at any time. */
        @Override
        public Mono<StreamedSegments.Cover> pieces(WalSegmentName segment, Throwable failure) {
            if (failure instanceof ObjectMissing missing) {
                return streamed(segment, missing);
            }
            StreamedSegments pieces = new StreamedSegments(objects, system);
            return pieces.isArchived(segment)
                    .filter(isDecrypted -> !isDecrypted)
                    .flatMap(any -> pieces.coverWithin(segment, size))
                    .filter(StreamedSegments.Cover::isWhole);
        }

        @Override
        public void verified(Facts metadata) {
            verified.accept(metadata);
        }
    }

    /**
     * Emits a segment and then the next one, in which its last record may end. The next one is left out if it is missing. Its
     * errors come only if the subscriber reads so far.
     */
    public Flux<ByteBuf> contentWithNext(WalSegmentName segment, WalSegmentSize size) {
        return content(segment, size)
                .concatWith(content(segment.next(size), size).onErrorComplete(ObjectMissing.class));
    }

    /** Emits the contents of a segment's {@code .partial} files. Two servers may have archived different ones. */
    public Flux<Flux<ByteBuf>> partials(WalSegmentName segment, WalSegmentSize size) {
        return objects.names(ObjectNames.segment(system, segment).value() + ".")
                .flatMapIterable(name -> ObjectNames.parse(name).stream().toList())
                .filter(name -> name.kind() == CatalogName.Kind.PARTIAL || name.kind() == CatalogName.Kind.AS_FOUND)
                .map(name -> partial(name, segment, size).onErrorComplete(ObjectMissing.class));
    }

    /** Emits the content of one of them. Fails with {@link ObjectMissing} if the object holds a complete segment. */
    public Flux<ByteBuf> partial(CatalogName name, WalSegmentName segment, WalSegmentSize size) {
        return Flux.defer(() -> {
            OneFlow receiver = new OneFlow(name.objectName(), size, facts -> {});
            return new WalFileReader(objects, system, size, new WalFileName.Partial(segment), receiver)
                    .readPartialObject(name);
        });
    }

    /** Both errors come before the first byte. */
    private static boolean mayBeElsewhere(Throwable error) {
        return error instanceof ObjectMissing || error instanceof ForeignObject;
    }

    private Mono<SegmentForm> form(ObjectName name) {
        return objects.facts(name)
                .map(facts -> new SegmentForm(ObjectNames.parse(name).orElseThrow(), facts));
    }

    /** Emits the object beside the normal name, or else all encrypted ones. Fails with {@code why} if there are none. */
    private Mono<List<SegmentForm>> otherForms(WalSegmentName segment, Throwable why) {
        ObjectName normal = objectOf(segment);
        return objects.names(normal.value() + ".").collectList().flatMap(others -> {
            return others.stream().anyMatch(name -> name.value().startsWith(ObjectNames.againPrefix(normal)))
                    ? objects.seconds().find(normal, why).flatMap(this::form).map(List::of)
                    : WalFileReader.encryptedForms(
                            objects,
                            why instanceof ObjectMissing ? others : List.of(),
                            SegmentCheck.Extent.WHOLE,
                            new HashMap<>(),
                            why);
        });
    }
}
