package io.tidemark.pipeline.keys;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.OptionalInt;

/**
 * Decides in which order the generations of a repository are tried. Usually one read finds the highest valid generation, and
 * the number of reads is limited even if somebody has added many false ones. Does no input or output. For one search, by one
 * thread.
 *
 * <p>The search tries windows of 1000 numbers, each from its highest number down. The first window begins at the generation
 * that this host remembers, or at the lowest one that exists. Each valid generation opens a new window above it, because a
 * higher one is accepted up to this distance ({@code docs/FORMAT.md}). If nothing from the remembered generation upwards opens,
 * the lower ones are tried, which is enough for reading.
 */
final class GenerationSearch {
    /** How far above a valid generation the next one may be. */
    static final int REACH = 1000;

    private static final int MOST_ATTEMPTS = 5 * REACH;

    private final int[] numbers;
    private final int remembered;
    private final Deque<Integer> window = new ArrayDeque<>();
    private int top;
    private int valid;
    private int attempts;
    private Phase phase;

    /** The part of the search that is under way. */
    private enum Phase {
        UPWARDS,
        BELOW_REMEMBERED
    }

    /**
     * @param numbers those of a listing, in ascending order
     * @param remembered the highest generation that this host has used; 0 for none
     */
    GenerationSearch(int[] numbers, int remembered) {
        this.numbers = numbers.clone();
        this.remembered = remembered;
        this.phase = Phase.UPWARDS;
        int base = remembered > 0 || numbers.length == 0 ? remembered : numbers[0];
        open(base, base + REACH);
    }

    /** Returns whether there is another number to try. */
    boolean hasNext() {
        while (window.isEmpty()) {
            if (valid > 0 || !nextWindow()) {
                return false;
            }
        }
        return attempts < MOST_ATTEMPTS;
    }

    /** Returns the next number to try; empty if the search is over. */
    OptionalInt next() {
        if (!hasNext()) {
            return OptionalInt.empty();
        }
        attempts++;
        return OptionalInt.of(window.removeFirst());
    }

    /** Reports that the last number is valid. Lower numbers are not tried any more, and higher ones within reach are. */
    void found(int number) {
        valid = number;
        window.clear();
        if (phase == Phase.UPWARDS && number + REACH > top) {
            open(top + 1, number + REACH);
        }
    }

    /** Returns how many numbers are too far above the valid one. */
    int outOfReach() {
        return (int) Arrays.stream(numbers).filter(number -> number > top).count();
    }

    private boolean nextWindow() {
        if (phase == Phase.BELOW_REMEMBERED) {
            return false;
        }
        if (remembered > 0) {
            phase = Phase.BELOW_REMEMBERED;
            open(Math.max(1, remembered - REACH), remembered - 1);
            return true;
        }
        OptionalInt base = Arrays.stream(numbers).filter(number -> number > top).findFirst();
        base.ifPresent(from -> open(from, from + REACH));
        return base.isPresent();
    }

    private void open(int from, int to) {
        top = Math.max(top, to);
        window.clear();
        Arrays.stream(numbers).filter(number -> number >= from && number <= to).forEach(window::addFirst);
    }
}
