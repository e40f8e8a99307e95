package io.tidemark.pipeline.repository.catalog.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UtcTimeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-11-22T15:00:00.123456Z",
                "2024-02-29T23:59:59.999999Z",
                "0001-01-01T00:00:00.000000Z",
                "1969-12-31T23:59:59.000001Z"
            })
    void time_isReadAsItWasWritten(String text) {
        assertThat(UtcTime.parse(text)).isEqualTo(Instant.parse(text));
        assertThat(UtcTime.format(UtcTime.parse(text))).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2026-11-22T15:00:00Z",
                "2026-11-22T15:00:00.123Z",
                "2026-11-22T15:00:00.123456+",
                "2026-11-22 15:00:00.123456Z",
                "2026-02-29T15:00:00.123456Z",
                "2026-11-22T24:00:00.000000Z",
                "2026-11-22T15:00:60.000000Z",
                "2026-13-22T15:00:00.123456Z",
                "2026-11-22T15:00:00.-23456Z",
                "٢٠٢٦-11-22T15:00:00.123456Z"
            })
    void otherForm_isRefused(String text) {
        assertThatThrownBy(() -> UtcTime.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not a time: ");
    }
}
