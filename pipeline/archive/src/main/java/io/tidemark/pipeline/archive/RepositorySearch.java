package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.sealed.Facts;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.catalog.segments.StoredHistory;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.catalog.segments.WalState;
import io.tidemark.pipeline.event.Event;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.failure.ForeignObject;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.postgres.pgwal.ProvidedWal;
import io.tidemark.pipeline.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Looks for one file in one repository, and has it delivered. It tries the normal name first, then the other names under which
 * the file may be stored, then streamed pieces, then the normal name again: a push or a conversion may have stored the file meanwhile. If the file is
 * not found, {@link AbsenceProof} decides whether it is absent.
 */
final class RepositorySearch {

    /** Limit for objects that belong to one file. Normally there are one or two. */
    private static final int MAX_FORMS = 1000;

    private final Repository repository;
    private final Origin origin;
    private final FetchRequest request;
    private final Function<FoundFile, Mono<Void>> delivery;
    private final ServerKeys server;
    private final Scheduler files;
    private final EventLog events;

    /** What the streamed pieces hold of the segment; null until they were listed. */
    private volatile StreamedSegments.@Nullable Cover streamed;

    /**
     * @param server whose keys decrypt segments that are stored as they were found
     * @param delivery brings a file that was found to its destination. If it fails, it has left nothing there
     */
    RepositorySearch(
            Repository repository,
            Origin origin,
            ServerKeys server,
            FetchRequest request,
            Function<FoundFile, Mono<Void>> delivery,
            Scheduler files,
            EventLog events) {
        this.files = files;
        this.repository = repository;
        this.origin = origin;
        this.request = request;
        this.delivery = delivery;
        this.server = server;
        this.events = events;
    }

    /**
     * Returns whether the file was found, is absent, or is missing although later files are there. Fails if the repository
     * cannot be read, or if the file is damaged there.
     */
    Mono<Answer> run() {
        return deliverIfFound()
                .switchIfEmpty(Mono.defer(() ->
                        new AbsenceProof(repository, origin.system(), origin.segmentSize(), request, streamed).run()))
                .flatMap(answer -> answer instanceof Answer.InDoubt
                        ? deliverInherited().defaultIfEmpty(answer)
                        : Mono.just(answer));
    }

    /** Returns the beginning of the segment, if the search has found that in streamed pieces and nothing else. */
    Optional<StreamedSegments.Cover> unfinished() {
        return Optional.ofNullable(streamed).filter(cover -> !cover.pieces().isEmpty() && !cover.isWhole());
    }

    private Mono<Answer> deliverInherited() {
        return request.file() instanceof WalFileName.History history
                        && request.branch().sha256Of(history.toString()).isEmpty()
                ? InheritedHistory.of(repository.objects(), origin.system(), history.timeline())
                        .flatMap(found -> Mono.fromCallable(() -> found.waitsIn(origin.directory(), history))
                                .subscribeOn(files)
                                .flatMap(waits -> waits
                                        ? Mono.<Answer>just(new Answer.Absent())
                                        : deliver(found.object(), found::content)))
                : Mono.empty();
    }

    /** Looks for the file without a proof of absence. Empty if the file was not found; it may still exist. */
    Mono<Answer> deliverIfFound() {
        if (request.file() instanceof WalFileName.Partial partial) {
            return deliverPartial(partial);
        }
        ObjectName normal = normalName();
        if (request.file() instanceof WalFileName.Segment segment
                && request.branch().endsBefore(segment.name())) {
            // A file of this name belongs to a branch that the restore did not choose.
            return Mono.just(new Answer.Absent());
        }
        Optional<String> chosen = request.branch().sha256Of(request.file().toString());
        if (chosen.isPresent()) {
            return deliverOfBranch(normal, chosen.get());
        }
        return deliverFrom(normal)
                .switchIfEmpty(Mono.defer(() -> deliverOtherForm(normal)))
                // Pieces need no key of the node that has written the WAL.
                .onErrorResume(
                        Unreadable::isDamagedOrWithoutKey,
                        why -> deliverStreamed().switchIfEmpty(Mono.error(why)))
                .switchIfEmpty(Mono.defer(this::deliverStreamed))
                .switchIfEmpty(Mono.defer(() -> deliverFrom(normal)));
    }

    /** Delivers a segment that pieces cover completely. A file that a restore has provided wins, because PostgreSQL archives only that one. */
    private Mono<Answer> deliverStreamed() {
        if (!(request.file() instanceof WalFileName.Segment segment)) {
            return Mono.empty();
        }
        return new StreamedSegments(repository.objects(), origin.system())
                .cover(segment.name(), origin.segmentSize())
                .doOnNext(cover -> streamed = cover)
                .filter(StreamedSegments.Cover::isWhole)
                .filterWhen(cover -> Mono.fromCallable(() -> !ProvidedWal.has(origin.directory(), segment))
                        .subscribeOn(files))
                .flatMap(cover -> delivery.apply(FoundFile.streamed(repository, origin.system(), cover))
                        .<Answer>thenReturn(new Answer.Found(repository.name())))
                // The pieces are deleted when the segment has been archived.
                .onErrorComplete(ObjectMissing.class);
    }

    /**
     * Delivers the one content that belongs to the branch of this server, out of all objects that are stored for the file,
     * rivals included.
     */
    private Mono<Answer> deliverOfBranch(ObjectName normal, String sha256) {
        String rivals = ObjectNames.rivalPrefix(
                origin.system(), request.file().timeline(), request.file().toString());
        AtomicReference<Throwable> damaged = new AtomicReference<>();
        return Flux.concat(Flux.just(normal), forms(ObjectNames.againPrefix(normal)), forms(rivals))
                .transform(inTurn(
                        name -> repository
                                .objects()
                                .exactly()
                                .facts(name)
                                .filter(facts -> facts.sha256().equals(sha256))
                                .flatMap(facts -> fetch(name))
                                .onErrorResume(ObjectMissing.class, missing -> Mono.empty())
                                .onErrorResume(Unreadable::isDamaged, why -> Mono.fromRunnable(() -> damaged.set(why))),
                        1))
                .next()
                .switchIfEmpty(Mono.fromSupplier(() -> missingOfBranch(sha256, damaged.get())));
    }

    private Answer missingOfBranch(String sha256, @Nullable Throwable damaged) {
        return new Answer.InDoubt(
                repository.name(),
                Answer.Doubt.WRONG,
                new IntegrityFailed(
                        request.file() + " of the branch that was restored, with sha256 " + sha256 + ", is not in "
                                + repository + (damaged == null ? "" : ": " + damaged.getMessage()),
                        "another branch's file of that name is never taken instead; does another repository have it?",
                        damaged));
    }

    private ObjectName normalName() {
        WalFileName file = request.file();
        if (file instanceof WalFileName.Segment segment) {
            return ObjectNames.segment(origin.system(), segment.name());
        }
        if (file instanceof WalFileName.BackupHistory history) {
            return ObjectNames.backupHistory(origin.system(), history.name(), history.offset());
        }
        return ObjectNames.history(origin.system(), file.timeline());
    }

    /** Delivers the file from the object of this name; empty if there is none. */
    private Mono<Answer> deliverFrom(ObjectName name) {
        return fetch(name)
                .onErrorResume(ObjectMissing.class, missing -> Mono.empty())
                .onErrorResume(Unreadable::isDamaged, damage -> deliverGoodCopyOf(name, damage));
    }

    private Mono<Answer> fetch(ObjectName name) {
        return deliver(
                name, () -> repository.objects().exactly().file(name, limitBytes(), facts -> accept(name, facts)));
    }

    private Mono<Answer> deliver(ObjectName name, Supplier<Flux<ByteBuf>> plaintext) {
        Mono<TimelineHistory> history = Mono.defer(() -> StoredHistory.orNone(
                repository.objects(), origin.system(), request.file().timeline()));
        return delivery.apply(new FoundFile(repository.name(), name, plaintext, history))
                .thenReturn(new Answer.Found(repository.name()));
    }

    private long limitBytes() {
        return request.file().segment().isPresent() ? origin.segmentSize().bytes() : TimelineHistory.MAX_BYTES;
    }

    /**
     * Checks what the object says about itself. The seal has already proved that the object was stored under this name; this
     * checks that the server can use the file.
     */
    private void accept(ObjectName name, Facts facts) {
        if (facts.text("state").equals(Optional.of(WalState.AS_FOUND.toString()))) {
            throw new IntegrityFailed(name + " is still encrypted by pg_tde, but an object with this name must not be");
        }
        if (request.file().segment().isPresent()
                && facts.size() != origin.segmentSize().bytes()) {
            throw new IntegrityFailed(name + " holds " + facts.size() + " bytes, but a segment of this cluster has "
                    + origin.segmentSize().bytes());
        }
        if (facts.size() == 0) {
            throw new IntegrityFailed(name + " holds an empty file");
        }
    }

    private Mono<Answer> deliverOtherForm(ObjectName normal) {
        String prefix =
                request.file() instanceof WalFileName.Segment ? normal.value() + "." : ObjectNames.againPrefix(normal);
        return forms(prefix).collectList().flatMap(names -> {
            if (names.stream().anyMatch(name -> isAgainOf(normal, name))) {
                return deliverGoodCopyOf(
                        normal, new ForeignObject(normal + " is gone, but it was damaged or forged before", null));
            }
            // The history file of a backup has the same prefix. So have partial segments, which never stand for the
            // whole segment.
            return request.file() instanceof WalFileName.Segment segment
                            && names.stream().anyMatch(RepositorySearch::isAsFound)
                    ? deliverAsFound(segment.name(), Extent.WHOLE)
                    : Mono.empty();
        });
    }

    /**
     * Delivers a segment that is stored as it was found, encrypted by pg_tde. Several nodes may have stored it; decrypted,
     * their files must be equal.
     */
    private Mono<Answer> deliverAsFound(WalSegmentName segment, Extent extent) {
        return Mono.using(
                () -> new AsFoundWal(repository, origin.system(), server.principals(), events),
                asFound -> asFound.of(segment, extent)
                        .flatMap(found -> deliver(found.objectName(), () -> asFound.checked(found))));
    }

    private Flux<ObjectName> forms(String prefix) {
        return repository.store().list(prefix).map(object -> object.name()).take(MAX_FORMS);
    }

    private static boolean isAgainOf(ObjectName original, ObjectName name) {
        return name.value().startsWith(ObjectNames.againPrefix(original));
    }

    private static boolean isAsFound(ObjectName name) {
        return ObjectNames.parse(name).filter(AsFoundWal::isAsFound).isPresent();
    }

    /**
     * Looks for a good copy beside a damaged or foreign object. One content is used, several different ones are a conflict, and
     * without any the damage is reported.
     */
    private Mono<Answer> deliverGoodCopyOf(ObjectName normal, Throwable damage) {
        return goodCopies(forms(ObjectNames.againPrefix(normal))).collectList().flatMap(copies -> {
            long contents = copies.stream().map(GoodCopy::sha256).distinct().count();
            if (contents > 1) {
                return Mono.error(new IntegrityFailed(normal + " in " + repository + " is damaged or forged, and "
                        + contents + " different files are stored beside it"));
            }
            if (contents == 0) {
                return repository.objects().met(normal).then(Mono.error(damage));
            }
            events.report(Event.of(ArchiveEvent.FOREIGN_READ)
                    .with("object", normal)
                    .with("used", copies.get(0).name())
                    .with("why", SystemWords.of(damage)));
            return fetch(copies.get(0).name());
        });
    }

    private Flux<GoodCopy> goodCopies(Flux<ObjectName> names) {
        return names.transform(inTurn(
                name -> repository
                        .objects()
                        .verified(name)
                        .map(facts -> new GoodCopy(name, facts.sha256()))
                        .onErrorResume(Unreadable::isDamaged, damage -> Mono.empty()),
                1));
    }

    /**
     * Delivers a partial segment. PostgreSQL gets one only if it asks for the name with {@code .partial}, and only if the
     * repository has a single content for it.
     */
    private Mono<Answer> deliverPartial(WalFileName.Partial partial) {
        return goodCopies(forms(ObjectNames.partialPrefix(origin.system(), partial.name())))
                .collectList()
                .flatMap(copies -> {
                    if (copies.isEmpty()) {
                        return deliverAsFound(partial.name(), Extent.PARTIAL);
                    }
                    return copies.stream().map(GoodCopy::sha256).distinct().count() > 1
                            ? Mono.error(new IntegrityFailed(
                                    copies.size() + " different files " + partial + " are in " + repository))
                            : fetch(copies.get(0).name());
                });
    }

    private record GoodCopy(ObjectName name, String sha256) {}
}
