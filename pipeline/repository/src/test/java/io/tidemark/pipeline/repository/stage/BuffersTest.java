package io.tidemark.pipeline.repository.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sinks.testing.RacingCancel;
import org.junit.jupiter.api.Test;

final class BuffersTest {
    @Test
    void flowOfOneBuffer_cancelledDuringItsFirstRequest_givesItAtMostOnce() {
        assertThat(RacingCancel.givenBy(Buffers.of(new byte[8]))).hasSizeLessThanOrEqualTo(1);
    }
}
