package io.tidemark.pipeline.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ClusterSettings;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostZoneTest {
    @ParameterizedTest
    @CsvSource({
        "Europe/Berlin, Europe/Berlin",
        "GMT, UTC",
        "Z, UTC",
        "GMT+01:00, Etc/GMT-1",
        "Japan, Asia/Tokyo",
        "GMT+01:23, UTC"
    })
    void name_isUtcOrARegion(String zone, String name) {
        assertThat(HostZone.name(ZoneId.of(zone))).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CET", "EET", "EST5EDT", "GB", "NZ", "GMT+05:30"})
    void name_isAcceptedByTheConfiguration_andShowsTheSameTimeInSummerAndWinter(String id) {
        ZoneId zone = ZoneId.of(id);
        ZoneId written =
                ClusterSettings.TIME_ZONE.type().parse(HostZone.name(zone)).orElseThrow();

        for (Instant time : List.of(Instant.parse("2030-01-15T00:00:00Z"), Instant.parse("2030-07-15T00:00:00Z"))) {
            assertThat(written.getRules().getOffset(time))
                    .isEqualTo(zone.getRules().getOffset(time));
        }
    }
}
