package io.tidemark.pipeline.search.page;

/**
 * Estimates the width of text of 12 pixels. Browsers use different fonts, so these are the widths of a wide one, DejaVu Sans.
 */
final class TextWidth {
    private static final double WIDEST = 13;

    /** Widths of the ASCII characters, beginning with the space. */
    private static final double[] ASCII = {
        3.8, 4.8, 5.5, 10, 7.6, 11.4, 9.4, 3.3, 4.7, 4.7, 6, 10, 3.8, 4.3, 3.8, 4, 7.6, 7.6, 7.6, 7.6, 7.6, 7.6, 7.6,
        7.6, 7.6, 7.6, 4, 4, 10, 10, 10, 6.4, 12, 8.2, 8.2, 8.4, 9.2, 7.6, 6.9, 9.3, 9, 3.5, 3.5, 7.9, 6.7, 10.4, 9,
        9.4, 7.2, 9.4, 8.3, 7.6, 7.3, 8.8, 8.2, 11.9, 8.2, 7.3, 8.2, 4.7, 4, 4.7, 10, 6, 6, 7.4, 7.6, 6.6, 7.6, 7.4,
        4.2, 7.6, 7.6, 3.3, 3.3, 6.9, 3.3, 11.7, 7.6, 7.3, 7.6, 7.6, 4.9, 6.3, 4.7, 7.6, 7.1, 9.8, 7.1, 7.1, 6.3, 7.6,
        4, 7.6, 10
    };

    private TextWidth() {}

    static double of(String text) {
        return text.codePoints().mapToDouble(TextWidth::of).sum();
    }

    private static double of(int c) {
        int index = c - ' ';
        if (index >= 0 && index < ASCII.length) {
            return ASCII[index];
        }
        return c < 0x1100 ? 8 : WIDEST;
    }

    /** Returns as much of the text as fits; empty if there is less room than {@code least}. */
    static String cut(String text, double room, double least) {
        if (of(text) <= room) {
            return text;
        }
        if (room < least) {
            return "";
        }
        StringBuilder part = new StringBuilder();
        double width = of("…");
        for (int c : text.codePoints().toArray()) {
            width += of(c);
            if (width > room) {
                break;
            }
            part.appendCodePoint(c);
        }
        return part.toString().strip() + "…";
    }
}
