package io.tidemark.pipeline.postgres.wal.log;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * What some WAL shows about the lengths of main forks. The lists may lack relations, so they only tell a reader which WAL is worth reading.
 *
 * @param grown for each relation that got a new page, the least length that it had afterwards
 * @param truncated for each relation that was truncated, its shortest length
 * @param isShortened whether entries were left out, because there were too many
 */
public record RelationLengths(List<Length> grown, List<Length> truncated, boolean isShortened) {
    public static final RelationLengths NONE = new RelationLengths(List.of(), List.of(), /* isShortened= */ false);

    /** XLOG_SMGR_TRUNCATE and SMGR_TRUNCATE_HEAP. Source: PostgreSQL 15 to 19, catalog/storage_xlog.h. */
    static final int TRUNCATE = 0x20;

    private static final int OF_MAIN_FORK = 1;

    /** @param file the number of the relation's file */
    public record Length(long database, long file, long pages) {
        /** Returns the length to which a record truncates a main fork; empty for all other records. */
        public static Optional<Length> truncatedBy(WalRecord record) {
            ByteBuffer main = record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN);
            return record.resourceManager().equals(RmgrId.STORAGE)
                            && record.operation() == TRUNCATE
                            && main.limit() >= 20
                            && (main.getInt(16) & OF_MAIN_FORK) != 0
                    ? Optional.of(new Length(
                            Integer.toUnsignedLong(main.getInt(8)),
                            Integer.toUnsignedLong(main.getInt(12)),
                            Integer.toUnsignedLong(main.getInt(0))))
                    : Optional.empty();
        }

        /** Returns one number for the database and the file. */
        public long relation() {
            return relation(database, file);
        }

        public static long relation(long database, long file) {
            return database << Integer.SIZE | file;
        }
    }

    public RelationLengths {
        grown = List.copyOf(grown);
        truncated = List.copyOf(truncated);
    }

    /** @param most the largest length of a list. The largest relations stay */
    RelationLengths and(RelationLengths next, int most) {
        Collected both = new Collected(Integer.MAX_VALUE);
        for (RelationLengths one : List.of(this, next)) {
            one.grown.forEach(both::grown);
            one.truncated.forEach(both::truncated);
            both.isShortened |= one.isShortened;
        }
        return both.result(most);
    }

    /** Collects the lengths of one segment. For one thread. */
    static final class Collected {
        private static final Comparator<Length> BY_PAGES = Comparator.comparingLong(Length::pages);
        private static final BinaryOperator<Length> LONGER = BinaryOperator.maxBy(BY_PAGES);
        private static final BinaryOperator<Length> SHORTER = BinaryOperator.minBy(BY_PAGES);

        private final int mostRelations;
        private final Map<Long, Length> grown = new TreeMap<>();
        private final Map<Long, Length> truncated = new TreeMap<>();
        private boolean isShortened;

        Collected(int mostRelations) {
            this.mostRelations = mostRelations;
        }

        void grown(Length length) {
            add(grown, length, LONGER);
        }

        /** Notes a record that continues in the next segment. */
        void missed() {
            isShortened = true;
        }

        void truncated(Length length) {
            add(truncated, length, SHORTER);
        }

        private void add(Map<Long, Length> all, Length length, BinaryOperator<Length> both) {
            if (all.size() < mostRelations || all.containsKey(length.relation())) {
                all.merge(length.relation(), length, both);
            } else {
                isShortened = true;
            }
        }

        RelationLengths result(int most) {
            return new RelationLengths(
                    longest(grown, most),
                    longest(truncated, most),
                    isShortened || grown.size() > most || truncated.size() > most);
        }

        private static List<Length> longest(Map<Long, Length> all, int most) {
            return all.values().stream().sorted(BY_PAGES.reversed()).limit(most).toList();
        }
    }
}
