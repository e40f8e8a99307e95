package io.tidemark.pipeline.setup;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.Comparator;
import java.util.List;

/** Names the host's time zone for the configuration, which takes only UTC and regions. */
public final class HostZone {
    private HostZone() {}

    /** For a zone such as CET or GMT+05:30, returns a region whose clocks show the same; UTC if there is none. */
    public static String name(ZoneId zone) {
        if (isRegion(zone.getId())) {
            return zone.getId();
        }
        ZoneRules rules = zone.getRules();
        if (zone.normalized().equals(ZoneOffset.UTC)) {
            return "UTC";
        }
        List<Object> future = future(rules);
        return ZoneId.getAvailableZoneIds().stream()
                .filter(name ->
                        isRegion(name) && future(ZoneId.of(name).getRules()).equals(future))
                .min(Comparator.comparing(
                                (String name) -> !ZoneId.of(name).getRules().equals(rules))
                        .thenComparing(Comparator.naturalOrder()))
                .orElse("UTC");
    }

    private static boolean isRegion(String name) {
        return name.contains("/");
    }

    /** Returns the offset and its changes in a year that is after all single changes of the tz database. */
    private static List<Object> future(ZoneRules rules) {
        return List.of(
                rules.getOffset(Instant.parse("2200-01-01T00:00:00Z")),
                rules.getTransitionRules().stream()
                        .map(rule -> rule.createTransition(2200))
                        .toList());
    }
}
