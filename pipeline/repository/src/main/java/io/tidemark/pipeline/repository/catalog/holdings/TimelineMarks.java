package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.branch.KeptBranch;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Says which timelines of one system a person has abandoned. Each decision is an object with the next number: an odd number
 * abandons the timeline, an even one takes that back. So two repositories never have different content under one name, and the
 * highest number in any of them is the last decision.
 *
 * @param last the mark with the highest number, for each timeline that has one
 * @param branches the last decision about conflicting WAL that can be read, for each timeline that has one
 */
public record TimelineMarks(Map<TimelineId, Mark> last, Map<TimelineId, KeptBranch> branches) {

    public static final TimelineMarks NONE = new TimelineMarks(Map.of(), Map.of());

    /** @param written null if the object cannot be read. It then abandons nothing, because anybody may have put it there */
    public record Mark(int number, @Nullable Instant written) {

        public boolean abandons() {
            return number % 2 == 1 && written != null;
        }

        private Mark later(Mark other) {
            return number > other.number || number == other.number && written != null ? this : other;
        }
    }

    public TimelineMarks {
        last = Map.copyOf(last);
        branches = Map.copyOf(branches);
    }

    /** Reads the marks. Fails with the store's errors. */
    public static Mono<TimelineMarks> of(SealedObjects objects, SystemIdentifier system) {
        return objects.names(ObjectNames.abandonedPrefix(system))
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(TimelineMark.class)
                // Names are listed in order, so the highest number stays.
                .collectMap(name -> Map.entry(name.timeline(), name.subject()))
                .flatMapIterable(Map::values)
                .transform(inTurn(
                        name -> name.subject() == TimelineMark.Subject.BRANCH
                                ? readBranch(objects, name)
                                : read(objects, name),
                        1))
                .reduce(NONE, TimelineMarks::and);
    }

    private static Mono<TimelineMarks> read(SealedObjects objects, TimelineMark name) {
        return objects.verified(name.objectName())
                .map(facts -> new Mark(
                        name.number(), facts.text("written").map(UtcTime::parse).orElse(null)))
                .onErrorReturn(Unreadable::isAboutOneObject, new Mark(name.number(), null))
                .map(mark -> new TimelineMarks(Map.of(name.timeline(), mark), Map.of()));
    }

    /** If the last decision cannot be read, the conflict is open again. */
    private static Mono<TimelineMarks> readBranch(SealedObjects objects, TimelineMark name) {
        return objects.facts(name.objectName())
                .map(facts -> facts.text("written").map(UtcTime::parse).orElse(Instant.MAX))
                .flatMap(written -> SmallDocuments.read(
                        objects, name.objectName(), line -> KeptBranch.parse(name.number(), written, line)))
                .onErrorComplete(Unreadable::isAboutOneObject)
                .map(kept -> new TimelineMarks(Map.of(), Map.of(name.timeline(), kept)));
    }

    /** Joins the marks of two repositories. */
    public TimelineMarks and(TimelineMarks other) {
        Map<TimelineId, Mark> all = new HashMap<>(last);
        other.last.forEach((timeline, mark) -> all.merge(timeline, mark, Mark::later));
        Map<TimelineId, KeptBranch> kept = new HashMap<>(branches);
        other.branches.forEach((timeline, one) ->
                kept.merge(timeline, one, BinaryOperator.maxBy(Comparator.comparing(KeptBranch::number))));
        return new TimelineMarks(all, kept);
    }

    public SortedSet<TimelineId> abandoned() {
        SortedSet<TimelineId> abandoned = new TreeSet<>(last.keySet());
        abandoned.removeIf(timeline -> abandonedSince(timeline).isEmpty());
        return abandoned;
    }

    /** Returns when a timeline was abandoned; empty if it is not. */
    public Optional<Instant> abandonedSince(TimelineId timeline) {
        return Optional.ofNullable(last.get(timeline)).filter(Mark::abandons).map(Mark::written);
    }
}
