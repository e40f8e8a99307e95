package io.tidemark.pipeline.base.event;

/** Puts a number before a noun in the right form, for text that people read. */
public final class Plural {
    private Plural() {}

    /** Returns {@code 1 file} or {@code 2 files}. */
    public static String of(long number, String noun) {
        return of(number, noun, noun + "s");
    }

    /** For irregular nouns, and for words whose verb changes too: {@code 1 file is}, {@code 2 files are}. */
    public static String of(long number, String one, String many) {
        return number + " " + (number == 1 ? one : many);
    }
}
