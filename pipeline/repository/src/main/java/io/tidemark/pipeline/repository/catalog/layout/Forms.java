package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName.Kind;
import java.util.Set;
import java.util.regex.Pattern;

/** Parts that several object names share. */
public final class Forms {
    static final Pattern DIGEST = Pattern.compile("[0-9a-f]{16}");
    static final Pattern EIGHT_DIGITS = Pattern.compile("[0-9]{8}");
    /**
     * Matches the names that PostgreSQL gives to archive_command: segments, partial segments, backup history files and timeline
     * history files.
     */
    private static final Pattern OFFERED =
            Pattern.compile("[0-9A-F]{24}(\\.partial|\\.[0-9A-F]{8}\\.backup)?|[0-9A-F]{8}\\.history");

    private static final Set<Kind> ARCHIVED = Set.of(
            Kind.SEGMENT,
            Kind.PARTIAL,
            Kind.AS_FOUND,
            Kind.BACKUP_HISTORY,
            Kind.HISTORY,
            Kind.RIVAL,
            Kind.STREAM_PIECE);
    private static final Set<Kind> OF_BACKUPS = Set.of(Kind.PACK, Kind.MANIFEST, Kind.CAPTURE, Kind.CAPTURE_KEYS);

    private Forms() {}

    static String segment(SystemIdentifier system, WalSegmentName segment) {
        return run(system, segment) + segment;
    }

    static String run(SystemIdentifier system, WalSegmentName segment) {
        return system + "/wal/" + segment.timeline() + "/" + segment.run() + "/";
    }

    static String backup(SystemIdentifier system, BackupLabel label) {
        return system + "/backup/" + label + "/";
    }

    /** The first tombstone of a backup has only the label as its name. */
    static String round(BackupLabel label, int round) {
        return round == 1 ? label.value() : label + "." + round;
    }

    static String eightDigits(int number) {
        String digits = Integer.toString(number);
        return "0".repeat(Math.max(0, 8 - digits.length())) + digits;
    }

    static boolean isOffered(String file) {
        return OFFERED.matcher(file).matches();
    }

    /** Whether a corrupt object of this kind can have a second object under another name. That is so for all that a restore reads. */
    public static boolean mayComeAgain(CatalogName.Kind kind) {
        return isPartOfBackup(kind) || ARCHIVED.contains(kind);
    }

    public static boolean isPartOfBackup(CatalogName.Kind kind) {
        return OF_BACKUPS.contains(kind);
    }

    static void requireDigest(String digest) {
        if (!DIGEST.matcher(digest).matches()) {
            throw new IllegalArgumentException("not a digest of sixteen lower-case hex digits: '" + digest + "'");
        }
    }

    static void requireNumber(String what, int number, int least) {
        if (number < least || number > 99_999_999) {
            throw new IllegalArgumentException("not a " + what + " number of eight digits: " + number);
        }
    }
}
