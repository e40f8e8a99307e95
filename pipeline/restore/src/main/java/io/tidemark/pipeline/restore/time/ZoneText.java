package io.tidemark.pipeline.restore.time;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The zone of a time: an offset, a region, or an abbreviation such as {@code CET}, as in PostgreSQL's log.
 *
 * @param region the zone. For an abbreviation, a region that uses it
 * @param abbreviation in capitals; empty for an offset and for a region
 * @param here the zone of this host. An abbreviation that is used there has the meaning that it has there
 */
record ZoneText(ZoneId region, String abbreviation, ZoneId here) {
    private static final Pattern OFFSET =
            Pattern.compile("(?:(?:utc|gmt) ?)?([+-])(\\d{1,2}):?(\\d{2})?(?: ?[\\[(].*)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern UTC =
            Pattern.compile("(?:z|utc|gmt|etc/utc)(?: ?[\\[(].*)?", Pattern.CASE_INSENSITIVE);
    private static final DateTimeFormatter SHORT = DateTimeFormatter.ofPattern("zzz", Locale.ENGLISH);

    /**
     * Known abbreviations, each with its offset and a region that uses it. An abbreviation that appears several times has
     * several meanings.
     */
    private static final List<Abbreviation> KNOWN = table("""
            WET +00:00 Europe/Lisbon       WEST +01:00 Europe/Lisbon      BST +01:00 Europe/London
            CET +01:00 Europe/Berlin       CEST +02:00 Europe/Berlin      MET +01:00 Europe/Berlin
            MEST +02:00 Europe/Berlin      MEZ +01:00 Europe/Berlin       MESZ +02:00 Europe/Berlin
            EET +02:00 Europe/Athens       EEST +03:00 Europe/Athens      MSK +03:00 Europe/Moscow
            WAT +01:00 Africa/Lagos        CAT +02:00 Africa/Maputo       SAST +02:00 Africa/Johannesburg
            EAT +03:00 Africa/Nairobi      IDT +03:00 Asia/Jerusalem      PKT +05:00 Asia/Karachi
            IST +05:30 Asia/Kolkata        IST +02:00 Asia/Jerusalem      IST +01:00 Europe/Dublin
            WIB +07:00 Asia/Jakarta        HKT +08:00 Asia/Hong_Kong      JST +09:00 Asia/Tokyo
            KST +09:00 Asia/Seoul          AWST +08:00 Australia/Perth    ACST +09:30 Australia/Adelaide
            ACDT +10:30 Australia/Adelaide AEST +10:00 Australia/Sydney   AEDT +11:00 Australia/Sydney
            NZST +12:00 Pacific/Auckland   NZDT +13:00 Pacific/Auckland   HST -10:00 Pacific/Honolulu
            AKST -09:00 America/Anchorage  AKDT -08:00 America/Anchorage  PST -08:00 America/Los_Angeles
            PDT -07:00 America/Los_Angeles MST -07:00 America/Denver      MDT -06:00 America/Denver
            CST -06:00 America/Chicago     CST +08:00 Asia/Shanghai       CST -05:00 America/Havana
            CDT -05:00 America/Chicago     EST -05:00 America/New_York    EDT -04:00 America/New_York
            AST -04:00 America/Halifax     AST +03:00 Asia/Riyadh         ADT -03:00 America/Halifax
            NST -03:30 America/St_Johns    NDT -02:30 America/St_Johns
            """);

    private record Abbreviation(String name, ZoneOffset offset, ZoneId region) {
        @Override
        public String toString() {
            return offset + " (" + region + ")";
        }
    }

    private static List<Abbreviation> table(String text) {
        String[] words = text.strip().split("\\s+", -1);
        List<Abbreviation> all = new ArrayList<>();
        for (int i = 0; i < words.length; i += 3) {
            all.add(new Abbreviation(words[i], ZoneOffset.of(words[i + 1]), ZoneId.of(words[i + 2])));
        }
        return List.copyOf(all);
    }

    /** @throws DateTimeException if the text is no zone */
    static ZoneText parse(String text, ZoneId here) {
        String bare = text.replaceFirst("^\\((.*)\\)$", "$1").strip();
        if (bare.isEmpty()) {
            return new ZoneText(here, "", here);
        }
        Matcher offset = OFFSET.matcher(bare);
        if (offset.matches()) {
            int hours = Integer.parseInt(offset.group(2));
            int minutes = offset.group(3) == null ? 0 : Integer.parseInt(offset.group(3));
            int sign = offset.group(1).equals("-") ? -1 : 1;
            return new ZoneText(ZoneOffset.ofHoursMinutes(sign * hours, sign * minutes), "", here);
        }
        if (UTC.matcher(bare).matches()) {
            return new ZoneText(ZoneOffset.UTC, "", here);
        }
        Optional<ZoneId> region = region(bare.replace(' ', '_'));
        if (region.isPresent()) {
            return new ZoneText(region.get(), "", here);
        }
        if (!bare.matches("[A-Za-z]{2,5}")) {
            throw new DateTimeException("'" + bare + "' in it is neither a date nor a zone");
        }
        String name = bare.toUpperCase(Locale.ROOT);
        return new ZoneText(known(name).map(Abbreviation::region).findFirst().orElse(here), name, here);
    }

    /**
     * Finds a zone by its name {@code Region/City}. Shorter names such as CET and EST are also zones in Java, but with other
     * rules than people expect.
     */
    private static Optional<ZoneId> region(String name) {
        return name.contains("/")
                ? ZoneId.getAvailableZoneIds().stream()
                        .filter(name::equalsIgnoreCase)
                        .findFirst()
                        .map(ZoneId::of)
                : Optional.empty();
    }

    private static java.util.stream.Stream<Abbreviation> known(String name) {
        return KNOWN.stream().filter(known -> known.name().equals(name));
    }

    /**
     * Returns the offsets from UTC at which the clocks show this time. In most cases there is one. When the clocks change,
     * there may be none or two.
     *
     * @throws DateTimeException if the abbreviation is unknown, has several meanings, or is not used at that time of the year
     */
    List<ZoneOffset> offsets(LocalDateTime local) {
        if (abbreviation.isEmpty()) {
            return region.getRules().getValidOffsets(local);
        }
        for (ZoneOffset offset : here.getRules().getValidOffsets(local)) {
            if (SHORT.format(ZonedDateTime.ofLocal(local, here, offset)).equals(abbreviation)) {
                return List.of(offset);
            }
        }
        List<Abbreviation> readings = known(abbreviation).toList();
        if (readings.isEmpty()) {
            throw new DateTimeException(
                    "zone '" + abbreviation + "' is not known: write its offset, as +01:00, or Region/City");
        }
        if (readings.size() > 1) {
            throw new DateTimeException(abbreviation + " means several zones, "
                    + readings.stream().map(Object::toString).collect(Collectors.joining(", "))
                    + ": write the offset instead");
        }
        ZoneOffset offset = readings.get(0).offset();
        List<ZoneOffset> used = region.getRules().getValidOffsets(local);
        if (!used.contains(offset)) {
            // many people write CET all year and mean the time that the clocks show
            Set<ZoneOffset> both = new LinkedHashSet<>(List.of(offset));
            both.addAll(used);
            throw new DateTimeException("the clocks of " + region + " do not show " + abbreviation
                    + " on that day: write the offset instead, "
                    + both.stream().map(ZoneOffset::getId).collect(Collectors.joining(" or ")));
        }
        return List.of(offset);
    }

    /** Returns the offsets before and after a change of the clocks. */
    List<ZoneOffset> around(LocalDateTime local) {
        var transition = region.getRules().getTransition(local);
        return transition == null ? List.of() : List.of(transition.getOffsetBefore(), transition.getOffsetAfter());
    }
}
