package io.tidemark.pipeline.base.event;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;

/** Prints times for people: in the zone of this host, and each with its offset. JSON and stored objects have UTC instead. */
public final class HostTime {

    private HostTime() {}

    /** For example {@code 2026-11-22T15:04:00.250+01:00}, which is one word for a shell. */
    public static String exact(Instant time) {
        ZoneOffset offset = offset(time);
        return time.plusSeconds(offset.getTotalSeconds()).toString().replace("Z", offset.getId());
    }

    /** For example {@code 2026-11-22T15:04:00+01:00}. */
    public static String seconds(Instant time) {
        return exact(time.truncatedTo(ChronoUnit.SECONDS));
    }

    /** For example {@code 2026-11-22 15:04:00+01:00}. */
    public static String spaced(Instant time) {
        return seconds(time).replace('T', ' ');
    }

    public static ZoneOffset offset(Instant time) {
        return ZoneId.systemDefault().getRules().getOffset(time);
    }
}
