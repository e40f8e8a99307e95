package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of the work that one thread does.
 *
 * @param key under which the time of its verification is kept
 * @param shared decides which shard does it. It stays the same when a stretch of WAL grows
 * @param work waits. It throws if the store fails
 */
record Unit(ObjectName key, ObjectName shared, long objects, long bytes, Supplier<Result> work) {
    /**
     * @param judged whether this unit has looked at an object, so that it is sound unless {@code damage} names it
     * @param unchecked why a part could not be judged
     */
    record Result(Predicate<CatalogName> judged, List<Damage> damage, List<RuntimeException> unchecked) {
        static Result of(CatalogName object, @Nullable Damage damage) {
            return new Result(object::equals, damage == null ? List.of() : List.of(damage), List.of());
        }

        static Result unchecked(RuntimeException why) {
            return new Result(object -> false, List.of(), List.of(why));
        }

        /** Runs work. A failure that says nothing about the object's health, such as a newer format, becomes a part of the result. */
        static Result guarded(Supplier<Result> work) {
            try {
                return work.get();
            } catch (RuntimeException failure) {
                if (!isOfOneObject(failure)) {
                    throw failure;
                }
                return unchecked(failure);
            }
        }

        /** Whether the failure concerns one object, and does not mean that the store is away. */
        static boolean isOfOneObject(RuntimeException failure) {
            return Unreadable.isAboutOneObject(failure) || failure instanceof KeysFailed;
        }
    }

    static Unit of(CatalogName object, long bytes, Supplier<Result> work) {
        return new Unit(object.objectName(), object.objectName(), 1, bytes, work);
    }

    /** Reads an object without expanding it, and fails unless each byte is as it was stored. */
    static void authenticate(SealedObjects objects, CatalogName object) {
        awaitDone(Buffers.drained(objects.content(object.objectName())));
    }

    /**
     * Runs a reading, and returns why the object is damaged; null if it is sound. Damage must show twice, so that a fault on the way
     * from the store is not taken for it. Other failures are thrown.
     */
    static @Nullable RuntimeException damageOf(SealedObjects objects, Runnable reading) {
        for (int tries = 1; ; tries++) {
            try {
                reading.run();
                return null;
            } catch (RuntimeException failure) {
                if (!objects.isDamage(failure)) {
                    throw failure instanceof ForeignObject
                            ? new KeysFailed(String.valueOf(failure.getMessage()), failure)
                            : failure;
                }
                if (tries == 2) {
                    return failure;
                }
            }
        }
    }
}
