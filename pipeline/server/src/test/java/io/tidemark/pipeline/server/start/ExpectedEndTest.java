package io.tidemark.pipeline.server.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExpectedEndTest {
    private static final TimelineId FIRST = TimelineId.of(1);
    private static final TimelineId SECOND = TimelineId.of(2);
    private static final TimelinePath PATH = new TimelinePath(List.of(
            new TimelinePath.Leg(FIRST, Lsn.INVALID, Lsn.parse("0/5000100")),
            new TimelinePath.Leg(SECOND, Lsn.parse("0/5000100"), null)));

    private static ExpectedEnd exactly(String lsn, ExpectedEnd.Aim aim) {
        return new ExpectedEnd(Lsn.parse(lsn), Lsn.parse(lsn), aim, PATH, WalSegmentSize.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource({
        "0/3000100, 0/3000100, ",
        "0/30000FA, 0/3000100, ",
        "0/3002018, 0/3002000, ",
        "0/4000028, 0/4000000, ",
        "0/3000100, 0/30000D8, before the target",
        "0/3000100, 0/3000128, after the target",
        "0/3002000, 0/3002028, after the target",
        "0/3000100, 0/4000000, after the target"
    })
    void end_mayDifferByPaddingAndPageHeaders_butNotByOneRecord(String planned, String reached, String fault) {
        Optional<String> found =
                exactly(planned, ExpectedEnd.Aim.TARGET).faultOf(FIRST, Lsn.parse(reached), "before LSN");
        if (fault == null) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found.orElseThrow()).contains(fault);
        }
    }

    @Test
    void targetThatSwitchesTheSegment_endsWhereTheNextOneBegins() {
        ExpectedEnd end = exactly("0/3000100", ExpectedEnd.Aim.TARGET_RECORD);
        assertThat(end.faultOf(Lsn.parse("0/4000000"))).isEmpty();
        assertThat(end.faultOf(Lsn.parse("0/4000050"))).isPresent();
    }

    @Test
    void recoveryThatGoesFarEnough_butAlongAnotherTimeline_isAFault() {
        ExpectedEnd end =
                new ExpectedEnd(Lsn.parse("0/6000000"), null, ExpectedEnd.Aim.END_OF_WAL, PATH, WalSegmentSize.DEFAULT);
        String reason = "no recovery target specified";
        assertThat(end.faultOf(SECOND, Lsn.parse("0/7000000"), reason)).isEmpty();
        assertThat(end.faultOf(FIRST, Lsn.parse("0/7000000"), reason).orElseThrow())
                .contains("not on the plan's path");
        assertThat(end.faultOf(TimelineId.of(3), Lsn.parse("0/7000000"), reason))
                .isPresent();
    }
}
