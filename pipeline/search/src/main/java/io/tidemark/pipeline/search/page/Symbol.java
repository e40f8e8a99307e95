package io.tidemark.pipeline.search.page;

import io.tidemark.pipeline.search.timeline.LaneRow.Kind;

/**
 * The symbol for one kind of mark, 12 pixels wide. Symbols differ in shape, so that readers need not tell colours apart.
 *
 * @param name CSS class
 * @param path SVG path, relative to the symbol's centre
 */
record Symbol(String name, String path) {
    /** A cylinder, the usual symbol for a disk. */
    private static final Symbol BACKUP =
            new Symbol("backup", "m-5 -3.5c0 -3 10 -3 10 0v7c0 3 -10 3 -10 0zm0 0c0 3 10 3 10 0");

    private static final Symbol FLAG = new Symbol("point", "m-4 6v-12h8.500l-2.500 3.500l2.500 3.500h-8.500");
    private static final Symbol KEY =
            new Symbol("key", "m-6 0a3 3 0 1 0 6 0a3 3 0 1 0 -6 0m6 0h6v3.500m-2.500 -3.500v2.500");
    private static final Symbol WARNING = new Symbol("missing", "m0 -6l6.500 11.500h-13zm0 4v3.500m0 1.500v0.500");
    private static final Symbol COMMIT = new Symbol("commit", "m-4 0a4 4 0 1 0 8 0a4 4 0 1 0 -8 0");

    private static final Symbol CROSS = new Symbol("drop", "m-4.500 -4.500l9 9m0 -9l-9 9");

    static Symbol of(Kind kind) {
        return switch (kind) {
            case GAP -> WARNING;
            case BACKUP -> BACKUP;
            case RESTORE_POINT -> FLAG;
            case DROP -> CROSS;
            case KEY_ROTATION -> KEY;
            case LAST_COMMIT, RESTORABLE -> COMMIT;
        };
    }

    String at(double x, double y) {
        return "M" + Markup.number(x) + " " + Markup.number(y) + path;
    }
}
