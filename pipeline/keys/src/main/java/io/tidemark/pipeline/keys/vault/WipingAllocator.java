package io.tidemark.pipeline.keys.vault;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.util.Arrays;

/** Makes buffers that are overwritten when they are released. So no handler of Netty leaves a token or a key behind. */
final class WipingAllocator extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity) {
            @Override
            protected void freeArray(byte[] array) {
                Arrays.fill(array, (byte) 0);
            }
        };
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return new UnpooledDirectByteBuf(this, initialCapacity, maxCapacity) {
            @Override
            protected void deallocate() {
                // The public methods refuse a buffer that was released.
                for (int i = 0; i < capacity(); i++) {
                    _setByte(i, 0);
                }
                super.deallocate();
            }
        };
    }

    /** Makes a channel take the direct buffers for its socket from here. */
    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
