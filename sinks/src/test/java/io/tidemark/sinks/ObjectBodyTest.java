package io.tidemark.sinks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sinks.testing.RacingCancel;
import org.junit.jupiter.api.Test;

final class ObjectBodyTest {
    @Test
    void bodyOfAnArray_cancelledDuringItsFirstRequest_givesItsBufferAtMostOnce() {
        assertThat(RacingCancel.givenBy(ObjectBody.of(new byte[8]).bytes())).hasSizeLessThanOrEqualTo(1);
    }
}
