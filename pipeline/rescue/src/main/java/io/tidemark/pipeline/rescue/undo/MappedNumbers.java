package io.tidemark.pipeline.rescue.undo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** The numbers of a complete {@link NumberFile}, by their positions. They take no room in the heap. */
final class MappedNumbers {
    /** One mapping cannot exceed 2 GiB. */
    private static final long OF_A_PART = 1L << 27;

    private final List<LongBuffer> parts = new ArrayList<>();

    MappedNumbers(Path file, long size) {
        for (long first = 0; first < size; first += OF_A_PART) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                long bytes = Math.min(OF_A_PART, size - first) * Long.BYTES;
                parts.add(channel.map(FileChannel.MapMode.READ_WRITE, first * Long.BYTES, bytes)
                        .asLongBuffer());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    long get(long position) {
        return parts.get((int) (position / OF_A_PART)).get((int) (position % OF_A_PART));
    }

    void set(long position, long number) {
        parts.get((int) (position / OF_A_PART)).put((int) (position % OF_A_PART), number);
    }
}
