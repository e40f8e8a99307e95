package io.tidemark.pipeline.maintenance.change;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreFull;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Keeps 1 MiB of a repository's disk for the day when it is full. Nothing is deleted before the decision is stored, and that takes space too.
 * The reserve has several parts, because the archiver may take the space of one as soon as it is free.
 */
public record Reserve(Repository repository) {
    /** The hint for a repository with too little space. */
    public static final String MAKE_ROOM =
            "enlarge the disk, or make room with `tidemark expire` and a shorter window; the steps are in docs/operate/expiry.md";

    private static final int PARTS = 4;
    private static final int PART_BYTES = 256 << 10;

    private static ObjectName part(int number) {
        return ObjectNames.index("reserve/" + number);
    }

    private List<ObjectName> parts() {
        return awaitList(repository.objects().names(ObjectNames.index("reserve").value() + "/"));
    }

    /** Stores the parts that are missing, if the store has a disk with room for them. Never fails: the next backup or expiry tries again. */
    public void fill(Random random, Instant now) {
        try {
            if (awaitOptional(repository.store().space())
                    .filter(space -> space.freeBytes() > 2L * PARTS * PART_BYTES)
                    .isEmpty()) {
                return;
            }
            List<ObjectName> there = parts();
            for (int number = 1; number <= PARTS; number++) {
                if (!there.contains(part(number))) {
                    // Noise takes space even after compression.
                    byte[] noise = new byte[PART_BYTES];
                    new SplittableRandom(random.nextLong()).nextBytes(noise);
                    await(SmallDocuments.put(repository.objects(), part(number), "index", noise, now));
                }
            }
        } catch (StoreException | TidemarkException notNow) {
            // The identity may not be allowed to write the index.
        }
    }

    /**
     * Does some work. Each time that the store is full, this releases a part of the reserve.
     *
     * @param again is done instead after that
     */
    public <T> T spending(Supplier<T> first, Supplier<T> again) {
        for (int released = 0; ; released++) {
            try {
                return (released == 0 ? first : again).get();
            } catch (StoreFull full) {
                List<ObjectName> left = parts();
                if (left.isEmpty() || released == PARTS) {
                    throw new StoreFailed(
                            repository
                                    + " is full and has no reserve left. Nothing is deleted before the decision to do so is stored",
                            "free 1 MiB on that disk or raise the quota by as much, and run the command again. Delete nothing in the repository by hand, except below index/log",
                            full);
                }
                awaitDone(repository.store().delete(left.get(0)));
            }
        }
    }
}
