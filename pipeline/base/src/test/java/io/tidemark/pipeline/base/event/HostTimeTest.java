package io.tidemark.pipeline.base.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes the zone of the whole process. */
@Isolated
final class HostTimeTest {
    private final TimeZone before = TimeZone.getDefault();

    @AfterEach
    void restoreTheZone() {
        TimeZone.setDefault(before);
    }

    @ParameterizedTest
    @CsvSource({
        "UTC, 2026-10-25T00:30:00.250Z, 2026-10-25 00:30:00Z",
        "Europe/Berlin, 2026-10-25T00:30:00Z, 2026-10-25 02:30:00+02:00",
        "Europe/Berlin, 2026-10-25T01:30:00Z, 2026-10-25 02:30:00+01:00",
        "America/St_Johns, 2027-01-01T00:00:00.000001Z, 2026-12-31 20:30:00-03:30"
    })
    void time_isInTheZoneOfTheHost_andKeepsItsMeaning(String zone, Instant time, String spaced) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));

        assertThat(HostTime.spaced(time)).isEqualTo(spaced);
        assertThat(OffsetDateTime.parse(HostTime.exact(time)).toInstant()).isEqualTo(time);
    }
}
