package io.tidemark.pipeline.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.tidemark.pipeline.repository.stage.Buffers;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class NewPackTest {
    @Test
    void frames_afterACancelledReading_areStillWhole() {
        byte[] content = new byte[3 << 20];
        new Random(1).nextBytes(content);
        NewPack pack = new NewPack(1, UnpooledByteBufAllocator.DEFAULT);
        pack.append(content, content.length);

        Buffers.drained(pack.frames().take(1)).block();

        assertThat(Buffers.bytes(pack.frames()).block()).isEqualTo(content);
        pack.release();
    }
}
