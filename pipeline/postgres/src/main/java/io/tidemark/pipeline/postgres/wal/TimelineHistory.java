package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The ancestors of a timeline, and where each was left, as its {@code .history} file says. Timeline 1 has no file and no
 * ancestors.
 *
 * <p>Source: PostgreSQL 17, src/backend/access/transam/timeline.c, readTimeLineHistory.
 *
 * @param ancestors oldest first; their ends do not descend
 */
public record TimelineHistory(TimelineId timeline, List<Ancestor> ancestors) {
    /** An entry has a few hundred bytes, and there are a few thousand at most. A larger file is no history file. */
    public static final int MAX_BYTES = 1 << 20;

    private static final int MOST_ASSUMED = 1000;

    // This is PostgreSQL's own format: "%u\t%X/%X", then a reason that PostgreSQL ignores. The reason can contain the
    // name of a restore point, with any bytes. Java takes some of them for line ends (0x85 in Latin-1), so "." must
    // match these too.
    private static final Pattern ENTRY =
            Pattern.compile("\\s*([0-9]{1,10})\\s+([0-9A-Fa-f]{1,8}/[0-9A-Fa-f]{1,8})(\\s.*)?", Pattern.DOTALL);

    /** The reason of a recovery that ended at a restore point, cut off because the point's name contains a line feed. */
    private static final Pattern CUT_IN_NAME = Pattern.compile("[^\"]*\\sat restore point \"[^\"]*", Pattern.DOTALL);

    /**
     * @param timeline that was left
     * @param end the first position that belongs to the next timeline
     */
    public record Ancestor(TimelineId timeline, Lsn end) {}

    public TimelineHistory {
        ancestors = List.copyOf(ancestors);
    }

    /** Returns the history of a timeline without a file. */
    public static TimelineHistory none(TimelineId timeline) {
        return new TimelineHistory(timeline, List.of());
    }

    /**
     * Returns a history for a timeline whose file is not available. Any lower timeline may be an ancestor, left at any
     * position.
     *
     * @param timeline of a segment; at most the {@value #MOST_ASSUMED} timelines before it are accepted as ancestors
     */
    public static TimelineHistory assumed(TimelineId timeline) {
        List<Ancestor> ancestors = new ArrayList<>();
        for (long id = Math.max(1, timeline.number() - MOST_ASSUMED); id < timeline.number(); id++) {
            ancestors.add(new Ancestor(TimelineId.of(id), new Lsn(-1)));
        }
        return new TimelineHistory(timeline, ancestors);
    }

    /**
     * @param timeline from the file's name
     * @param text the file decoded as Latin-1, so that each character is one byte: reasons may be in any encoding
     * @throws IllegalArgumentException for text that PostgreSQL would refuse, or if the ancestors do not ascend
     */
    public static TimelineHistory parse(TimelineId timeline, String text) {
        List<Ancestor> ancestors = new ArrayList<>();
        TimelineId last = null;
        boolean insideName = false;
        for (String line : text.split("\n", -1)) {
            String entry = line.strip();
            if (insideName || entry.isEmpty() || entry.startsWith("#")) {
                insideName &= !line.endsWith("\"");
                continue;
            }
            Matcher parts = ENTRY.matcher(line);
            if (!parts.matches()) {
                throw new IllegalArgumentException("not a line of a timeline history: '" + printable(entry) + "'");
            }
            TimelineId parent = TimelineId.of(Long.parseLong(parts.group(1)));
            if (last != null && parent.compareTo(last) <= 0) {
                throw new IllegalArgumentException("timelines do not ascend: " + parent + " after " + last);
            }
            last = parent;
            insideName = CUT_IN_NAME.matcher(line).matches();
            add(ancestors, parent, lsn(parts.group(2)));
        }
        if (last != null && last.compareTo(timeline) >= 0) {
            throw new IllegalArgumentException("the history of timeline " + timeline + " names timeline " + last);
        }
        return new TimelineHistory(timeline, ancestors);
    }

    /**
     * Adds an ancestor. A recovery towards {@code parent} may have ended before the beginning of that timeline. PostgreSQL
     * still writes its number, with the earlier position. The timeline that was left is then the one that contains this
     * position.
     *
     * <p>Source: PostgreSQL 17, {@code StartupXLOG} (xlog.c), {@code tliOfPointInHistory} (timeline.c).
     */
    private static void add(List<Ancestor> ancestors, TimelineId parent, Lsn end) {
        TimelineId left = parent;
        while (!ancestors.isEmpty()
                && end.isBefore(ancestors.get(ancestors.size() - 1).end())) {
            left = ancestors.remove(ancestors.size() - 1).timeline();
        }
        ancestors.add(new Ancestor(left, end));
    }

    /**
     * Returns the history file of an ancestor, cut out of this timeline's file. PostgreSQL makes each file by adding an empty line and
     * one entry to the file of the parent. Source: PostgreSQL 17, {@code writeTimeLineHistory} (timeline.c).
     *
     * @param text from which this history was parsed
     * @return empty for the first timeline, and for one that is not an ancestor
     */
    public Optional<String> textOf(TimelineId ancestor, String text) {
        Matcher entry =
                Pattern.compile("(?<=\n)\n?" + ancestor.number() + "\\s").matcher(text);
        while (entry.find()) {
            String before = text.substring(0, entry.start());
            // The name of a restore point may contain text that looks like an entry.
            try {
                TimelineHistory earlier = parse(ancestor, before);
                if (!earlier.ancestors.isEmpty() && descendsFrom(earlier)) {
                    return Optional.of(before);
                }
            } catch (IllegalArgumentException noEntry) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Returns the segment in which the timeline begins; empty for one without ancestors. */
    public Optional<WalSegmentName> firstSegment(WalSegmentSize size) {
        return ancestors.stream()
                .reduce((older, newer) -> newer)
                .map(parent -> WalSegmentName.of(timeline, parent.end(), size));
    }

    /** Returns where an ancestor was left; empty if the timeline is not an ancestor. */
    public Optional<Lsn> endOf(TimelineId ancestor) {
        return ancestors.stream()
                .filter(entry -> entry.timeline().equals(ancestor))
                .map(Ancestor::end)
                .findFirst();
    }

    /** Whether {@code earlier} is an ancestor of this timeline, with the same ancestors before it. */
    public boolean descendsFrom(TimelineHistory earlier) {
        List<Ancestor> before = ancestors.stream()
                .takeWhile(entry -> !entry.timeline().equals(earlier.timeline()))
                .toList();
        return before.size() < ancestors.size() && before.equals(earlier.ancestors());
    }

    /** Returns the timeline that wrote the byte at this position, on the path to this history's own timeline. */
    public TimelineId ownerOf(Lsn position) {
        // A loop, because this is called for every record.
        for (Ancestor ancestor : ancestors) {
            if (position.isBefore(ancestor.end())) {
                return ancestor.timeline();
            }
        }
        return timeline;
    }

    private static Lsn lsn(String text) {
        int slash = text.indexOf('/');
        long high = Long.parseLong(text.substring(0, slash), 16);
        return new Lsn(high << 32 | Long.parseLong(text.substring(slash + 1), 16));
    }

    private static String printable(String text) {
        String plain = text.replaceAll("[^\\x20-\\x7e]", "?");
        return plain.length() <= 60 ? plain : plain.substring(0, 60) + "...";
    }
}
