package io.tidemark.pipeline.rescue.undo;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A list of numbers in a file of the scratch directory, so that memory does not grow with it. It is written first, and then read. Blocks. */
final class NumberFile implements AutoCloseable {
    /** So many numbers are held in memory. */
    private static final int AT_ONCE = 1 << 16;

    private static final int BITS_OF_A_SPLIT = 4;

    private final Path file;
    private @Nullable DataOutputStream out;
    private long size;

    /** @param file is made when the first number is added */
    NumberFile(Path file) {
        this.file = file;
    }

    void add(long number) {
        try {
            if (out == null) {
                out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
            }
            out.writeLong(number);
            size++;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long size() {
        return size;
    }

    /** Ends the writing. */
    @Override
    public void close() {
        try {
            if (out != null) {
                out.close();
                out = null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Gives the numbers to the steps, in the order in which they were added. */
    <T> T read(Function<PrimitiveIterator.OfLong, T> steps) {
        close();
        if (size == 0) {
            return steps.apply(LongStream.empty().iterator());
        }
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            return steps.apply(new PrimitiveIterator.OfLong() {
                private long left = size;

                @Override
                public boolean hasNext() {
                    return left > 0;
                }

                @Override
                public long nextLong() {
                    try {
                        left--;
                        return in.readLong();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends the writing, and returns the numbers by their positions. */
    MappedNumbers mapped() {
        close();
        return new MappedNumbers(file, size);
    }

    void each(LongConsumer action) {
        var unused = read(numbers -> {
            numbers.forEachRemaining(action);
            return size;
        });
    }

    /** Returns how many pairs of equal numbers there are, with one from each list. The numbers should be evenly spread. */
    long pairsWith(NumberFile other) {
        return pairs(this, other, 0);
    }

    private static long pairs(NumberFile one, NumberFile other, int shift) {
        if (one.size == 0 || other.size == 0 || shift == Long.SIZE) {
            return one.size * other.size;
        }
        if (one.size <= AT_ONCE) {
            return inMemory(one, other);
        }
        List<NumberFile> ones = one.split(shift, "a");
        List<NumberFile> others = other.split(shift, "b");
        long pairs = 0;
        for (int i = 0; i < ones.size(); i++) {
            pairs += pairs(ones.get(i), others.get(i), shift + BITS_OF_A_SPLIT);
            ones.get(i).delete();
            others.get(i).delete();
        }
        return pairs;
    }

    private static long inMemory(NumberFile few, NumberFile other) {
        Map<Long, Integer> counts = new HashMap<>();
        few.each(number -> counts.merge(number, 1, Integer::sum));
        AtomicLong pairs = new AtomicLong();
        other.each(number -> pairs.addAndGet(counts.getOrDefault(number, 0)));
        return pairs.get();
    }

    private List<NumberFile> split(int shift, String side) {
        List<NumberFile> parts = IntStream.range(0, 1 << BITS_OF_A_SPLIT)
                .mapToObj(i -> new NumberFile(file.resolveSibling(file.getFileName() + "." + side + i)))
                .toList();
        try {
            each(number ->
                    parts.get((int) (number >>> shift) & (parts.size() - 1)).add(number));
        } finally {
            parts.forEach(NumberFile::close);
        }
        return parts;
    }

    private void delete() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
