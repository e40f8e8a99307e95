package io.tidemark.pipeline.rescue.undo;

import java.nio.file.Path;
import java.util.PrimitiveIterator;
import java.util.function.Consumer;

/**
 * Finds all differences between the rows of one file in two states. The later state comes first, and waits in a file without values of rows. Both states
 * must list the same ranges. Blocks.
 */
final class StateComparison {
    /** For each range: the number of rows, the digest, how many rows are listed, and those. */
    private final NumberFile later;

    /** Is told the differences, in the order of their places. */
    interface Differences {
        /** Takes a row that only the earlier state has. */
        void removed(long page, int line);

        /** Takes a row that only the later state has. */
        void added(long page, int line, long xmin);

        /** Takes a range that differs, and whose rows were not listed. */
        void digestDiffers(PageRange earlier, PageRange later);
    }

    StateComparison(Path file) {
        this.later = new NumberFile(file);
    }

    /** Takes the ranges in their order, without gaps. */
    void addLater(PageRange range) {
        later.add(range.rows());
        later.add(range.digest());
        later.add(range.listed().length);
        for (long row : range.listed()) {
            later.add(row);
        }
    }

    /** Ends the later state. */
    void close() {
        later.close();
    }

    /** @param earlier passes on its ranges in their order, without gaps. The file may have another length than in the later state */
    void compare(Consumer<Consumer<PageRange>> earlier, Differences differences) {
        var unused = later.read(numbers -> {
            int[] next = {0};
            earlier.accept(range -> compare(range, read(next[0]++, numbers), differences));
            while (numbers.hasNext()) {
                compare(PageRange.empty(next[0]), read(next[0]++, numbers), differences);
            }
            return next;
        });
    }

    private static PageRange read(int number, PrimitiveIterator.OfLong numbers) {
        if (!numbers.hasNext()) {
            return PageRange.empty(number);
        }
        PageRange range =
                new PageRange(number, numbers.nextLong(), numbers.nextLong(), new long[(int) numbers.nextLong()]);
        for (int i = 0; i < range.listed().length; i++) {
            range.listed()[i] = numbers.nextLong();
        }
        return range;
    }

    private static void compare(PageRange earlier, PageRange later, Differences differences) {
        long[] old = earlier.listed();
        long[] made = later.listed();
        if (old.length != earlier.rows() || made.length != later.rows()) {
            if (earlier.rows() != later.rows() || earlier.digest() != later.digest()) {
                differences.digestDiffers(earlier, later);
            }
            return;
        }
        int o = 0;
        int m = 0;
        while (o < old.length || m < made.length) {
            if (m == made.length || (o < old.length && old[o] < made[m])) {
                differences.removed(earlier.pageOf(old[o]), PageRange.lineOf(old[o++]));
            } else if (o == old.length || made[m] < old[o]) {
                differences.added(later.pageOf(made[m]), PageRange.lineOf(made[m]), PageRange.xminOf(made[m++]));
            } else {
                o++;
                m++;
            }
        }
    }
}
