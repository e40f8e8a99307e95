package io.tidemark.pipeline.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How often backups read back the packs that they build on. */
final class ReadBackShareTest {
    private static final Instant START = Instant.parse("2026-01-01T02:00:00Z");
    private static final List<Pack> PACKS = IntStream.rangeClosed(1, 500)
            .mapToObj(number -> new Pack(number, BackupLabel.of(START, 7), 64 << 20))
            .toList();

    @ParameterizedTest
    @ValueSource(ints = {6, 24, 7 * 24, 9 * 24, 20 * 24, 30 * 24})
    @Tag("slow")
    void everyPack_isSeenWithinThirtyDays_whateverTheHoursBetweenBackups(int mostHours) {
        Random random = new Random(mostHours);
        Map<Pack, Instant> seen = new HashMap<>();
        for (Instant now = START; now.isBefore(START.plus(Duration.ofDays(100))); ) {
            Instant before = now;
            Instant next = now.plus(Duration.ofHours(1 + random.nextInt(Math.min(mostHours, 9 * 24))));
            now = mostHours > 9 * 24 ? now.plus(Duration.ofHours(mostHours)) : next;
            for (Pack pack : PACKS) {
                assertThat(Duration.between(seen.getOrDefault(pack, START), now))
                        .isLessThanOrEqualTo(Duration.ofDays(30));
            }
            for (Pack pack : ReadBackShare.of(PACKS, before, now)) {
                seen.put(pack, now);
            }
        }
    }

    @Test
    void dailyBackup_readsAboutOnePackInTwenty() {
        assertThat(ReadBackShare.of(PACKS, START, START.plus(Duration.ofDays(1))))
                .hasSizeBetween(10, 40);
    }
}
