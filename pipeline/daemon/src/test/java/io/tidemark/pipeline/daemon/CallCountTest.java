package io.tidemark.pipeline.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import org.junit.jupiter.api.Test;

final class CallCountTest {
    @Test
    void declinedCalls_areShownByReason_theLatestAtTheEnd() {
        CallCount count = new CallCount();
        count.add(new CallOutcome.Declined("too many"));
        count.add(new CallOutcome.Declined("another configuration"));
        count.add(new CallOutcome.Declined("too many"));
        count.add(new CallOutcome.Ended(0));

        assertThat(count.text())
                .containsExactly(
                        "calls            1 done, 0 failed, 3 left to the command",
                        "  once: another configuration",
                        "  2 times: too many");
    }
}
