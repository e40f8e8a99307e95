package io.tidemark.pipeline.catalog.manifest;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that belongs to a relation. Each fork of a relation is split into files of limited size, which are numbered from 0.
 */
public record RelationSegment(RelFileLocator locator, ForkNumber fork, int segment) {
    private static final long DEFAULT_TABLESPACE = 1663;
    private static final long GLOBAL_TABLESPACE = 1664;

    private static final Pattern FILE =
            Pattern.compile("([1-9][0-9]{0,9})(_(?:fsm|vm|init))?(?:\\.([1-9][0-9]{0,8}))?");
    private static final Pattern OID = Pattern.compile("[1-9][0-9]{0,9}");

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
        Matcher matcher = FILE.matcher(name);
        if (!matcher.matches() || !isOid(matcher.group(1))) {
            return Optional.empty();
        }
        String suffix = matcher.group(2) == null ? "" : matcher.group(2);
        String segment = matcher.group(3) == null ? "0" : matcher.group(3);
        return Optional.of(new RelationSegment(
                new RelFileLocator(tablespace, database, Long.parseLong(matcher.group(1))),
                ForkNumber.ofSuffix(suffix),
                Integer.parseInt(segment)));
    }

    private static boolean isOid(String text) {
        return OID.matcher(text).matches() && Long.parseLong(text) <= 0xFFFFFFFFL;
    }
}
