package io.tidemark.pipeline.catalog.segments;

import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.layout.CatalogName;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.sealed.Resumption;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.failure.ForeignObject;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads the WAL segments of one system, in whichever form the repository has them: under their normal name, beside a corrupt
 * object, or still encrypted by pg_tde. Every reader of archived WAL uses this class, except for archive-get, which also
 * delivers partial segments.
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

    /** Emits the segment as PostgreSQL reads it; the buffers are given. Fails as {@link io.tidemark.pipeline.catalog.sealed.EncryptedSegments#decrypted} does. */
    public Flux<ByteBuf> content(WalSegmentName segment, WalSegmentSize size) {
        return archivedContent(segment, size)
                .onErrorResume(
                        ObjectMissing.class,
                        why -> Flux.defer(() -> {
                            Resumption given = new Resumption(objectOf(segment));
                            return streamed(segment, why)
                                    .flatMapMany(new StreamedSegments(objects, system)::content)
                                    .doOnNext(given::count)
                                    .onErrorResume(
                                            again -> streamedSize != null && again instanceof ObjectMissing,
                                            again -> given.rest(archivedContent(segment, size)));
                        }));
    }

    private Flux<ByteBuf> archivedContent(WalSegmentName segment, WalSegmentSize size) {
        return Flux.defer(() -> objects.file(objectOf(segment), size.bytes(), facts -> {}))
                .onErrorResume(
                        StoredSegments::mayBeElsewhere,
                        why -> otherForms(segment, why)
                                .flatMapMany(forms -> forms.get(0).isEncrypted()
                                        ? decryptedOrStreamed(segment, size, forms)
                                        : objects.file(forms.get(0).name().objectName(), size.bytes(), facts -> {})));
    }

    /** The pieces of a segment stay until it is stored decrypted, and need no key of pg_tde. */
    private Flux<ByteBuf> decryptedOrStreamed(WalSegmentName segment, WalSegmentSize size, List<SegmentForm> forms) {
        Resumption given = new Resumption(objectOf(segment));
        StreamedSegments pieces = new StreamedSegments(objects, system);
        return objects.encryptedSegments()
                .decrypted(objects, forms)
                .doOnNext(given::count)
                .onErrorResume(
                        Unreadable::isDamagedOrWithoutKey,
                        why -> pieces.coverWithin(segment, size)
                                .filter(StreamedSegments.Cover::isWhole)
                                .switchIfEmpty(Mono.error(why))
                                .flatMapMany(cover -> given.rest(pieces.content(cover))));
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
                .map(name -> name.kind() == CatalogName.Kind.PARTIAL
                        ? objects.file(name.objectName(), size.bytes(), facts -> {})
                        : form(name.objectName())
                                .filter(form -> form.facts().json().has("partial"))
                                .flatMapMany(form -> objects.encryptedSegments().decrypted(objects, List.of(form))));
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
                    : encrypted(others, why);
        });
    }

    /** Only the metadata tells a partial segment, which never stands for the complete one. */
    private Mono<List<SegmentForm>> encrypted(List<ObjectName> others, Throwable why) {
        AtomicReference<Throwable> failure = new AtomicReference<>(why);
        return Flux.fromIterable(others)
                .filter(name -> ObjectNames.parse(name)
                        .filter(parsed -> parsed.original() instanceof CatalogName.AsFound)
                        .isPresent())
                .transform(inTurn(
                        name -> form(name)
                                .onErrorResume(
                                        Unreadable::isDamagedOrMissing,
                                        damage -> Mono.fromRunnable(() -> failure.set(damage))),
                        1))
                .filter(form -> !form.facts().json().has("partial"))
                .collectList()
                .flatMap(forms -> forms.isEmpty() ? Mono.error(requireNonNull(failure.get())) : Mono.just(forms));
    }
}
