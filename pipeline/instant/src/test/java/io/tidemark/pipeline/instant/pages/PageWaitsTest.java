package io.tidemark.pipeline.instant.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

final class PageWaitsTest {
    private Instant now = Instant.EPOCH;
    private final PageWaits waits = new PageWaits(((InstantSource) () -> now).withZone(ZoneOffset.UTC));

    @Test
    void fetchThatStandsStill_namesWhatItWaitsFor_untilAPageArrives() {
        try (PageWaits.Fetch fetch = waits.begin(FillerMeans.Urgency.SERVER)) {
            fetch.asks("far");
            now = now.plusSeconds(12);
            assertThat(waits.stall()).isNull();

            now = now.plusSeconds(1);
            assertThat(waits.stall()).contains("repository \"far\"");
            fetch.beginsToWrite();
            assertThat(waits.stall()).contains("the disk");
            fetch.endsToWrite();
            assertThat(waits.stall()).isNull();
        }
    }
}
