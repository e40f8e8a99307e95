package io.tidemark.pipeline.search.page;

import io.tidemark.pipeline.search.timeline.LaneRow.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * Places the marks of one kind side by side. Marks that are too close become one mark that shows their number. A mark gets text
 * beside it if there is room. For one use.
 */
final class MarkRow {
    /** Distance in pixels below which two symbols cannot be told apart or tapped. */
    private static final double NEAREST = 18;

    private static final double SYMBOL = 7;
    private static final double PADDING = 5;
    private static final double LEAST_WORDS = 48;
    private static final double MOST_WORDS = 190;

    private final Kind kind;
    private final double left;
    private final double right;
    private final List<Double> lines;
    private double free;

    /**
     * Something that happened at one moment.
     *
     * @param words short text beside the symbol
     * @param detail full text
     * @param command restores this moment; empty if that is not possible
     */
    record Mark(double x, String words, String detail, String command) {}

    /** Where the text stands, relative to the symbol. */
    enum Side {
        BEFORE,
        INSIDE,
        BEHIND
    }

    /**
     * One mark, or a group of marks, with its place.
     *
     * @param from left edge of the symbol
     * @param to right edge of the symbol
     * @param words empty if there is no room for text
     */
    record Placed(Kind kind, List<Mark> marks, double from, double to, String words, Side side) {
        boolean isGroup() {
            return marks.size() > 1;
        }

        /** Returns the left edge of symbol and text together. */
        double begin() {
            return side == Side.BEFORE && !words.isEmpty() ? from - PADDING - TextWidth.of(words) : from;
        }

        double end() {
            return side == Side.BEHIND && !words.isEmpty() ? to + PADDING + TextWidth.of(words) : to;
        }

        boolean touches(Placed other) {
            return begin() < other.end() + 2 * PADDING && other.begin() < end() + 2 * PADDING;
        }
    }

    /**
     * @param left left edge of the picture
     * @param right right edge of the picture
     * @param lines positions of vertical lines, which the text should not cross
     */
    MarkRow(Kind kind, double left, double right, List<Double> lines) {
        this.kind = kind;
        this.left = left;
        this.right = right;
        this.lines = List.copyOf(lines);
        this.free = left;
    }

    /** @param marks ascending */
    List<Placed> place(List<Mark> marks) {
        List<List<Mark>> groups = new ArrayList<>();
        double last = Double.NEGATIVE_INFINITY;
        for (Mark mark : marks) {
            if (mark.x() - last >= NEAREST) {
                groups.add(new ArrayList<>());
            }
            groups.get(groups.size() - 1).add(mark);
            last = mark.x();
        }
        List<Placed> placed = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            double next = i + 1 < groups.size() ? groups.get(i + 1).get(0).x() - SYMBOL - PADDING : right;
            Placed one = placed(groups.get(i), next);
            placed.add(one);
            free = one.end();
        }
        return placed;
    }

    private Placed placed(List<Mark> group, double next) {
        double first = group.get(0).x();
        double last = group.get(group.size() - 1).x();
        if (group.size() == 1) {
            return beside(group, first - SYMBOL, first + SYMBOL, group.get(0).words(), next);
        }
        String all = group.size() + " " + kind + "s";
        if (last - first + 2 * SYMBOL >= TextWidth.of(all) + 2 * PADDING) {
            return new Placed(kind, group, first - SYMBOL, last + SYMBOL, all, Side.INSIDE);
        }
        double half = TextWidth.of("" + group.size()) / 2 + PADDING;
        double middle = Math.max(left + half, Math.min(right - half, (first + last) / 2));
        return beside(
                group,
                Math.min(first - SYMBOL, middle - half),
                Math.max(last + SYMBOL, middle + half),
                kind + "s",
                next);
    }

    private Placed beside(List<Mark> group, double from, double to, String all, double next) {
        String words = TextWidth.cut(all, MOST_WORDS, 0);
        double width = TextWidth.of(words);
        double behind = next - to - PADDING;
        double before = from - free - 3 * PADDING;
        double behindLine = lines.stream()
                .filter(line -> line > to)
                .mapToDouble(line -> line - to - 2 * PADDING)
                .reduce(behind, Math::min);
        double beforeLine = lines.stream()
                .filter(line -> line < from)
                .mapToDouble(line -> from - line - 2 * PADDING)
                .reduce(before, Math::min);
        Side side = width <= behindLine
                ? Side.BEHIND
                : width <= beforeLine ? Side.BEFORE : width <= behind || behind >= before ? Side.BEHIND : Side.BEFORE;
        return new Placed(
                kind, group, from, to, TextWidth.cut(words, side == Side.BEHIND ? behind : before, LEAST_WORDS), side);
    }
}
