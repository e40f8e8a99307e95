package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.kmip.message.attribute.Attributes;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TextString;
import io.tidemark.kmip.ttlv.TtlvItem;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A reason why pg_tde cannot use a key, or may not be able to use it later. pg_tde searches the key by name at every start and
 * needs its bytes. Many servers tell only some of these reasons, or none.
 */
public enum KeyRisk {
    /** The server has a rule to replace the key regularly. */
    ROTATES("its server replaces it regularly: then another key gets its name, and pg_tde no longer starts"),
    /** The key has a link to its successor. */
    REPLACED("it was re-keyed: another key may have its name now, but its data still needs this key"),
    /** The key has a link to its predecessor. */
    REPLACES("it replaced another key: older data under its name needs that other key"),
    SENSITIVE("it is marked as sensitive: its server returns it only wrapped or not at all, and pg_tde cannot "
            + "use it"),
    NOT_EXTRACTABLE("it is marked as not extractable: its server does not return it, and pg_tde cannot use it"),
    /** Also true for a revoked key, whose date is that of the revocation. */
    DEACTIVATES("its server deactivates it at a date that is near or past, and may not return it after that: "
            + "pg_tde does not start without it, and all older backups need it"),
    /** Found by a search for the key's name, because no attribute says it. */
    NAMESAKES("another key has its name too, and pg_tde does not start with two: rename the other one"),
    COMPROMISED("its server has marked it as compromised: somebody else may know it");

    /** Enough time to introduce a new principal key and to take backups with it. */
    private static final Duration SOON = Duration.ofDays(90);

    private static final int REPLACEMENT_OBJECT = 0x106;
    private static final int REPLACED_OBJECT = 0x107;
    private static final Pattern ROTATION = Pattern.compile("(x|y)-rotate-(interval|automatic)");
    /**
     * Cosmian sends {@code {"RotateInterval":86400}} in the attribute {@code y-unsupported-2_1-attribute} to clients of KMIP
     * 1.x.
     */
    private static final Pattern WRAPPED_ROTATION = Pattern.compile("\"Rotate(Interval|Automatic)\":(true|[1-9])");

    private static final List<String> NOTHING = List.of("", "0", "false");

    private final String words;

    KeyRisk(String words) {
        this.words = words;
    }

    /** Returns an explanation for people. */
    public String words() {
        return words;
    }

    public boolean keepsTheKeyInside() {
        return this == SENSITIVE || this == NOT_EXTRACTABLE;
    }

    public static Set<KeyRisk> among(Attributes attributes, Instant now) {
        Set<KeyRisk> found = EnumSet.noneOf(KeyRisk.class);
        for (Attribute one : attributes.list()) {
            TtlvItem value = one.value();
            Tag tag = value.tag();
            if (tag.equals(Tag.SENSITIVE) && isSet(value)) {
                found.add(SENSITIVE);
            } else if (tag.equals(Tag.EXTRACTABLE) && !isSet(value)) {
                found.add(NOT_EXTRACTABLE);
            } else if (tag.equals(Tag.LINK) && value instanceof Structure link) {
                ofLink(link.enumerationOr(Tag.LINK_TYPE, 0), found);
            } else if (tag.equals(Tag.DEACTIVATION_DATE) && isNearOrPast(value, now)) {
                found.add(DEACTIVATES);
            } else if (isRotation(one)) {
                found.add(ROTATES);
            }
        }
        attributes.state().filter(State.COMPROMISED::equals).ifPresent(state -> found.add(COMPROMISED));
        return found;
    }

    /** A date of 1970 can mean that there is none. */
    private static boolean isNearOrPast(TtlvItem value, Instant now) {
        return value instanceof TtlvItem.DateTime date
                && date.epochSeconds() > 0
                && date.instant().isBefore(now.plus(SOON));
    }

    private static void ofLink(int type, Set<KeyRisk> found) {
        if (type == REPLACEMENT_OBJECT) {
            found.add(REPLACED);
        } else if (type == REPLACED_OBJECT) {
            found.add(REPLACES);
        }
    }

    private static boolean isRotation(Attribute attribute) {
        Tag tag = attribute.value().tag();
        boolean named = tag.equals(Tag.ROTATE_INTERVAL)
                || tag.equals(Tag.ROTATE_AUTOMATIC)
                || ROTATION.matcher(attribute.name().toString().toLowerCase(Locale.ROOT))
                        .matches();
        return named && isSet(attribute.value())
                || attribute.value() instanceof TextString text
                        && WRAPPED_ROTATION.matcher(text.value()).find();
    }

    private static boolean isSet(TtlvItem value) {
        return switch (value.type()) {
            case BOOLEAN -> ((TtlvItem.BooleanItem) value).value();
            case INTEGER -> ((TtlvItem.IntegerItem) value).value() != 0;
            case LONG_INTEGER -> ((TtlvItem.LongIntegerItem) value).value() != 0;
            case INTERVAL -> ((TtlvItem.Interval) value).seconds() != 0;
            case TEXT_STRING -> !NOTHING.contains(((TextString) value).value());
            default -> true;
        };
    }
}
