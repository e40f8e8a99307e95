package io.tidemark.pipeline.check.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.store.Checked;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** WAL of one timeline that was archived twice, with different content. */
final class RivalsHealthTest {
    private final RepositoryFixture fixture = new RepositoryFixture();

    @Test
    void walThatCameOnce_isOk() {
        fixture.segments(2, 4);

        assertThat(only().verdict()).isEqualTo(Verdict.OK);
    }

    @Test
    void rivalsAfterTheNewestBackup_areAFailure_withTheAdviceToDeleteNothing() {
        fixture.segments(2, 6);
        fixture.backup();
        rival(4);

        assertThat(only()).satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
            assertThat(finding.text())
                    .contains("timeline 1 was written twice, from segment 000000010000000000000004 (0/4000000) on")
                    .contains("3 segments of node unknown", "1 segment of node");
            assertThat(finding.hint()).contains("--branch", "promoted", "Delete nothing");
        });
    }

    @Test
    void rivalsOnATimelineThatAPromotionHasLeft_areAWarning() {
        fixture.segments(2, 6);
        fixture.backup();
        rival(4);
        fixture.put(
                ObjectNames.history(RepositoryFixture.SYSTEM, TimelineId.of(2)),
                Facts.HISTORY,
                "1\t0/6000100\tno recovery target specified\n".getBytes(StandardCharsets.UTF_8));

        assertThat(only().verdict()).isEqualTo(Verdict.WARN);
    }

    @Test
    void rivalThatDoesNotOpen_isReportedToo() {
        fixture.segments(2, 6);
        fixture.backup();
        rival(4);
        fixture.store.plant(name(4).value(), new byte[100]);

        assertThat(only().text()).contains("000000010000000000000004");
    }

    private Finding only() {
        List<Finding> all = Probing.health("rivals", Checked.of(fixture));
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    private void rival(int number) {
        fixture.put(name(number), Facts.WAL, new byte[] {(byte) number, 1});
    }

    private static ObjectName name(int number) {
        WalSegmentName segment = RepositoryFixture.segment(number);
        return ObjectNames.rival(RepositoryFixture.SYSTEM, segment.timeline(), segment.toString(), "3364ee031880bac0");
    }
}
