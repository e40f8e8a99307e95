package io.tidemark.pipeline.keys.vault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import org.junit.jupiter.api.Test;

final class WipingAllocatorTest {
    @Test
    void buffer_isOverwrittenWhenItGrows_andWhenItIsReleased() {
        ByteBuf buffer = new WipingAllocator().buffer(5).writeBytes("token".getBytes(UTF_8));
        byte[] small = buffer.array();
        byte[] large = buffer.writeBytes("key".getBytes(UTF_8)).array();
        assertThat(large).startsWith("tokenkey".getBytes(UTF_8));

        buffer.release();

        assertThat(small).containsOnly(0);
        assertThat(large).containsOnly(0);
    }
}
