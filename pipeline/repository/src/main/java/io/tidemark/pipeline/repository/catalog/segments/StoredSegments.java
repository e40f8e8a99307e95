package io.tidemark.pipeline.repository.catalog.segments;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.Resumption;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.SegmentRecords;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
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

    /** Null unless unfinished segments count too. */
    private final @Nullable Unfinished unfinished;

    /** @param followed the history that a recovery follows; null for the stored history of each segment */
    private record Unfinished(WalSegmentSize size, @Nullable TimelineHistory followed) {}

    private final Shortcut shortcut;

    /** A cheaper way to the answers of {@link #find}. */
    @FunctionalInterface
    public interface Shortcut {
        Shortcut NONE = (segment, asking) -> asking;

        /** @param asking gets the answer from the store */
        Mono<SegmentForm> find(WalSegmentName segment, Mono<SegmentForm> asking);
    }

    public StoredSegments(SealedObjects objects, SystemIdentifier system) {
        this(objects, system, null, null, Shortcut.NONE);
    }

    private StoredSegments(
            SealedObjects objects,
            SystemIdentifier system,
            @Nullable Function<WalSegmentName, ObjectName> names,
            @Nullable Unfinished unfinished,
            Shortcut shortcut) {
        this.shortcut = shortcut;
        this.objects = objects;
        this.system = system;
        this.names = names;
        this.unfinished = unfinished;
    }

    /** @param chosen returns the object of a segment, which is not always the normal one if WAL was written twice */
    public StoredSegments choosing(Function<WalSegmentName, ObjectName> chosen) {
        return new StoredSegments(objects, system, chosen, unfinished, shortcut);
    }

    /** Returns a reader that takes the longest {@link Beginning} of a segment that is not archived. Zeros follow where that ends. */
    public StoredSegments withUnfinished(WalSegmentSize size) {
        return new StoredSegments(objects, system, names, new Unfinished(size, null), shortcut);
    }

    /** Does the same with the branch points of a recovery, which may have chosen another history file than the one that was archived first. */
    public StoredSegments withUnfinished(WalSegmentSize size, TimelineHistory followed) {
        return new StoredSegments(objects, system, names, new Unfinished(size, followed), shortcut);
    }

    /** Returns a reader whose {@link #find} takes a shortcut for segments that have their first content. */
    public StoredSegments with(Shortcut other) {
        return new StoredSegments(objects, system, names, unfinished, other);
    }

    /** Returns a reader that shows what {@link #find} has found for segments that have their first content. */
    public StoredSegments showing(BiConsumer<WalSegmentName, SegmentForm> found) {
        return with((segment, asking) -> shortcut.find(segment, asking).doOnNext(form -> found.accept(segment, form)));
    }

    /** Returns a reader that takes its shortcut only for the segments that are not known. */
    public StoredSegments preferring(Function<WalSegmentName, Optional<SegmentForm>> known) {
        return with((segment, asking) ->
                known.apply(segment).map(Mono::just).orElseGet(() -> shortcut.find(segment, asking)));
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
                        why -> this.<SegmentForm>unfinished(
                                        segment,
                                        why,
                                        cover -> form(cover.object()),
                                        (files, source, cover) -> files.form(source))
                                // The pieces are deleted when the segment has been archived.
                                .onErrorResume(
                                        again -> unfinished != null && again instanceof ObjectMissing,
                                        again -> archivedForm(segment)));
    }

    private Mono<SegmentForm> archivedForm(WalSegmentName segment) {
        return Mono.defer(() -> form(objectOf(segment)))
                .onErrorResume(
                        StoredSegments::mayBeElsewhere,
                        why -> otherForms(segment, why).map(forms -> forms.get(0)));
    }

    /** Makes a result of {@code .partial} files that may reach further than the pieces. */
    private interface OfPartial<T> {
        Mono<T> of(PartialSegments files, PartialSegments.Source source, StreamedSegments.Cover cover);
    }

    /** Emits a result for a segment that is not archived, or fails with {@code why} if nothing has its beginning. A hole in the pieces is never filled. */
    private <T> Mono<T> unfinished(
            WalSegmentName segment,
            ObjectMissing why,
            Function<StreamedSegments.Cover, Mono<T>> ofPieces,
            OfPartial<T> ofPartial) {
        if (unfinished == null) {
            return Mono.error(why);
        }
        PartialSegments files = new PartialSegments(objects, system, unfinished.size());
        Mono<TimelineHistory> history = Mono.justOrEmpty(unfinished.followed())
                .switchIfEmpty(Mono.defer(() -> StoredHistory.orNone(objects, system, segment.timeline())));
        return new StreamedSegments(objects, system)
                .cover(segment, unfinished.size())
                .flatMap(cover -> (cover.isWhole() || cover.later() != null
                                ? Mono.<PartialSegments.Source>empty()
                                : files.find(segment, history))
                        .filter(source -> source.branch().isAfter(cover.end()))
                        .flatMap(source -> ofPartial.of(files, source, cover))
                        .switchIfEmpty(
                                Mono.defer(() -> cover.pieces().isEmpty() ? Mono.error(why) : ofPieces.apply(cover))));
    }

    private Mono<Beginning> beginning(WalSegmentName segment, ObjectMissing why) {
        return unfinished(
                segment,
                why,
                Mono::just,
                (files, source, cover) -> files.read(source)
                        .filter(cut -> cover.pieces().isEmpty() || cut.end().isAfter(cover.end()))
                        .cast(Beginning.class));
    }

    /** Emits the segment as PostgreSQL reads it; the buffers are given. Fails with {@link KeysFailed} if pg_tde's key is needed and not available. */
    public Flux<ByteBuf> content(WalSegmentName segment, WalSegmentSize size) {
        return content(segment, size, facts -> {});
    }

    /** @param verified sees the metadata of an archived object that was read to its end */
    public Flux<ByteBuf> content(WalSegmentName segment, WalSegmentSize size, Consumer<Facts> verified) {
        return Flux.defer(() -> {
            ObjectName own = objectOf(segment);
            WalFileReader reader = reader(new WalFileName.Segment(segment), own, size, verified);
            // The segment may be archived, and its pieces deleted, before they are listed.
            return reader.read(own, reader.others(own), why -> instead(segment, size, why))
                    .onErrorResume(
                            why -> unfinished != null && why instanceof ObjectMissing, why -> reader.readExactly(own));
        });
    }

    /** Returns a reader that joins the forms of a file into one flow: each goes on where the one before it has failed. */
    private WalFileReader reader(WalFileName file, ObjectName own, WalSegmentSize size, Consumer<Facts> verified) {
        Resumption given = new Resumption(own);
        return new WalFileReader(
                objects,
                system,
                size,
                file,
                WalFileReader.Proof.DIGEST,
                form -> given.rest(form.content()).doOnNext(given::count),
                verified);
    }

    /** The pieces of a segment stay until it is stored decrypted. Beside a corrupt object, they may be deleted at any time. */
    private Mono<? extends Beginning> instead(WalSegmentName segment, WalSegmentSize size, Throwable failure) {
        if (failure instanceof ObjectMissing missing) {
            return beginning(segment, missing);
        }
        StreamedSegments pieces = new StreamedSegments(objects, system);
        return pieces.isArchived(segment)
                .filter(isDecrypted -> !isDecrypted)
                .flatMap(any -> pieces.coverWithin(segment, size))
                .filter(StreamedSegments.Cover::isWhole);
    }

    /** Emits a segment and then the later ones, in which its last record may end. Their errors come only if the subscriber reads so far. */
    public Flux<ByteBuf> contentFrom(WalSegmentName segment, WalSegmentSize size) {
        return SegmentRecords.following(segment, one -> one.next(size), one -> content(one, size));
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
        return Flux.defer(() -> reader(new WalFileName.Partial(segment), name.objectName(), size, facts -> {})
                .readPartialObject(name));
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
