package io.tidemark.pipeline.search.page;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.search.page.MarkRow.Mark;
import io.tidemark.pipeline.search.page.MarkRow.Placed;
import io.tidemark.pipeline.search.page.MarkRow.Side;
import io.tidemark.pipeline.search.timeline.LaneRow;
import io.tidemark.pipeline.search.timeline.LaneRow.Kind;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Gap;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Span;
import io.tidemark.pipeline.search.timeline.RestoreLines;
import io.tidemark.pipeline.search.timeline.RestoreLines.Stretch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Draws a recovery map as SVG. Time goes from left to right, and each timeline has a lane, which branches off its parent's lane
 * where a server was promoted. All lengths are pixels. For one use.
 */
final class TimelinePicture {
    /** How many timelines are drawn, the newest ones. The tables show all. */
    static final int MOST_LANES = 8;

    private static final double MARGIN = 14;
    private static final double TOP = 46;
    private static final double TITLE = 22;
    private static final double BAR = 16;
    private static final double ROW = 22;
    private static final double BETWEEN = 20;
    private static final double ARC = 10;
    private static final double LINE = 3;

    private final RecoveryMap map;
    private final RestoreLines commands;
    private final int width;
    private final TimeScale scale;
    private final Markup out;
    private final List<Drawn> lanes = new ArrayList<>();

    /**
     * A lane with its position.
     *
     * @param y upper edge of the lane's bar
     * @param rows the rows of marks below the bar
     */
    private record Drawn(Lane lane, double y, List<List<Placed>> rows) {
        double middle() {
            return y + BAR / 2;
        }

        double bottom() {
            return y + BAR + 6 + rows.size() * ROW;
        }
    }

    TimelinePicture(RecoveryMap map, RestoreLines commands, int width, Markup out) {
        this.map = map;
        this.commands = commands;
        this.width = width;
        this.out = out;
        List<Lane> shown = map.lanes()
                .subList(
                        Math.max(0, map.lanes().size() - MOST_LANES),
                        map.lanes().size());
        this.scale = new TimeScale(
                shown.stream()
                        .flatMap(Lane::moments)
                        .min(Comparator.naturalOrder())
                        .orElse(map.at()),
                map.at(),
                MARGIN,
                width - MARGIN);
        double y = TOP + TITLE;
        for (int i = 0; i < shown.size(); i++) {
            Drawn drawn = new Drawn(shown.get(i), y, rows(shown.get(i), crossing(shown, i)));
            lanes.add(drawn);
            y = drawn.bottom() + BETWEEN + TITLE;
        }
    }

    /** Returns where lines to later lanes cross the marks of this lane. */
    private List<Double> crossing(List<Lane> shown, int lane) {
        List<Double> lines = new ArrayList<>();
        for (Lane later : shown.subList(lane + 1, shown.size())) {
            Fork fork = later.fork();
            if (fork != null
                    && shown.subList(0, lane + 1).stream()
                            .anyMatch(map.parent(later).stream().toList()::contains)) {
                lines.add(scale.x(fork.left()));
            }
        }
        return lines;
    }

    /** @param size CSS class that says on which screens the picture is shown */
    void draw(String size) {
        double height = lanes.get(lanes.size() - 1).bottom() + 8;
        out.open(
                "svg",
                "xmlns",
                "http://www.w3.org/2000/svg",
                "class",
                "map " + size,
                "viewBox",
                "0 0 " + width + " " + Markup.number(height),
                "role",
                "img",
                "aria-label",
                "Timelines from left to right. The table below has the same information.");
        hatch(size);
        ticks(height);
        lanes.forEach(this::fork);
        lanes.forEach(lane -> draw(lane, size));
        out.empty("line", "class", "cursor", "x1", 0, "x2", 0, "y1", TOP - 18, "y2", height);
        out.close();
    }

    private void hatch(String size) {
        out.open("defs")
                .open(
                        "pattern",
                        "id",
                        "hatch-" + size,
                        "width",
                        6,
                        "height",
                        6,
                        "patternUnits",
                        "userSpaceOnUse",
                        "patternTransform",
                        "rotate(45)")
                .empty("rect", "class", "hatch-ground", "width", 6, "height", 6)
                .empty("rect", "class", "hatch-line", "width", 2.5, "height", 6)
                .close()
                .close();
    }

    private void ticks(double height) {
        double now = scale.x(map.at());
        double free = now - TextWidth.of("now") - 12;
        for (TimeScale.Tick tick : scale.ticks(width < 500 ? 64 : 84)) {
            out.empty("line", "class", "tick", "x1", tick.x(), "x2", tick.x(), "y1", 26, "y2", height);
            double half = TextWidth.of(tick.label()) / 2;
            if (tick.x() + half < free && tick.x() - half > 0) {
                out.element("text", tick.label(), "class", "soft", "x", tick.x(), "y", 18, "text-anchor", "middle");
            }
        }
        out.empty("line", "class", "now", "x1", now, "x2", now, "y1", 26, "y2", height);
        out.element("text", "now", "class", "strong", "x", now + 4, "y", 18, "text-anchor", "end");
    }

    /** Draws the line from the last moment that parent and child share to the beginning of the child's bar. */
    private void fork(Drawn child) {
        Fork fork = child.lane().fork();
        if (fork == null) {
            return;
        }
        lanes.stream()
                .filter(parent ->
                        map.parent(child.lane()).filter(parent.lane()::equals).isPresent())
                .forEach(parent -> {
                    double x = scale.x(fork.left());
                    double to = scale.x(fork.promoted());
                    double arc = Math.min(ARC, to - x);
                    out.empty(
                            "path",
                            "class",
                            child.lane().isRestorable(fork.promoted()) ? "fork" : "fork lost",
                            "d",
                            "M" + Markup.number(x) + " " + Markup.number(parent.middle()) + "V"
                                    + Markup.number(child.middle() - arc) + "q0 " + Markup.number(arc) + " "
                                    + Markup.number(arc) + " " + Markup.number(arc) + "H" + Markup.number(to + 1));
                });
    }

    private void draw(Drawn drawn, String size) {
        Lane lane = drawn.lane();
        title(drawn);
        double begin = lane.moments().mapToDouble(scale::x).min().orElse(MARGIN);
        // After the last commit there may be aborts and marks. Without a gap, a restore gets past them too.
        double end = map.newest()
                .map(Span::until)
                .filter(lane::isRestorable)
                .filter(until ->
                        lane.gaps().stream().noneMatch(gap -> gap.until().isAfter(until)))
                .map(scale::x)
                .orElseGet(() -> lane.moments().mapToDouble(scale::x).max().orElse(MARGIN));
        out.empty("line", "class", "life", "x1", begin, "x2", end, "y1", drawn.middle(), "y2", drawn.middle());
        for (Gap gap : lane.gaps()) {
            bar(drawn, gap.from(), gap.until(), "gap", "url(#hatch-" + size + ")");
        }
        for (Span span : lane.spans()) {
            bar(drawn, span.from(), span.until(), "good", "");
        }
        for (Stretch stretch : commands.of(lane)) {
            touched(drawn, stretch);
        }
        double y = drawn.y() + BAR + 6 + ROW / 2;
        for (List<Placed> row : drawn.rows()) {
            for (Placed placed : row) {
                mark(placed, y);
            }
            y += ROW;
        }
    }

    /** Writes the timeline's name above the beginning of the bar, and beside the line that comes from the parent. */
    private void title(Drawn drawn) {
        Lane lane = drawn.lane();
        Fork fork = lane.fork();
        String name = "Timeline " + lane.timeline().number();
        String more = fork == null
                ? map.hasManySystems()
                        ? map.production()
                                .life(lane.system())
                                .filter(life -> life.postgres() > 0)
                                .map(life -> "PostgreSQL " + life.postgres())
                                .orElse("system " + lane.system())
                        : ""
                : "promoted " + PageTime.shortly(fork.promoted(), scale);
        double begin = lane.moments().mapToDouble(scale::x).min().orElse(MARGIN);
        double line = fork == null ? 0 : scale.x(fork.left());
        double room = Math.max(line, width - MARGIN - line) - 16;
        double length = TextWidth.of(name) * 1.15;
        if (length + 12 + TextWidth.of(more) <= room) {
            length += 12 + TextWidth.of(more);
        } else {
            more = "";
        }
        double right = width - MARGIN - 8 - length;
        boolean before = right < line + 8;
        out.open(
                        "text",
                        "x",
                        before ? line - 8 : Math.min(right, Math.max(begin, line + (fork == null ? 0 : 8))),
                        "y",
                        drawn.y() - 7,
                        "text-anchor",
                        before ? "end" : "start")
                .element("tspan", name, "class", "strong")
                .element("tspan", more, "class", "soft", "dx", more.isEmpty() ? 0 : 7)
                .close();
    }

    private void bar(Drawn drawn, Instant from, Instant until, String kind, String fill) {
        // The bar reaches to the middle of the line that connects it with another bar.
        double x = scale.x(from) - LINE / 2;
        double length = Math.max(4, scale.x(until) - x + LINE / 2);
        if (fill.isEmpty()) {
            out.empty("rect", "class", kind, "x", x, "y", drawn.y(), "width", length, "height", BAR, "rx", 3);
        } else {
            out.empty(
                    "rect", "class", kind, "x", x, "y", drawn.y(), "width", length, "height", BAR, "rx", 3, "fill",
                    fill);
        }
    }

    /**
     * Adds an invisible area that reacts to pointer and touch. It is higher than the bar, and carries everything that the
     * script needs to show the restore command.
     */
    private void touched(Drawn drawn, Stretch stretch) {
        double x = scale.x(stretch.from());
        out.open(
                        "rect",
                        "class",
                        "touch",
                        "x",
                        x,
                        "y",
                        drawn.y() - 4,
                        "width",
                        Math.max(4, scale.x(stretch.until()) - x),
                        "height",
                        BAR + 8,
                        "data-from",
                        stretch.from().toEpochMilli(),
                        "data-until",
                        stretch.until().toEpochMilli(),
                        "data-offset",
                        HostTime.offset(stretch.until()).getTotalSeconds(),
                        "data-zone",
                        HostTime.offset(stretch.until()).getId(),
                        "data-before",
                        stretch.before(),
                        "data-after",
                        stretch.after(),
                        "data-last",
                        stretch.at(stretch.until()),
                        "data-what",
                        "timeline " + drawn.lane().timeline().number())
                .element(
                        "title",
                        "Every moment from " + HostTime.spaced(stretch.from()) + " to "
                                + HostTime.spaced(stretch.until()) + " can be restored: " + stretch.at(stretch.until()))
                .close();
    }

    /** Places the marks of a lane in rows. Several kinds share a row if their marks do not overlap. */
    private List<List<Placed>> rows(Lane lane, List<Double> lines) {
        Map<Kind, List<Mark>> marks = new EnumMap<>(Kind.class);
        for (LaneRow row : LaneRow.all(commands, lane)) {
            boolean isDrawn = row.kind() == Kind.LAST_COMMIT
                    ? map.lastCommit().filter(row.at()::equals).isPresent()
                    : row.kind() != Kind.RESTORABLE;
            if (isDrawn) {
                marks.computeIfAbsent(row.kind(), kind -> new ArrayList<>())
                        .add(new Mark(scale.x(row.at()), Markup.visible(row.brief()), detail(row), row.command()));
            }
        }
        List<List<Placed>> rows = new ArrayList<>();
        marks.forEach((kind, all) -> {
            List<Placed> placed = new MarkRow(kind, MARGIN / 2, width - MARGIN - 3, lines).place(all);
            List<Placed> free = rows.stream()
                    .filter(row -> row.stream().noneMatch(one -> placed.stream().anyMatch(one::touches)))
                    .findFirst()
                    .orElseGet(() -> {
                        List<Placed> next = new ArrayList<>();
                        rows.add(next);
                        return next;
                    });
            free.addAll(placed);
        });
        return rows;
    }

    private static String detail(LaneRow row) {
        Instant until = row.until();
        return HostTime.spaced(row.at()) + (until == null ? "" : " to " + HostTime.spaced(until)) + ", " + row.kind()
                + ": " + row.detail();
    }

    private void mark(Placed placed, double y) {
        Kind kind = placed.kind();
        Mark only = placed.marks().get(0);
        Mark last = placed.marks().get(placed.marks().size() - 1);
        String detail = placed.isGroup()
                ? placed.marks().size() + " " + kind + "s. The first: " + only.detail() + ". The last: " + last.detail()
                : only.detail();
        out.open("g", "class", "mark " + Symbol.of(kind).name(), "data-detail", detail, "data-command", last.command());
        out.element("title", detail);
        if (placed.isGroup()) {
            out.empty(
                    "rect",
                    "class",
                    "group",
                    "x",
                    placed.from(),
                    "y",
                    y - 8,
                    "width",
                    placed.to() - placed.from(),
                    "height",
                    16,
                    "rx",
                    8);
            out.element(
                    "text",
                    placed.side() == Side.INSIDE
                            ? placed.words()
                            : placed.marks().size(),
                    "class",
                    "number",
                    "x",
                    (placed.from() + placed.to()) / 2,
                    "y",
                    y + 4,
                    "text-anchor",
                    "middle");
        } else {
            out.empty("path", "class", "symbol", "d", Symbol.of(kind).at(only.x(), y));
        }
        if (placed.side() != Side.INSIDE && !placed.words().isEmpty()) {
            boolean before = placed.side() == Side.BEFORE;
            out.element(
                    "text",
                    placed.words(),
                    "class",
                    "words",
                    "x",
                    before ? placed.from() - 5 : placed.to() + 5,
                    "y",
                    y + 4,
                    "text-anchor",
                    before ? "end" : "start");
        }
        out.close();
    }
}
