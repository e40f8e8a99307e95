package io.tidemark.pipeline.search.page;

import io.tidemark.pipeline.base.event.HostTime;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times for the page, in the zone of this host. Only the short labels of a picture or a table have no offset. */
public final class PageTime {

    private PageTime() {}

    static DateTimeFormatter form(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH).withZone(ZoneId.systemDefault());
    }

    /** Returns the moment with as much precision as the picture can show. */
    static String shortly(Instant moment, TimeScale scale) {
        Duration shown = Duration.between(scale.from(), scale.until());
        String pattern = shown.toMinutes() < 30 ? "HH:mm:ss" : shown.toHours() < 24 ? "HH:mm" : "d MMM HH:mm";
        return form(shown.toDays() > 300 ? "d MMM yyyy" : pattern).format(moment);
    }

    /** For example {@code 22 November 2026, 15:04 UTC+01:00}. */
    public static String inWords(Instant moment) {
        return form("d MMMM yyyy, HH:mm").format(moment) + " " + zone(moment);
    }

    /** For example {@code UTC} or {@code UTC+01:00}. */
    public static String zone(Instant moment) {
        return ZoneId.ofOffset("UTC", HostTime.offset(moment)).getId();
    }

    /** For example {@code 22 Nov 15:04}. */
    public static String withoutYear(Instant moment) {
        return form("d MMM HH:mm").format(moment);
    }

    /** Returns the time of day if the moment is of today, and otherwise its day or month. */
    public static String dayOrTime(Instant moment, Instant now) {
        boolean isToday = LocalDate.ofInstant(moment, ZoneId.systemDefault())
                .equals(LocalDate.ofInstant(now, ZoneId.systemDefault()));
        return form(isToday ? "HH:mm" : Duration.between(moment, now).toDays() > 300 ? "MMM yyyy" : "d MMM")
                .format(moment);
    }

    /** Returns for example {@code 3 minutes ago} or {@code in 2 hours}. {@code page.js} has the same rule. */
    static String distance(Instant moment, Instant now) {
        Duration since = Duration.between(moment, now);
        if (since.abs().toSeconds() < 2) {
            return "just now";
        }
        return since.isNegative() ? "in " + length(since.negated()) : length(since) + " ago";
    }

    /** Writes the same as an element. On the live page, the script keeps it true while time passes. */
    public static void writeDistance(Markup out, Instant moment, Instant now) {
        out.element(
                "time",
                distance(moment, now),
                "title",
                HostTime.spaced(moment),
                "data-age",
                Duration.between(moment, now).toMillis());
    }

    /** For example {@code 3 minutes}. Uses the largest unit of which there are at least two. */
    public static String length(Duration time) {
        long seconds = Math.max(0, time.toSeconds());
        if (seconds < 120) {
            return seconds + (seconds == 1 ? " second" : " seconds");
        }
        if (seconds < 2 * 3600) {
            return seconds / 60 + " minutes";
        }
        return seconds < 2 * 86_400 ? seconds / 3600 + " hours" : seconds / 86_400 + " days";
    }
}
