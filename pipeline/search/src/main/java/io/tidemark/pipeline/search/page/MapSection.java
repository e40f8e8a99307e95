package io.tidemark.pipeline.search.page;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.search.timeline.LaneRow;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Backup;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Gap;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RecoveryMap.RestorePoint;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Span;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import io.tidemark.pipeline.search.timeline.RestoreLines;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes the page's section for one repository: what can be restored, the picture, and the same facts as tables. */
final class MapSection {
    private static final int MOST_OPEN = 3;

    private final RepositoryMap repository;
    private final Markup out;
    private final @Nullable Instant served;

    /** Whether anybody on the host can read the page. It then has no messages of errors, which name paths and addresses. */
    private final boolean isServed;

    /** @param served when a server sends the page, which may be long after the map was read; null for a file */
    MapSection(RepositoryMap repository, Markup out, @Nullable Instant served) {
        this.served = served;
        this.isServed = served != null;
        this.repository = repository;
        this.out = out;
    }

    void write() {
        RecoveryMap map = repository.map();
        out.open("section", "class", "repository");
        out.open("header")
                .open(isServed ? "h2" : "h1")
                .text(isServed ? "Recovery of " : "")
                .element("bdi", repository.cluster())
                .close()
                .open("p", "class", "soft")
                .text("repository ")
                .element("bdi", repository.repository());
        if (map != null) {
            out.text(", read on " + PageTime.inWords(map.at()));
            if (served != null) {
                PageTime.writeDistance(out.text(", "), map.at(), served);
            }
        }
        out.close().close();
        if (repository.problem() != null) {
            say(repository.problem(), "problem");
        }
        if (map != null) {
            write(map);
        }
        out.close();
    }

    private void write(RecoveryMap map) {
        answer(map);
        map.production().warning().ifPresent(warning -> say("Warning: " + warning, "problem"));
        if (map.lanes().isEmpty()) {
            return;
        }
        RestoreLines commands = new RestoreLines(repository.hints(), map);
        facts(map);
        out.open("figure");
        for (Screen screen : Screen.values()) {
            new TimelinePicture(map, commands, screen.width, out).draw(screen.word);
        }
        legend();
        readout(map, commands);
        out.close();
        int older = map.lanes().size() - TimelinePicture.MOST_LANES;
        if (older > 0) {
            out.element(
                    "p",
                    "The picture has the newest timelines. Older ones are in the tables: " + older,
                    "class",
                    "doubt");
        }
        map.damage().stream()
                .map(damage -> isServed ? "an object that a restore needs" : damage)
                .distinct()
                .forEach(damage ->
                        say("Damaged: " + damage + ". Take a backup, then run `tidemark verify`.", "problem"));
        map.doubts()
                .forEach(doubt -> say(
                        isServed ? doubt.subject() + ". `tidemark timeline` says more." : doubt.toString(), "doubt"));
        tables(map, commands);
    }

    /** Writes a paragraph that may name a command. */
    private void say(String message, String style) {
        out.open("p", "class", style);
        sentence(message);
        out.close();
    }

    private void sentence(String text) {
        repository.hints().onPage(text, out::text, command -> out.element("code", command));
    }

    /**
     * The picture is drawn once for each width of screen. If the browser scaled one picture, its text would be too small or too
     * large.
     */
    private enum Screen {
        PHONE("phone", 368),
        TABLET("tablet", 700),
        DESK("desk", 1180);

        private final String word;
        private final int width;

        Screen(String word, int width) {
            this.word = word;
            this.width = width;
        }
    }

    private void answer(RecoveryMap map) {
        Optional<Span> newest = map.newest();
        if (newest.isPresent()) {
            Instant since =
                    RecoveryWindow.firstSecond(newest.get().from(), newest.get().until());
            out.open("p", "class", "answer")
                    .text("Every moment from ")
                    .element("strong", PageTime.inWords(since))
                    .text(" to ")
                    .element("strong", PageTime.inWords(newest.get().until()))
                    .text(" can be restored.")
                    .close();
        } else if (map.lanes().isEmpty()) {
            out.element("p", "Nothing is archived or backed up yet.", "class", "answer");
        } else {
            say("The newest timeline cannot be restored. Run `tidemark backup`.", "answer bad");
        }
    }

    private void facts(RecoveryMap map) {
        out.open("dl", "class", "facts");
        map.lastCommit().ifPresent(commit -> fact("Last commit", map, commit, HostTime.spaced(commit)));
        map.ownLanes()
                .flatMap(lane -> lane.backups().stream())
                .filter(backup -> backup.expiring() == null)
                .max(Comparator.comparing(Backup::end))
                .ifPresent(backup -> fact("Newest backup", map, backup.end(), HostTime.spaced(backup.end())));
        List<Gap> gaps =
                map.lanes().stream().flatMap(lane -> lane.gaps().stream()).toList();
        fact(
                "Gaps in the WAL",
                gaps.isEmpty() ? "none" : "" + gaps.size(),
                gaps.isEmpty()
                        ? "nothing is missing"
                        : "the last on "
                                + HostTime.spaced(gaps.get(gaps.size() - 1).from()));
        List<RestorePoint> points = map.lanes().stream()
                .flatMap(lane -> lane.pointsOfUsers().stream())
                .sorted(Comparator.comparing(RestorePoint::at))
                .toList();
        fact(
                "Restore points",
                points.isEmpty() ? "none" : "" + points.size(),
                points.isEmpty()
                        ? "moments with a name"
                        : "the last on "
                                + HostTime.spaced(points.get(points.size() - 1).at()));
        Rehearsal last = map.rehearsals().last();
        if (last == null) {
            fact("Last rehearsal", "none", "run `tidemark rehearse`");
        } else {
            fact("Last rehearsal", map, last.finished(), last.passed() ? last.verdict() : "FAILED");
        }
        out.close();
        if (last != null && !last.passed()) {
            say(
                    "The last rehearsal has failed: "
                            + (isServed ? "tidemark daemon status says why." : last.problem()),
                    "problem");
        }
    }

    /** The age of a moment from a clock that runs ahead counts as zero. */
    private void fact(String name, RecoveryMap map, Instant moment, String more) {
        Instant now = served == null ? map.at() : served;
        Instant past = moment.isAfter(now) ? now : moment;
        if (served == null) {
            fact(name, PageTime.distance(past, now), more);
        } else {
            PageTime.writeDistance(
                    out.open("div").element("dt", name).open("dd").open("strong"), past, now);
            out.close().element("span", more).close().close();
        }
    }

    private void fact(String name, String value, String more) {
        out.open("div").element("dt", name).open("dd").element("strong", value).open("span");
        sentence(more);
        out.close().close().close();
    }

    private void legend() {
        out.open("p", "class", "legend", "aria-hidden", "true");
        legend("good", "can be restored");
        legend("gap", "WAL is missing");
        legend("life", "archived, but no backup leads there");
        out.close();
    }

    private void legend(String kind, String words) {
        out.open("span").empty("i", "class", kind).text(words).close();
    }

    /**
     * Writes the line that shows details of the place under the pointer. The page's script fills it; without a script it shows
     * the newest moment.
     */
    private void readout(RecoveryMap map, RestoreLines commands) {
        out.open("figcaption", "class", "readout")
                .element(
                        "p",
                        map.newest()
                                .map(span -> "The newest moment, " + HostTime.spaced(span.until()))
                                .orElse("Point at a moment"),
                        "class",
                        "what")
                .element("code", map.newest().isPresent() ? commands.latest() : "")
                .close();
    }

    /**
     * Writes a table for each timeline, the newest first, because most readers look for that one. Older timelines are folded.
     */
    private void tables(RecoveryMap map, RestoreLines commands) {
        for (int i = map.lanes().size() - 1; i >= 0; i--) {
            Lane lane = map.lanes().get(i);
            String title = "Timeline " + lane.timeline().number()
                    + (map.hasManySystems() ? ", system " + map.production().describe(lane.system()) : "");
            if (map.lanes().size() - i <= MOST_OPEN) {
                out.element("h2", title);
                table(commands, lane);
            } else {
                out.open("details").element("summary", title);
                table(commands, lane);
                out.close();
            }
        }
    }

    private void table(RestoreLines commands, Lane lane) {
        Fork fork = lane.fork();
        if (fork != null) {
            out.element(
                    "p",
                    "A server was promoted on " + PageTime.inWords(fork.promoted()) + ". It went on from timeline "
                            + fork.parent().number() + " as that was at " + HostTime.spaced(fork.left()) + ".",
                    "class",
                    "soft");
        }
        out.open("table").open("thead").open("tr");
        for (String heading : new String[] {"When", "What", "Details"}) {
            out.element("th", heading, "scope", "col");
        }
        out.close().close().open("tbody");
        LaneRow.of(commands, lane).forEach(this::row);
        out.close().close();
    }

    private void row(LaneRow row) {
        Instant until = row.until();
        out.open("tr", "class", row.kind().name().toLowerCase(Locale.ROOT)).open("td");
        time(row.at());
        if (until != null) {
            out.text(" to").empty("br");
            time(until);
        }
        out.close().element("td", row.kind()).open("td").element("bdi", row.detail());
        if (!row.command().isEmpty()) {
            out.empty("br").element("code", row.command());
        }
        if (!row.extract().isEmpty()) {
            out.empty("br")
                    .element("span", "or bring back only this, while production goes on:", "class", "soft")
                    .empty("br")
                    .element("code", row.extract());
        }
        out.close().close();
    }

    /** Writes a time that the browser may break only between date and time of day. */
    private void time(Instant moment) {
        String[] parts = HostTime.spaced(moment).split(" ", 2);
        out.element("time", parts[0]).text(" ").element("time", parts[1]);
    }
}
