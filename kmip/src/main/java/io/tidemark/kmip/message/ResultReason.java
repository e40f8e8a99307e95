package io.tidemark.kmip.message;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.ttlv.EnumerationNames;
import io.tidemark.kmip.ttlv.Tag;
import java.util.OptionalInt;

/**
 * The number that says why a server refused. Servers use different numbers for the same reason, and also send numbers of later
 * KMIP versions. So decide by {@link #meaning()} and never by a single number.
 *
 * <p>Source: KMIP 2.1, Result Reason Enumeration; {@code docs/internals/kmip-servers.md} has the numbers that servers send.
 */
public record ResultReason(int code) {
    /** Used if a result is neither a success nor has a reason. */
    public static final ResultReason GENERAL_FAILURE = new ResultReason(0x100);

    /** What a reason means for the caller who wants a key. */
    public enum Meaning {
        /** There is no such key, or it belongs to another owner. Servers use the same numbers for both. */
        KEY_NOT_FOUND,
        /** The key was destroyed. */
        KEY_DESTROYED,
        /**
         * The client may not do this, or the key may not leave the server. Cosmian and PyKMIP also say this about inactive
         * keys.
         */
        NOT_PERMITTED,
        /** The key's state does not allow the operation. */
        WRONG_LIFECYCLE_STATE,
        /** The server does not have this operation, or not in this version. */
        NOT_SUPPORTED,
        /** The server did not understand the message. */
        NOT_UNDERSTOOD,
        /** Any other reason. */
        OTHER
    }

    public Meaning meaning() {
        return switch (code) {
            case 0x01, 0x37 -> Meaning.KEY_NOT_FOUND;
            case 0x36 -> Meaning.KEY_DESTROYED;
            case 0x03, 0x0C, 0x16, 0x17, 0x39 -> Meaning.NOT_PERMITTED;
            case 0x0B, 0x0D, 0x43 -> Meaning.WRONG_LIFECYCLE_STATE;
            case 0x05, 0x08, 0x3F -> Meaning.NOT_SUPPORTED;
            case 0x04, 0x26, 0x3B, 0x3C, 0x3D -> Meaning.NOT_UNDERSTOOD;
            default -> Meaning.OTHER;
        };
    }

    /** Returns whether the server refused, and for a reason with this meaning. */
    public static boolean hasMeaning(KmipException failure, Meaning meaning) {
        OptionalInt reason = failure.resultReason();
        return reason.isPresent() && new ResultReason(reason.getAsInt()).meaning() == meaning;
    }

    /** Returns the name in the specification, or the number: {@code ObjectNotFound}, {@code 0x8000000A}. */
    @Override
    public String toString() {
        return EnumerationNames.printed(Tag.RESULT_REASON, code);
    }
}
