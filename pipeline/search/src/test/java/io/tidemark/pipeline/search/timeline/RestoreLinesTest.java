package io.tidemark.pipeline.search.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RestoreLines.Stretch;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Each command must name a timeline whose history includes the moment. */
final class RestoreLinesTest {
    private final RepositoryMap sample = SampleMap.of(
            "shop",
            List.of(
                    SampleMap.point("05T10:00", "twice"),
                    SampleMap.point("09T10:00", "it's"),
                    SampleMap.point("14T10:00", "twice")));
    private final RecoveryMap map = Objects.requireNonNull(sample.map());
    private final RestoreLines lines = new RestoreLines(sample.hints(), map);

    private String at(Lane lane, Instant moment) {
        return lines.of(lane).stream()
                .filter(stretch -> !moment.isBefore(stretch.from()) && !moment.isAfter(stretch.until()))
                .findFirst()
                .map(stretch -> stretch.at(moment))
                .orElse("cannot be restored");
    }

    @Test
    void momentBeforeAPromotion_isRestoredAlongTheNewestTimeline_andALaterOneIsNot() {
        Lane first = map.lanes().get(0);

        assertThat(at(first, SampleMap.at("12T14:00")))
                .isEqualTo("tidemark restore --to /srv/copy --time '2026-11-12 14:00:00Z' --timeline 3");
        assertThat(at(first, SampleMap.at("12T15:00"))).endsWith("--timeline 1");
        assertThat(at(map.lanes().get(1), SampleMap.at("17T13:00"))).endsWith("--timeline 2");
        assertThat(at(first, SampleMap.at("07T00:00"))).isEqualTo("cannot be restored");
    }

    @Test
    void fractionOfASecond_isKept() {
        Stretch stretch = new Stretch(Instant.EPOCH, Instant.EPOCH, "--time '", "'");

        assertThat(stretch.at(Instant.parse("2026-11-22T15:00:00.123456Z")))
                .isEqualTo("--time '2026-11-22 15:00:00.123456Z'");
    }

    @Test
    void restorePoint_isNamed_unlessTwoHaveTheName() {
        Lane first = map.lanes().get(0);

        assertThat(lines.to(first, first.restorePoints().get(0)))
                .isEqualTo("tidemark restore --to /srv/copy --lsn 0/6AEC53A0 --timeline 3");
        assertThat(lines.to(first, first.restorePoints().get(1))).contains(" --name 'it'\\''s' ");
    }

    @Test
    void clusterWithOneTimeline_needsNoNumber() {
        RecoveryMap one = SampleMap.map(map.lanes().subList(0, 1), null);

        assertThat(new RestoreLines(ClusterHints.of(null, "shop", 2), one)
                        .of(one.lanes().get(0))
                        .get(0)
                        .at(SampleMap.at("02T00:00")))
                .isEqualTo("tidemark restore --cluster shop --to /srv/copy --time '2026-11-02 00:00:00Z'");
    }
}
