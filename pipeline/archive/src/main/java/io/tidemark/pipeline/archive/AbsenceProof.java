package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.WalLedger;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.sinks.ObjectName;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Decides whether a file that was not found may be called absent. It is not absent if the repository has anything that can
 * exist only if the file has existed. Works on one repository, after the file was looked for under every name.
 */
final class AbsenceProof {
    private final Repository repository;
    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final FetchRequest request;
    private final StreamedSegments.@Nullable Cover streamed;

    /** Where the proof looks for signs that the file has existed. */
    enum Signs {
        ALL,
        /** For a standby, whose failover must not wait until every manifest is read. Only WAL that exists can hold up its promotion. */
        IN_THE_WAL
    }

    /** @param streamed what the streamed pieces hold of the segment; null for other files */
    AbsenceProof(
            Repository repository,
            SystemIdentifier system,
            WalSegmentSize size,
            FetchRequest request,
            StreamedSegments.@Nullable Cover streamed) {
        this.streamed = streamed;
        this.repository = repository;
        this.system = system;
        this.size = size;
        this.request = request;
    }

    /** Returns {@link Answer.Absent}, or the doubt that speaks against it. Fails if the repository cannot be read. */
    Mono<Answer> run(Signs signs) {
        return Mono.fromSupplier(this::neededByRestore)
                .flatMap(plan -> plan.isPresent()
                        ? Mono.just(plan.get())
                        : signOfExistence(signs).map(this::gap).defaultIfEmpty(new Answer.Absent()));
    }

    /**
     * A restore has listed the files that it needs. A file up to {@code --through} was there then, so it may be lost, but it is
     * not absent.
     */
    private Optional<Answer> neededByRestore() {
        WalSegmentName through = request.rules().through();
        return through != null && isNeededBy(through)
                ? Optional.of(new Answer.InDoubt(
                        repository.name(),
                        Doubt.WRONG,
                        new IntegrityFailed(request.file() + " is missing in " + repository
                                + ", but the restore that wrote --through " + through + " needs it")))
                : Optional.empty();
    }

    private boolean isNeededBy(WalSegmentName through) {
        TimelineId timeline = request.file().timeline();
        if (request.file() instanceof WalFileName.Segment asked) {
            return timeline.compareTo(through.timeline()) <= 0
                    && asked.name().withTimeline(through.timeline()).compareTo(through) <= 0;
        }
        return request.file() instanceof WalFileName.History
                && timeline.equals(through.timeline())
                && timeline.number() > 1;
    }

    private Mono<String> signOfExistence(Signs signs) {
        WalFileName file = request.file();
        if (file instanceof WalFileName.Segment asked) {
            return laterOnTimeline(asked.name())
                    .switchIfEmpty(Mono.fromSupplier(this::streamedSign))
                    .switchIfEmpty(Mono.defer(
                            () -> descendant(asked.timeline(), asked.name().end(size))))
                    .switchIfEmpty(Mono.defer(() -> signs == Signs.ALL ? backupNeeding(asked.name()) : Mono.empty()))
                    .switchIfEmpty(Mono.defer(() -> expired(asked.name())));
        }
        // The first timeline has no history file, and yet a server that ends its recovery asks for it. Source:
        // PostgreSQL 17,
        // writeTimeLineHistory.
        if (file instanceof WalFileName.History history && history.timeline().number() > 1) {
            return anyOnTimeline(history.timeline())
                    .switchIfEmpty(new PieceNames(repository.store(), system)
                            .pieces(history.timeline(), Lsn.INVALID)
                            .next()
                            .map(piece -> "streamed WAL of the timeline is there: " + piece.objectName()))
                    .switchIfEmpty(Mono.defer(() -> descendant(history.timeline(), Lsn.INVALID)));
        }
        // No recovery ends because a backup's history file or a partial segment is missing. The listing only shows that
        // the repository can be read.
        return repository
                .store()
                .list(ObjectNames.walPrefix(system, file.timeline()))
                .take(1)
                .then(Mono.empty());
    }

    /** If all WAL behind the segment has expired too, no listing shows that there was more. The list of expired WAL does. */
    private Mono<String> expired(WalSegmentName asked) {
        return WalLedger.of(repository.objects(), system)
                .filter(list -> list.isRemoved(asked))
                .map(list -> "it was there: it has expired, and no rule of the policy kept it");
    }

    /** The pieces may hold the beginning of the last segment, but nothing behind a hole. */
    private @Nullable String streamedSign() {
        if (streamed == null) {
            return null;
        }
        StreamPiece later = streamed.later();
        if (later != null) {
            return "its streamed WAL ends at " + streamed.end() + ", and a later piece is there: " + later.objectName();
        }
        return streamed.isWhole() ? "it was streamed to its end" : null;
    }

    private Mono<String> backupNeeding(WalSegmentName asked) {
        return new BackupNeeds(repository, system, size, unreadable())
                .needing(asked)
                .map(manifest -> "the backup " + manifest + " needs it");
    }

    private BackupNeeds.Unreadable unreadable() {
        return request.rules().through() == null ? BackupNeeds.Unreadable.DOUBT : BackupNeeds.Unreadable.PASSED_OVER;
    }

    private Mono<String> laterOnTimeline(WalSegmentName asked) {
        return repository
                .store()
                .list(
                        ObjectNames.walPrefix(system, asked.timeline()),
                        ObjectNames.segment(system, asked).value())
                .map(object -> object.name())
                .filter(name -> segmentOf(name)
                        .filter(found -> found.compareTo(asked) > 0)
                        .isPresent())
                .next()
                .map(name -> "a later file is there: " + name);
    }

    private Mono<String> anyOnTimeline(TimelineId timeline) {
        return repository
                .store()
                .list(ObjectNames.walPrefix(system, timeline))
                .map(object -> object.name())
                .filter(name -> segmentOf(name).isPresent())
                .next()
                .map(name -> "a segment of the timeline is there: " + name);
    }

    /** Looks for a timeline that left this one at or after a position. Up to there this timeline was written. */
    private Mono<String> descendant(TimelineId timeline, Lsn from) {
        return StoredHistory.objectsAfter(repository.objects(), system, timeline)
                .transform(inTurn(
                        name -> history(name)
                                .filter(history -> history.endOf(timeline)
                                        .filter(end -> !end.isBefore(from))
                                        .isPresent())
                                .filterWhen(history ->
                                        leavesAnother(history, timeline).map(other -> !other))
                                .map(history -> "a timeline that left this one later is there: " + name),
                        1))
                .next();
    }

    /** Emits whether a later timeline is known to come from another timeline with this number than the one that the server follows. */
    private Mono<Boolean> leavesAnother(TimelineHistory later, TimelineId timeline) {
        if (timeline.equals(TimelineId.FIRST)) {
            return Mono.just(false);
        }
        SealedObjects objects = repository.objects();
        Optional<String> chosen = request.rules().branch().sha256Of(timeline + ".history");
        return StoredHistory.orNone(objects, system, timeline)
                .filter(stored -> !stored.ancestors().isEmpty() && !later.descendsFrom(stored))
                .filterWhen(stored -> chosen.isEmpty()
                        ? Mono.just(true)
                        : objects.facts(ObjectNames.history(system, timeline))
                                .map(facts -> facts.sha256().equals(chosen.get())))
                .onErrorComplete(Unreadable::isAboutOneObject)
                .hasElement();
    }

    private Mono<TimelineHistory> history(ObjectName name) {
        return StoredHistory.in(repository.objects(), name, historyOf(name).orElseThrow())
                .map(StoredHistory::history);
    }

    private Answer gap(String why) {
        return new Answer.InDoubt(
                repository.name(),
                Doubt.GAP,
                new IntegrityFailed(request.file() + " is missing in " + repository + ", but " + why));
    }

    /** Returns the segment that an object belongs to, whatever its form. */
    private static Optional<WalSegmentName> segmentOf(ObjectName name) {
        return ObjectNames.parse(name).map(CatalogName::walSegment);
    }

    private static Optional<TimelineId> historyOf(ObjectName name) {
        return ObjectNames.parse(name)
                .map(parsed -> parsed instanceof CatalogName.Again again ? again.original() : parsed)
                .filter(parsed -> parsed instanceof CatalogName.History)
                .map(parsed -> ((CatalogName.History) parsed).timeline());
    }
}
