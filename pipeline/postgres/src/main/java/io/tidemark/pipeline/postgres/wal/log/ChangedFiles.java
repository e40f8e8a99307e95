package io.tidemark.pipeline.postgres.wal.log;

import io.tidemark.pipeline.postgres.wal.RowChange;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The files of tables whose rows a segment changes, so that a search for one table need not read every segment. The lists are ascending,
 * and may name too much, but never too little. Databases are not told apart.
 *
 * @param lengths what the segment shows about the lengths of relations
 */
public record ChangedFiles(List<Long> inserted, List<Long> updated, List<Long> deleted, RelationLengths lengths) {

    /** Stands in a list for all files: there were too many, or a record continues in the next segment. */
    public static final long ANY = 0;

    /** The first file of {@code pg_inherits}, which says what is a partition of what. Other system catalogs are left out. */
    public static final long INHERITS = 2611;

    /** Stands among the updated files for a commit that may drop a column, also beside {@link #ANY}. It is the first file of {@code pg_attribute}. */
    public static final long DROPPED_COLUMN = 1249;

    public static final ChangedFiles NONE = new ChangedFiles(List.of(), List.of(), List.of(), RelationLengths.NONE);

    /** For a segment that a version without these lists has archived. */
    public static final ChangedFiles UNKNOWN =
            new ChangedFiles(List.of(ANY), List.of(ANY), List.of(ANY), RelationLengths.NONE);

    private static final long FIRST_OF_USERS = 16_384;

    public ChangedFiles {
        inserted = List.copyOf(inserted);
        updated = List.copyOf(updated);
        deleted = List.copyOf(deleted);
    }

    public List<Long> of(RowChange.Kind kind) {
        return switch (kind) {
            case INSERTED -> inserted;
            case UPDATED -> updated;
            case DELETED -> deleted;
        };
    }

    /** Returns whether a record of this kind may change one of these files. */
    public boolean mayChange(RowChange.Kind kind, Set<Long> files) {
        return !files.isEmpty() && of(kind).stream().anyMatch(file -> file == ANY || files.contains(file));
    }

    /** Returns whether each list names its files. */
    public boolean isExact() {
        return !inserted.contains(ANY) && !updated.contains(ANY) && !deleted.contains(ANY);
    }

    ChangedFiles and(ChangedFiles next, int most) {
        return new ChangedFiles(
                joined(inserted, next.inserted, most),
                joined(updated, next.updated, most),
                joined(deleted, next.deleted, most),
                lengths.and(next.lengths, most));
    }

    private static List<Long> joined(List<Long> first, List<Long> next, int most) {
        Set<Long> all = new TreeSet<>(first);
        all.addAll(next);
        return listed(all, most);
    }

    private static List<Long> listed(Set<Long> files, int most) {
        if (files.size() <= most && !files.contains(ANY)) {
            return List.copyOf(files);
        }
        return files.contains(DROPPED_COLUMN) ? List.of(ANY, DROPPED_COLUMN) : List.of(ANY);
    }

    /** Collects the files of one segment. It is called for most records that are archived. For one thread. */
    static final class Collected {

        private static final int RECENT = 64;

        private final int most;
        private final List<Set<Long>> files = List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());

        /** Files that were added already, by kind and by their lowest bits. */
        private final int[] recent = new int[RECENT * files.size()];

        Collected(int most) {
            this.most = most;
        }

        void add(RowChange.Kind kind, int file) {
            int list = switch (kind) {
                case INSERTED -> 0;
                case UPDATED -> 1;
                case DELETED -> 2;
            };
            int slot = list * RECENT + (file & (RECENT - 1));
            if (file != ANY && recent[slot] == file) {
                return;
            }
            recent[slot] = file;
            long number = Integer.toUnsignedLong(file);
            if ((number == ANY || number == INHERITS || number >= FIRST_OF_USERS)
                    && files.get(list).size() <= most) {
                files.get(list).add(number);
            }
        }

        void addDroppedColumn() {
            files.get(1).add(DROPPED_COLUMN);
        }

        ChangedFiles result(RelationLengths lengths) {
            return new ChangedFiles(
                    listed(files.get(0), most), listed(files.get(1), most), listed(files.get(2), most), lengths);
        }
    }
}
