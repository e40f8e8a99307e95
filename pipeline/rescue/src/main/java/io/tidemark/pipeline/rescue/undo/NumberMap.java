package io.tidemark.pipeline.rescue.undo;

import java.nio.file.Path;

/** A hash table from numbers to numbers in a file of the scratch directory, so that the heap does not grow with it. Blocks. */
final class NumberMap {
    /** The result for a key that has no value. It cannot be stored. */
    static final long NONE = 0;

    private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

    private final long slots;
    private final MappedNumbers numbers;
    private long room;

    /** @param most how many different keys it must hold */
    NumberMap(Path file, long most) {
        this.room = most;
        this.slots = most + most / 2 + 1;
        // The zeros are written now. In a sparse file, a full disk would show as a fault of the mapping.
        try (NumberFile zeros = new NumberFile(file)) {
            for (long i = 0; i < 2 * slots; i++) {
                zeros.add(NONE);
            }
            this.numbers = zeros.mapped();
        }
    }

    long get(long key) {
        return numbers.get(positionOf(key) + 1);
    }

    void put(long key, long value) {
        long position = positionOf(key);
        if (numbers.get(position + 1) == NONE && room-- == 0) {
            throw new IllegalStateException("the table has more keys than it was made for");
        }
        numbers.set(position, key);
        numbers.set(position + 1, value);
    }

    private long positionOf(long key) {
        long slot = Math.floorMod(Long.rotateLeft(key * SPREAD, Integer.SIZE) * SPREAD, slots);
        while (numbers.get(2 * slot + 1) != NONE && numbers.get(2 * slot) != key) {
            slot = (slot + 1) % slots;
        }
        return 2 * slot;
    }
}
