package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Says which timelines of one system a person has abandoned. Each decision is an object with the next number: an odd number
 * abandons the timeline, an even one takes that back. So two repositories never have different content under one name, and the
 * highest number in any of them is the last decision.
 *
 * @param last the mark with the highest number, for each timeline that has one
 */
public record TimelineMarks(Map<TimelineId, Mark> last) {

    public static final TimelineMarks NONE = new TimelineMarks(Map.of());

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
    }

    /** Reads the marks. Fails with the store's errors. */
    public static Mono<TimelineMarks> of(SealedObjects objects, SystemIdentifier system) {
        return objects.names(ObjectNames.abandonedPrefix(system))
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(TimelineMark.class)
                // Names are listed in order, so the highest number stays.
                .collectMap(TimelineMark::timeline)
                .flatMapIterable(Map::values)
                .transform(inTurn(name -> read(objects, name).map(mark -> Map.entry(name.timeline(), mark)), 1))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue)
                .map(TimelineMarks::new);
    }

    private static Mono<Mark> read(SealedObjects objects, TimelineMark name) {
        return objects.verified(name.objectName())
                .map(facts -> new Mark(
                        name.number(), facts.text("written").map(UtcTime::parse).orElse(null)))
                .onErrorReturn(Unreadable::isAboutOneObject, new Mark(name.number(), null));
    }

    /** Joins the marks of two repositories. */
    public TimelineMarks and(TimelineMarks other) {
        Map<TimelineId, Mark> all = new HashMap<>(last);
        other.last.forEach((timeline, mark) -> all.merge(timeline, mark, Mark::later));
        return new TimelineMarks(all);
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
