package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.stage.Spill;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import reactor.core.scheduler.Scheduler;

/**
 * Memory for the index of an earlier backup's files. A small index is on the heap. A large one is a temporary file that is
 * mapped into memory, so that the kernel keeps as much of it as there is room for. The file has no name, and holds only hashes,
 * checksums and positions.
 *
 * @param heapBytes the largest index on the heap
 * @param directory for the temporary file
 * @param files the threads that may fill an index
 */
record IndexRoom(long heapBytes, Path directory, Scheduler files) {
    private static final int ZEROS = 1 << 16;

    /** Returns a buffer of zeros. Blocks. */
    ByteBuffer take(int bytes) {
        try {
            return bytes <= heapBytes ? ByteBuffer.allocate(bytes) : mapped(bytes);
        } catch (IOException e) {
            throw Spill.failure(e);
        }
    }

    private ByteBuffer mapped(int bytes) throws IOException {
        Path file = Files.createTempFile(directory, "tidemark-", ".index");
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            // A full disk has to show now. Later, in a mapped page, it would end the process.
            ByteBuffer zeros = ByteBuffer.allocate(ZEROS);
            long written = 0;
            while (written < bytes) {
                written += channel.write(zeros.clear());
            }
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes);
        }
    }
}
