package io.tidemark.pipeline.repository.catalog.expiry;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.catalog.layout.HoldChange;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Whether one repository holds a backup, and when a person last decided that.
 *
 * @param decided in microseconds since 1970; 0 if the repository does not say
 * @param objects the hold and its notes, as far as they can be read; the hold comes first
 */
public record HoldState(boolean held, long decided, List<StoredObject> objects) {

    public HoldState {
        objects = List.copyOf(objects);
    }

    /** Reads the state. A hold that does not open still holds the backup, but it tells no time. */
    public static HoldState of(Repository repository, SystemIdentifier system, BackupLabel label) {
        boolean held = false;
        long decided = 0;
        List<StoredObject> readable = new ArrayList<>();
        for (StoredObject object : awaitList(
                repository.store().list(ObjectNames.hold(system, label).value()))) {
            CatalogName name = ObjectNames.parse(object.name()).orElse(null);
            if (name == null || name instanceof ClaimName) {
                continue;
            }
            held |= name instanceof CatalogName.Hold;
            try {
                Facts facts = await(repository.objects().verified(object.name()));
                decided = Math.max(
                        decided,
                        name instanceof HoldChange change
                                ? change.microseconds()
                                : facts.text("written")
                                        .map(UtcTime::parse)
                                        .map(HoldState::microseconds)
                                        .orElse(0L));
                readable.add(object);
            } catch (RuntimeException failure) {
                if (!Unreadable.isAboutOneObject(failure)) {
                    throw failure;
                }
            }
        }
        return new HoldState(held, decided, readable);
    }

    /** Returns the time of a new decision. It is later than the last one, even if this host's clock is behind. */
    public long next(Instant now) {
        return Math.max(microseconds(now), decided + 1);
    }

    private static long microseconds(Instant time) {
        return time.getEpochSecond() * 1_000_000 + time.getNano() / 1000;
    }
}
