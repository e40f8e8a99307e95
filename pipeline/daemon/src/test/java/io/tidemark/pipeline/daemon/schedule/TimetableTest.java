package io.tidemark.pipeline.daemon.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ScheduleRules;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimetableTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    static ScheduleRules rules(String... settings) {
        return ConfigurationReader.read(
                        null,
                        List.of(settings).stream()
                                .map(one -> "cluster.a.backup." + one)
                                .toList(),
                        Map.of("TIDEMARK_CONFIG", ""),
                        Path.of("/"))
                .configuration()
                .cluster("a")
                .schedule();
    }

    private static Timetable timetable(String expression) {
        return new Timetable(rules("schedule=" + expression), BERLIN);
    }

    /** Returns all times between two moments, asked for one after the other. */
    private static List<String> times(String expression, String from, String to) {
        Timetable timetable = timetable(expression);
        List<String> times = new ArrayList<>();
        Instant now = Instant.parse(from);
        while (true) {
            Instant next = timetable.next(now).orElseThrow().due();
            if (next.isAfter(Instant.parse(to))) {
                return times;
            }
            times.add(next.atZone(BERLIN).toLocalDateTime().toString());
            now = next;
        }
    }

    @Test
    void nightWithoutHalfPastTwo_hasItsBackupOneHourLater() {
        assertThat(times("30 2 * * *", "2026-03-27T12:00:00Z", "2026-03-30T12:00:00Z"))
                .containsExactly("2026-03-28T02:30", "2026-03-29T03:30", "2026-03-30T02:30");
    }

    @Test
    void nightWithHalfPastTwoTwice_hasOneBackup() {
        assertThat(times("30 2 * * *", "2026-10-24T12:00:00Z", "2026-10-26T12:00:00Z"))
                .containsExactly("2026-10-25T02:30", "2026-10-26T02:30");
        // The second 02:10 of this night is after the first 02:30.
        assertThat(timetable("30 2 * * *").last(Instant.parse("2026-10-25T01:10:00Z")))
                .containsExactly(new Slot(Instant.parse("2026-10-25T00:30:00Z"), BackupKind.INCREMENTAL));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 4 * * 0      | 2026-12-27T04:00",
                "0 4 * * 7      | 2026-12-27T04:00",
                "0 4 * * sun    | 2026-12-27T04:00",
                "0 4 1 * *      | 2027-01-01T04:00",
                "0 4 1 * sat    | 2026-12-26T04:00",
                "*/20 */6 * * * | 2026-12-24T18:00",
                "10-20/5 13 * * *    | 2026-12-24T13:10",
                "0 0 29 feb *   | 2028-02-29T00:00",
            })
    void expression_comesNext(String expression, String next) {
        assertThat(timetable(expression)
                        .next(Instant.parse("2026-12-24T12:00:00Z"))
                        .orElseThrow()
                        .due()
                        .atZone(BERLIN)
                        .toLocalDateTime())
                .hasToString(next);
    }

    @Test
    void lastTime_isTheEarlierNextTime_atAnyMoment() {
        for (String expression : List.of("30 2 * * *", "0 */5 * * *", "15 3 * * mon", "*/7 1-3 * * *")) {
            Timetable timetable = timetable(expression);
            Instant now = Instant.parse("2026-03-20T00:00:00Z");
            Instant due = timetable.last(now).get(0).due();
            for (int step = 0; step < 1500; step++) {
                now = now.plus(Duration.ofMinutes(13));
                Instant next = timetable.next(due).orElseThrow().due();
                due = next.isAfter(now) ? due : timetable.last(now).get(0).due();
                assertThat(timetable.last(now))
                        .as(expression + " at " + now)
                        .containsExactly(new Slot(due, BackupKind.INCREMENTAL));
                assertThat(timetable.next(now).orElseThrow().due()).isAfter(now);
            }
        }
    }

    @Test
    void fullBackups_comeFirst_andReplaceOthersAtTheSameTime() {
        Timetable timetable =
                new Timetable(rules("schedule=30 2 * * *", "full-schedule=30 2 * * sun"), ZoneId.of("UTC"));

        assertThat(timetable.last(Instant.parse("2026-12-24T12:00:00Z")))
                .containsExactly(
                        new Slot(Instant.parse("2026-12-20T02:30:00Z"), BackupKind.FULL),
                        new Slot(Instant.parse("2026-12-24T02:30:00Z"), BackupKind.INCREMENTAL));
        assertThat(timetable.next(Instant.parse("2026-12-26T12:00:00Z")))
                .contains(new Slot(Instant.parse("2026-12-27T02:30:00Z"), BackupKind.FULL));
    }
}
