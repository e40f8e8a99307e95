package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import java.util.Optional;
import java.util.regex.Matcher;

/**
 * The names of the files that PostgreSQL archives and asks for. {@link #toString} returns the name that {@link #parse} has
 * read.
 *
 * <p>Source: PostgreSQL 17, src/include/access/xlog_internal.h, IsXLogFileName and the functions next to it.
 */
public sealed interface WalFileName {

    TimelineId timeline();

    /** Returns the segment whose WAL the file contains, whole or in part; empty for history files. */
    default Optional<WalSegmentName> segment() {
        return Optional.empty();
    }

    /** A whole segment, 24 hex digits. */
    record Segment(WalSegmentName name) implements WalFileName {
        @Override
        public Optional<WalSegmentName> segment() {
            return Optional.of(name);
        }

        @Override
        public TimelineId timeline() {
            return name.timeline();
        }

        @Override
        public String toString() {
            return name.toString();
        }
    }

    /** The last segment of a timeline that was left, written up to that point. */
    record Partial(WalSegmentName name) implements WalFileName {
        @Override
        public Optional<WalSegmentName> segment() {
            return Optional.of(name);
        }

        @Override
        public TimelineId timeline() {
            return name.timeline();
        }

        @Override
        public String toString() {
            return name + ".partial";
        }
    }

    /**
     * A backup history file.
     *
     * @param offset of the backup's start in the segment, unsigned
     */
    record BackupHistory(WalSegmentName name, int offset) implements WalFileName {
        @Override
        public TimelineId timeline() {
            return name.timeline();
        }

        @Override
        public String toString() {
            return name + "." + Grammar.hex8(offset) + ".backup";
        }
    }

    /** A timeline history file. */
    record History(TimelineId timeline) implements WalFileName {
        @Override
        public String toString() {
            return timeline + ".history";
        }
    }

    /** Returns empty for a name that PostgreSQL never uses. */
    static Optional<WalFileName> parse(String name) {
        Matcher parts = Grammar.NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            if (parts.group("history") != null) {
                return Optional.of(new History(TimelineId.parse(parts.group("timeline"))));
            }
            WalSegmentName segment = WalSegmentName.parse(parts.group("segment"));
            if (parts.group("offset") != null) {
                return Optional.of(new BackupHistory(segment, Integer.parseUnsignedInt(parts.group("offset"), 16)));
            }
            return Optional.of(parts.group("partial") != null ? new Partial(segment) : new Segment(segment));
        } catch (IllegalArgumentException timelineZero) {
            return Optional.empty();
        }
    }
}
