package io.tidemark.sinks.upload;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Some bytes of an object, kept in memory until the store has confirmed them, so that they can be sent again. One thread at a
 * time may use it.
 */
public final class Part {
    private final PartMemory memory;
    private final int capacity;
    private final List<byte[]> pages = new ArrayList<>();
    private final CRC32C crc = new CRC32C();
    private int size;
    private boolean released;

    /** Only {@link PartMemory} calls this. */
    Part(PartMemory memory, int capacity) {
        this.memory = memory;
        this.capacity = capacity;
    }

    /** Copies as many bytes as fit and moves the reader index behind them. The caller still owns the buffer. */
    void append(ByteBuf buffer) {
        while (buffer.isReadable() && size < capacity) {
            int at = size % PartMemory.PAGE_BYTES;
            if (at == 0) {
                pages.add(memory.page());
            }
            byte[] page = pages.get(pages.size() - 1);
            int length = Math.min(Math.min(buffer.readableBytes(), PartMemory.PAGE_BYTES - at), capacity - size);
            buffer.readBytes(page, at, length);
            crc.update(page, at, length);
            size += length;
        }
    }

    public int size() {
        return size;
    }

    /** Returns the CRC-32C as S3 and Google expect it: big-endian, in base64. */
    public String checksum() {
        return Base64.getEncoder()
                .encodeToString(
                        ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
    }

    /** Returns new views of the bytes, in their order. They are valid until {@link #release}. */
    public List<ByteBuffer> buffers() {
        List<ByteBuffer> all = new ArrayList<>(pages.size());
        for (int i = 0; i < pages.size(); i++) {
            int length = Math.min(PartMemory.PAGE_BYTES, size - i * PartMemory.PAGE_BYTES);
            all.add(ByteBuffer.wrap(pages.get(i), 0, length).asReadOnlyBuffer());
        }
        return all;
    }

    /** Returns the memory to the budget, after the store has answered. A second call does nothing. */
    void release() {
        giveBack(pages);
    }

    /** As {@link #release}, if a request may still be reading the pages. They are not used again. */
    void abandon() {
        giveBack(List.of());
    }

    private void giveBack(List<byte[]> reusable) {
        if (!released) {
            released = true;
            memory.giveBack(capacity, reusable);
        }
    }
}
