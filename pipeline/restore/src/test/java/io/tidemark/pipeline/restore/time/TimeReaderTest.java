package io.tidemark.pipeline.restore.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimeReaderTest {
    /** 03:10 in Berlin. */
    private static final Instant NOW = Instant.parse("2026-12-24T02:10:00Z");

    private static Instant read(String text, String zone) {
        return new TimeReader(Clock.fixed(NOW, ZoneId.of(zone))).read(text);
    }

    private static Instant read(String text) {
        return read(text, "Europe/Berlin");
    }

    @ParameterizedTest
    @CsvSource({
        "2026-11-22 15:00:00+01, 2026-11-22T14:00:00Z",
        "2026-11-22 15:00+0130, 2026-11-22T13:30:00Z",
        "2026-11-22T14:00:00Z, 2026-11-22T14:00:00Z",
        "2026-11-22 14:00:00.123456 UTC, 2026-11-22T14:00:00.123456Z",
        "2026-11-22 15:00:00 Europe/Paris, 2026-11-22T14:00:00Z",
        "2026-11-22 09:00:00 america/new york, 2026-11-22T14:00:00Z",
        "2026-07-01 15:00:00 Europe/Paris, 2026-07-01T13:00:00Z",
        "2026-11-22 09:30:00-04:30, 2026-11-22T14:00:00Z",
        "2026-10-25 02:30:00+01:00, 2026-10-25T01:30:00Z"
    })
    void timeWithItsZone_isThatInstant(String text, String expected) {
        assertThat(read(text, "Asia/Tokyo")).isEqualTo(Instant.parse(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "2026-11-22 15:00:00, 2026-11-22T14:00:00Z",
        "2026-07-22 15:00, 2026-07-22T13:00:00Z",
        "23:26, 2026-12-23T22:26:00Z",
        "03:09, 2026-12-24T02:09:00Z",
        "11:26 pm, 2026-12-23T22:26:00Z",
        "12:05 AM, 2026-12-23T23:05:00Z",
        "yesterday 23:26, 2026-12-23T22:26:00Z",
        "yesterday at 23:26:05, 2026-12-23T22:26:05Z",
        "today 01:00, 2026-12-24T00:00:00Z",
        "14:00 yesterday, 2026-12-23T13:00:00Z",
        "2 days ago 14:00, 2026-12-22T13:00:00Z",
        "10 minutes ago, 2026-12-24T02:00:00Z",
        "1 hour and 10 minutes ago, 2026-12-24T01:00:00Z",
        "1h10m ago, 2026-12-24T01:00:00Z",
        "an hour ago, 2026-12-24T01:10:00Z",
        "half an hour ago, 2026-12-24T01:40:00Z",
        "-10min, 2026-12-24T02:00:00Z",
        "3 days ago, 2026-12-21T02:10:00Z",
        "now, 2026-12-24T02:10:00Z"
    })
    void timeWithoutAZone_isReadInTheHostsZone(String text, String expected) {
        assertThat(read(text)).isEqualTo(Instant.parse(expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PostgreSQL's log            | 2026-11-27 02:59:00.123 CET            | 2026-11-27T01:59:00.123Z",
                "its log in summer           | 2026-06-27 02:59:00.123 CEST           | 2026-06-27T00:59:00.123Z",
                "its log in Istanbul         | 2026-12-23 23:00:10 +03                | 2026-12-23T20:00:10Z",
                "Docker and Kubernetes       | 2026-12-23T23:00:10.123456789Z         | 2026-12-23T23:00:10.123456Z",
                "psql                        | 2026-12-23 23:00:10.5+00               | 2026-12-23T23:00:10.5Z",
                "date                        | Wed Dec 23 23:00:10 CET 2026           | 2026-12-23T22:00:10Z",
                "date in the United States   | Wed Dec 23 11:00:10 PM CET 2026        | 2026-12-23T22:00:10Z",
                "date of Debian              | Wed 23 Dec 2026 11:00:10 PM UTC        | 2026-12-23T23:00:10Z",
                "date -R, mails              | Wed, 23 Dec 2026 23:00:10 +0100        | 2026-12-23T22:00:10Z",
                "date -Ins                   | 2026-12-23T23:00:10,123456789+01:00    | 2026-12-23T22:00:10.123456Z",
                "date +%s                    | 1798066810                             | 2026-12-23T23:00:10Z",
                "extract(epoch from now())   | 1798066810.123456                      | 2026-12-23T23:00:10.123456Z",
                "milliseconds                | 1798066810123                          | 2026-12-23T23:00:10.123Z",
                "journald                    | Dec 23 23:00:10                        | 2026-12-23T22:00:10Z",
                "journalctl -o short-full    | Wed 2026-12-23 23:00:10 CET            | 2026-12-23T22:00:10Z",
                "journalctl -o short-iso     | 2026-12-23T23:00:10+0100               | 2026-12-23T22:00:10Z",
                "ls -l                       | Dec  3 23:00                           | 2026-12-03T22:00:00Z",
                "ls -l of last year          | Dec 30 23:00                           | 2025-12-30T22:00:00Z",
                "ls --full-time              | 2026-12-23 23:00:10.123456789 +0100    | 2026-12-23T22:00:10.123456Z",
                "Apache and nginx            | [23/Dec/2026:23:00:10 +0000]           | 2026-12-23T23:00:10Z",
                "nginx's errors              | 2026/12/23 23:00:10                    | 2026-12-23T22:00:10Z",
                "the console of AWS          | December 23, 2026, 23:00:10 (UTC+01:00) | 2026-12-23T22:00:10Z",
                "a web page, narrow no-break | Dec 23, 2026, 11:00:10\u202fPM         | 2026-12-23T22:00:10Z",
                "JavaScript                  | Wed Dec 23 2026 23:00:10 GMT+0100 (Central European Standard Time) | 2026-12-23T22:00:10Z",
                "Java                        | 2026-12-23T23:00:10+01:00[Europe/Berlin] | 2026-12-23T22:00:10Z",
                "the label of a backup       | 20261223T230010Z                       | 2026-12-23T23:00:10Z",
                "one digit, a comma          | 2026-12-23 9:00:10,5+01                | 2026-12-23T08:00:10.5Z",
                "copied with its quotes      | “2026-12-23 23:00:10 GMT”              | 2026-12-23T23:00:10Z"
            })
    void timeAsOtherToolsPrintIt_isRead(String tool, String text, String expected) {
        assertThat(read(text)).as(tool).isEqualTo(Instant.parse(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "2026-12-23 12:00 IST, Asia/Kolkata, 2026-12-23T06:30:00Z",
        "2026-12-23 12:00 IST, Asia/Jerusalem, 2026-12-23T10:00:00Z",
        "2026-12-23 12:00 CST, Asia/Shanghai, 2026-12-23T04:00:00Z",
        "2026-12-23 12:00 CST, America/Chicago, 2026-12-23T18:00:00Z",
        "2026-07-23 12:00 MST, America/Phoenix, 2026-07-23T19:00:00Z"
    })
    void abbreviationOfSeveralZones_isTheHostsOwn(String text, String zone, String expected) {
        assertThat(read(text, zone)).isEqualTo(Instant.parse(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-12-23 12:00 IST", "2026-12-23 12:00 CST"})
    void abbreviationOfSeveralZones_isRefusedElsewhere(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("means several zones")
                .hasMessageContaining("Asia/");
    }

    @Test
    void abbreviationOfWinterInSummer_isRefusedWithBothOffsets() {
        assertThatThrownBy(() -> read("2026-07-01 12:00 CET"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("+01:00 or +02:00");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-10-25 02:30:00", "2026-10-25 02:30:00 Europe/Berlin"})
    void hourThatComesTwice_isRefusedWithBothReadings(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("comes twice, at +02:00 and +01:00")
                .satisfies(e -> assertThat(((TidemarkException) e).hint().orElseThrow())
                        .contains("\"2026-10-25 02:30:00+02:00\" or \"2026-10-25 02:30:00+01:00\""));
        assertThat(read("2026-10-25 02:30 CET")).isEqualTo(Instant.parse("2026-10-25T01:30:00Z"));
    }

    @Test
    void hourThatNeverComes_isRefusedWithBothReadings() {
        assertThatThrownBy(() -> read("2026-03-29 02:30:00"))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("never comes")
                .satisfies(e -> assertThat(((TidemarkException) e).hint().orElseThrow())
                        .contains("\"2026-03-29 02:30:00+01:00\" or \"2026-03-29 02:30:00+02:00\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"03/04/2026 12:00", "23.12.2026 23:00", "12/23/2026 11:00 PM"})
    void dateOfNumbersWithTheYearLast_isRefused(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("write year-month-day");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "yesterday",
                "2026-12-23",
                "10 minutes",
                "2 months ago",
                "monday 12:00",
                "Tue Dec 23 12:00 2026",
                "12/23/26 12:00",
                "2026-02-30 12:00:00Z",
                "2026-11-22 25:00:00Z",
                "13:00 pm",
                "2026-11-22 15:00:00 Mars/Olympus",
                "2026-11-22 15:00:00 XYZ",
                "2026-11-22 15:00:00+99",
                "2026-11-22 15:00:00 CET [123] LOG: checkpoint starting"
            })
    void textThatIsNoTime_isRefused(String text) {
        assertThatThrownBy(() -> read(text)).isInstanceOf(UsageError.class);
    }

    @Test
    void print_showsTheLocalTimeWithItsOffset() {
        Instant time = Instant.parse("2026-11-22T14:00:00.000005Z");

        assertThat(TargetTime.print(time, ZoneId.of("Europe/Paris"))).isEqualTo("2026-11-22 15:00:00.000005+01:00");
        assertThat(TargetTime.print(time, ZoneId.of("UTC"))).isEqualTo("2026-11-22 14:00:00.000005Z");
    }

    @Test
    void timeAsTidemarkPrintsIt_isReadBack() {
        Instant time = Instant.parse("2026-11-22T14:00:00.25Z");

        assertThat(read(TargetTime.setting(time))).isEqualTo(time);
        assertThat(read("2026-11-22 14:00:00.25Z (2026-11-22 15:00:00.25+01:00 here)"))
                .isEqualTo(time);
        assertThat(read(TargetTime.print(time, ZoneId.of("Europe/Paris")))).isEqualTo(time);
    }
}
