package io.tidemark.pipeline.maintenance.retention;

import java.time.LocalDate;
import java.time.YearMonth;
import java.time.temporal.IsoFields;
import java.util.Locale;

/** A period of the calendar. Of each period, a rule keeps the newest backup. */
enum Period {
    DAY("day"),
    WEEK("week"),
    MONTH("month"),
    YEAR("year");

    private final String word;

    Period(String word) {
        this.word = word;
    }

    /** Returns the name of the period that contains the day, as in ISO 8601: {@code 2026-W52} is a week. */
    String of(LocalDate day) {
        return switch (this) {
            case DAY -> day.toString();
            case WEEK ->
                String.format(
                        Locale.ROOT,
                        "%04d-W%02d",
                        day.get(IsoFields.WEEK_BASED_YEAR),
                        day.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
            case MONTH -> YearMonth.from(day).toString();
            case YEAR -> Integer.toString(day.getYear());
        };
    }

    @Override
    public String toString() {
        return word;
    }
}
