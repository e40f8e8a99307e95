package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.postgres.pgwal.ProvidedWal;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.Beginning;
import io.tidemark.pipeline.repository.catalog.segments.PartialSegments;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.segments.WalFileReader;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Looks for one file in one repository, and has it delivered. {@link WalFileReader} knows its forms. If the file is
 * not found, {@link AbsenceProof} decides whether it is absent. For one search.
 */
final class RepositorySearch {

    /** Limit for objects that belong to one file. Normally there are one or two. */
    private static final int MAX_FORMS = 1000;

    private final Repository repository;
    private final Origin origin;
    private final FetchRequest request;
    private final Function<FoundFile, Mono<Void>> delivery;
    private final SealedObjects decrypting;
    private final Scheduler files;
    private final EventLog events;

    private final WalFileReader reader;

    /** What the streamed pieces hold of the segment. The search and the proof of absence go by the same listing. */
    private final Mono<StreamedSegments.Cover> streamed;

    /** The other objects with the file's name, which are listed once too. */
    private final Mono<List<ObjectName>> others;

    /**
     * @param decrypting its objects, with keys for the segments that pg_tde still encrypts
     * @param delivery brings a file that was found to its destination. If it fails, it has left nothing there
     */
    RepositorySearch(
            Repository repository,
            SealedObjects decrypting,
            Origin origin,
            FetchRequest request,
            Function<FoundFile, Mono<Void>> delivery,
            Scheduler files,
            EventLog events) {
        this.files = files;
        this.repository = repository;
        this.origin = origin;
        this.request = request;
        this.delivery = delivery;
        this.decrypting = decrypting;
        this.events = events;
        // Only a branch is chosen by its digest.
        WalFileReader.Proof proof =
                request.rules().branch().isNone() ? WalFileReader.Proof.SEAL : WalFileReader.Proof.DIGEST;
        this.reader = new WalFileReader(
                decrypting, origin.system(), origin.segmentSize(), request.file(), proof, this::deliver, facts -> {});
        this.streamed = once(() -> new StreamedSegments(repository.objects(), origin.system())
                .cover(request.file().segment().orElseThrow(), origin.segmentSize()));
        this.others = once(() -> reader.others(normalName()));
    }

    /** Unlike {@code cache()}, this passes a cancellation on to the store. */
    private static <T> Mono<T> once(Supplier<Mono<T>> listing) {
        return Mono.defer(listing).cacheInvalidateIf(result -> false);
    }

    /** Empty if the file was not found; it may still exist. Fails if the repository cannot be read, or if the file is damaged there. */
    Mono<Answer> deliverIfFound() {
        if (request.file() instanceof WalFileName.Partial) {
            return answer(reader.readPartial());
        }
        ObjectName normal = normalName();
        if (request.file() instanceof WalFileName.Segment segment
                && request.rules().branch().endsBefore(segment.name())) {
            // A file of this name belongs to a branch that the restore did not choose.
            return Mono.just(new Answer.Absent());
        }
        Optional<String> chosen =
                request.rules().branch().sha256Of(request.file().toString());
        if (chosen.isPresent()) {
            return deliverOfBranch(normal, chosen.get());
        }
        // A push or a conversion may store the file while its other forms are looked for.
        return answer(reader.read(normal, others, why -> wholePieces()))
                .switchIfEmpty(Mono.defer(() -> answer(reader.readExactly(normal))));
    }

    /**
     * Emits whether a file that {@link #deliverIfFound} has not found is absent, or is missing although later files are there.
     *
     * @param unfinished gets each beginning of the segment that the repository has
     */
    Mono<Answer> proveAbsence(AbsenceProof.Signs signs, Consumer<Beginning> unfinished) {
        if (request.file() instanceof WalFileName.Segment) {
            return streamed.flatMap(cover -> proof(cover)
                    .run(signs)
                    .delayUntil(answer -> beginnings(cover, answer).doOnNext(unfinished)));
        }
        return Mono.defer(() -> proof(null).run(signs))
                .flatMap(answer -> answer instanceof Answer.InDoubt
                        ? deliverInherited().defaultIfEmpty(answer)
                        : Mono.just(answer));
    }

    private AbsenceProof proof(StreamedSegments.@Nullable Cover cover) {
        return new AbsenceProof(repository, origin.system(), origin.segmentSize(), request, cover);
    }

    /** A {@code .partial} file stands only for a segment that is absent, so that it hides no gap. */
    private Flux<Beginning> beginnings(StreamedSegments.Cover cover, Answer answer) {
        if (cover.isWhole()) {
            return Flux.empty();
        }
        return Flux.<Beginning>just(cover)
                .filter(any -> !cover.pieces().isEmpty())
                .concatWith(answer instanceof Answer.Absent ? partial(cover.segment(), cover.end()) : Mono.empty());
    }

    /** The server's own history file wins, because the repository may have several of one number. */
    private Mono<PartialSegments.Cut> partial(WalSegmentName segment, Lsn streamedEnd) {
        Mono<TimelineHistory> history = Mono.fromCallable(() -> LocalHistories.in(origin.directory())
                        .sound(segment.timeline())
                        .filter(own -> !own.ancestors().isEmpty())
                        .orElse(null))
                .subscribeOn(files)
                .switchIfEmpty(StoredHistory.orNone(decrypting, origin.system(), segment.timeline()));
        PartialSegments partials = new PartialSegments(decrypting, origin.system(), origin.segmentSize());
        return partials.find(segment, history, others.flatMapIterable(names -> names))
                .filter(source -> source.branch().isAfter(streamedEnd))
                .flatMap(source -> partials.read(source).filter(source::isServedBy));
    }

    private Mono<Answer> deliverInherited() {
        return request.file() instanceof WalFileName.History history
                        && request.rules().branch().sha256Of(history.toString()).isEmpty()
                ? InheritedHistory.of(repository.objects(), origin.system(), history.timeline())
                        .flatMap(found -> Mono.fromCallable(() -> found.waitsIn(origin.directory(), history))
                                .subscribeOn(files)
                                .flatMap(waits -> waits
                                        ? Mono.<Answer>just(new Answer.Absent())
                                        : deliver(found.object(), found::content)))
                : Mono.empty();
    }

    /** Tries only the object with a segment's own name. Empty if more must be looked at. */
    Mono<Answer> deliverIfOrdinary() {
        return request.file() instanceof WalFileName.Segment
                        && request.rules().branch().isNone()
                ? answer(reader.readExactly(normalName())).onErrorComplete(Unreadable::isDamaged)
                : Mono.empty();
    }

    /** Empty if the file is missing. */
    private Mono<Answer> answer(Flux<ByteBuf> reading) {
        return reading.then()
                .<Answer>thenReturn(new Answer.Found(repository.name()))
                .onErrorComplete(ObjectMissing.class);
    }

    private Flux<ByteBuf> deliver(WalFileReader.Form form) {
        form.passedOver()
                .forEach((object, why) -> events.report(Event.of(ArchiveEvent.FOREIGN_READ)
                        .with("object", object)
                        .with("used", form.object())
                        .with("why", SystemWords.of(why))));
        return deliver(form.object(), form::content).thenMany(Flux.empty());
    }

    /** Only pieces that cover the whole segment are delivered. A file that a restore has provided wins, because PostgreSQL archives only that one. */
    private Mono<StreamedSegments.Cover> wholePieces() {
        return request.file() instanceof WalFileName.Segment
                ? streamed.filter(StreamedSegments.Cover::isWhole)
                        .filterWhen(
                                cover -> Mono.fromCallable(() -> !ProvidedWal.has(origin.directory(), request.file()))
                                        .subscribeOn(files))
                : Mono.empty();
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
                                .flatMap(facts -> answer(reader.readExactly(name)))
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

    private Mono<Answer> deliver(ObjectName name, Supplier<Flux<ByteBuf>> plaintext) {
        Mono<TimelineHistory> history = Mono.defer(() -> StoredHistory.orNone(
                repository.objects(), origin.system(), request.file().timeline()));
        return delivery.apply(new FoundFile(repository.name(), name, plaintext, history))
                .thenReturn(new Answer.Found(repository.name()));
    }

    private Flux<ObjectName> forms(String prefix) {
        return repository.store().list(prefix).map(object -> object.name()).take(MAX_FORMS);
    }
}
