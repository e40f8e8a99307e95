package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Numbers the pieces that enter a flow, and checks that each one leaves it once and in its turn. A backup thus does not
 * rely on the operators in between, which hand pieces from thread to thread.
 */
public final class Tally {
    private final AtomicLong entered = new AtomicLong();
    private final AtomicLong left = new AtomicLong();

    public record Numbered<T>(long number, T item) {
        /** Returns what was made of the item, under the same number. */
        public <R> Numbered<R> with(R result) {
            return new Numbered<>(number, result);
        }
    }

    public <T> Numbered<T> enter(T item) {
        return new Numbered<>(entered.getAndIncrement(), item);
    }

    /** @throws IntegrityFailed if it is not this item's turn */
    public <T> T leave(Numbered<T> numbered) {
        long expected = left.getAndIncrement();
        if (numbered.number() != expected) {
            throw disorder("piece " + numbered.number() + " arrived in place of piece " + expected);
        }
        return numbered.item();
    }

    /** @throws IntegrityFailed if an item has entered and not left */
    public void requireAll() {
        if (left.get() != entered.get()) {
            throw disorder(entered.get() + " pieces were read, and " + left.get() + " arrived");
        }
    }

    /** Returns the failure of a backup whose data got lost or mixed up inside of this process. */
    public static IntegrityFailed disorder(String what) {
        return new IntegrityFailed(
                "the backup lost track of its data: " + what + "; nothing was published",
                "this is a fault of Tidemark, not of the cluster: report it, and start the backup again");
    }
}
