package io.tidemark.pipeline.repository.catalog.holdings;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A part of an {@link Inventory}, which is read when it is first asked for. */
final class ReadOnce<T> {
    private final Supplier<T> reading;

    /** Null until it is known. */
    @Nullable
    T value;

    ReadOnce(Supplier<T> reading) {
        this.reading = reading;
    }

    T get() {
        if (value == null) {
            value = reading.get();
        }
        return value;
    }
}
