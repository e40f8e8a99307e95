package io.tidemark.pipeline.catalog.expiry;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.HoldChange;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.Unreadable;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * Whether one repository holds a backup, and when a person last decided that.
 *
 * @param decided in microseconds since 1970; 0 if the repository does not say
 * @param objects the hold and its notes, as far as they can be read; the hold comes first
 */
public record HoldState(boolean held, long decided, List<StoredObject> objects) {

    private static final HoldState NONE = new HoldState(/* held= */ false, 0, List.of());

    public HoldState {
        objects = List.copyOf(objects);
    }

    /** Reads the state. A hold that does not open still holds the backup, but it tells no time. */
    public static Mono<HoldState> of(Repository repository, SystemIdentifier system, BackupLabel label) {
        return repository
                .store()
                .list(ObjectNames.hold(system, label).value())
                .transform(inTurn(object -> Mono.justOrEmpty(ObjectNames.parse(object.name()))
                        .flatMap(name -> of(repository, object, name))))
                .reduce(NONE, HoldState::and);
    }

    private static Mono<HoldState> of(Repository repository, StoredObject object, CatalogName name) {
        boolean isHold = name instanceof CatalogName.Hold;
        return repository
                .objects()
                .verified(object.name())
                .map(facts -> name instanceof HoldChange change
                        ? change.microseconds()
                        : facts.text("written")
                                .map(UtcTime::parse)
                                .map(HoldState::microseconds)
                                .orElse(0L))
                .map(decided -> new HoldState(isHold, decided, List.of(object)))
                .onErrorReturn(Unreadable::isAboutOneObject, new HoldState(isHold, 0, List.of()));
    }

    private HoldState and(HoldState other) {
        return new HoldState(
                held || other.held,
                Math.max(decided, other.decided),
                Stream.concat(objects.stream(), other.objects.stream()).toList());
    }

    /** Returns the time of a new decision. It is later than the last one, even if this host's clock is behind. */
    public long next(Instant now) {
        return Math.max(microseconds(now), decided + 1);
    }

    private static long microseconds(Instant time) {
        return time.getEpochSecond() * 1_000_000 + time.getNano() / 1000;
    }
}
