package io.tidemark.pipeline.repository.catalog.text;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Prints a point in time, always with its zone. {@link TimeReader} can read all that is printed here. */
public final class TargetTime {
    private static final DateTimeFormatter PRINTED = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    private TargetTime() {}

    /** Prints the time in a zone, with {@code Z} for UTC. */
    public static String print(Instant time, ZoneId here) {
        return local(time, here) + time.atZone(here).getOffset().getId();
    }

    /** Prints the time in the zone of this host and in quotes, ready to follow {@code --time}. */
    public static String setting(Instant time) {
        return '"' + print(time, ZoneId.systemDefault()) + '"';
    }

    /** Returns a text such as {@code 2026-11-22 15:00:00+01:00}. */
    public static String in(Instant time, ZoneId zone) {
        ZonedDateTime local = time.atZone(zone);
        String offset = local.getOffset().equals(ZoneOffset.UTC)
                ? "+00:00"
                : local.getOffset().getId();
        return local(time, zone) + offset;
    }

    private static String local(Instant time, ZoneId zone) {
        ZonedDateTime local = time.atZone(zone);
        int micros = local.getNano() / 1000;
        return PRINTED.format(local) + (micros == 0 ? "" : String.format(Locale.ROOT, ".%06d", micros));
    }
}
