package io.tidemark.pipeline.repository.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.Random;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** CountingLeakDetector fails a test if a buffer is not released. */
final class HeldFileTest {
    private static final int BYTES = (5 << 19) + 7;
    private static final int BUFFER_BYTES = 50_001;

    private final byte[] content = new byte[BYTES];

    HeldFileTest() {
        new Random(22).nextBytes(content);
    }

    private Flux<ByteBuf> source() {
        return Flux.range(0, (BYTES + BUFFER_BYTES - 1) / BUFFER_BYTES).map(i -> {
            int start = i * BUFFER_BYTES;
            return Unpooled.copiedBuffer(content, start, Math.min(BUFFER_BYTES, BYTES - start));
        });
    }

    private HeldFile held() {
        HeldFile held = HeldFile.of(source()).block();
        assertThat(held).isNotNull();
        return held;
    }

    @Test
    void content_comesBackAsItWas_once() {
        HeldFile held = held();

        ByteArrayOutputStream back = new ByteArrayOutputStream();
        StepVerifier.create(held.give().doOnNext(buffer -> {
                    back.writeBytes(ByteBufUtil.getBytes(buffer));
                    buffer.release();
                }))
                .thenConsumeWhile(buffer -> true)
                .verifyComplete();

        assertThat(back.toByteArray()).isEqualTo(content);
        StepVerifier.create(held.give()).verifyError(IllegalStateException.class);
    }

    @Test
    void reader_thatStopsInTheMiddle_leavesNothing() {
        StepVerifier.create(held().give(), 2)
                .consumeNextWith(ByteBuf::release)
                .consumeNextWith(ByteBuf::release)
                .thenCancel()
                .verify();
    }

    @Test
    void contentThatFails_leavesNothing() {
        StepVerifier.create(HeldFile.of(source().take(30).concatWith(Flux.error(new IllegalStateException("damaged")))))
                .verifyErrorMessage("damaged");
    }

    @Test
    void closing_leavesNothingToGive() {
        HeldFile held = held();
        held.close();

        StepVerifier.create(held.give()).verifyError(IllegalStateException.class);
    }
}
