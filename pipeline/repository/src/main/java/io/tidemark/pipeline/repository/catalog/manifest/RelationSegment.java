package io.tidemark.pipeline.repository.catalog.manifest;

import static io.tidemark.crypto.postgres.RelFileLocator.DEFAULT_TABLESPACE;
import static io.tidemark.crypto.postgres.RelFileLocator.GLOBAL_TABLESPACE;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import java.util.Optional;

/**
 * A file that belongs to a relation. Each fork of a relation is split into files of limited size, which are numbered from 0.
 */
public record RelationSegment(RelFileLocator locator, ForkNumber fork, int segment) {
    private static final int OID_DIGITS = 10;
    private static final int SEGMENT_DIGITS = 9;

    public RelationSegment {
        if (segment < 0) {
            throw new IllegalArgumentException("segment " + segment + " of relation " + locator);
        }
    }

    /**
     * Returns the relation segment at a path such as {@code base/5/16432_fsm.1}. Returns empty for all other paths, and for
     * files that other programs have put into the data directory.
     *
     * <p>Source: PostgreSQL 17, src/common/relpath.c and {@code parse_filename_for_nontemp_relation}
     * (src/backend/storage/file/reinit.c).
     */
    public static Optional<RelationSegment> at(FilePath path) {
        String[] parts = path.toString().split("/", -1);
        return switch (parts[0]) {
            case "global" -> parts.length == 2 ? segment(GLOBAL_TABLESPACE, 0, parts[1]) : Optional.empty();
            case "base" ->
                parts.length == 3 && isOid(parts[1])
                        ? segment(DEFAULT_TABLESPACE, Long.parseLong(parts[1]), parts[2])
                        : Optional.empty();
            case "pg_tblspc" ->
                parts.length == 5 && isOid(parts[1]) && isOid(parts[3])
                        ? segment(Long.parseLong(parts[1]), Long.parseLong(parts[3]), parts[4])
                        : Optional.empty();
            default -> Optional.empty();
        };
    }

    private static Optional<RelationSegment> segment(long tablespace, long database, String name) {
        int dot = name.indexOf('.');
        String fork = dot < 0 ? name : name.substring(0, dot);
        int line = fork.indexOf('_');
        String number = line < 0 ? fork : fork.substring(0, line);
        String suffix = fork.substring(number.length());
        boolean isFork = suffix.isEmpty() || suffix.equals("_fsm") || suffix.equals("_vm") || suffix.equals("_init");
        String segment = dot < 0 ? "0" : name.substring(dot + 1);
        if (!isOid(number) || !isFork || dot >= 0 && !isNumber(segment, SEGMENT_DIGITS)) {
            return Optional.empty();
        }
        return Optional.of(new RelationSegment(
                new RelFileLocator(tablespace, database, Long.parseLong(number)),
                ForkNumber.ofSuffix(suffix),
                Integer.parseInt(segment)));
    }

    private static boolean isOid(String text) {
        return isNumber(text, OID_DIGITS) && Long.parseLong(text) <= 0xFFFFFFFFL;
    }

    /** Whether the text is a number above 0 without leading zeros. */
    private static boolean isNumber(String text, int mostDigits) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < (i == 0 ? '1' : '0') || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= mostDigits;
    }
}
