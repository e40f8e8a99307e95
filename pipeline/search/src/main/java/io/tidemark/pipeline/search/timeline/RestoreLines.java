package io.tidemark.pipeline.search.timeline;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.repository.catalog.production.SystemLife;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.search.find.LogEvent;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RecoveryMap.RestorePoint;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Span;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Builds the commands that restore the moments of a {@link RecoveryMap}.
 *
 * @param hints what makes a command act on the map's cluster
 */
public record RestoreLines(ClusterHints hints, RecoveryMap map) {

    /**
     * A period whose moments are all restored by the same command; only the time differs.
     *
     * @param before the command's text before the time
     * @param after the command's text after the time
     */
    public record Stretch(Instant from, Instant until, String before, String after) {
        public String at(Instant moment) {
            return before + time(moment) + after;
        }
    }

    /** Returns the periods of a timeline that can be restored, ascending. */
    public List<Stretch> of(Lane lane) {
        List<Stretch> all = new ArrayList<>();
        for (Span span : lane.spans()) {
            Instant from = span.from();
            for (Instant end : ends(lane, span)) {
                all.add(new Stretch(from, end, begin() + " --time '", "'" + end(lane, along(lane, end))));
                from = end;
            }
        }
        return all;
    }

    public String latest() {
        SystemLife current = map.production().current();
        return begin()
                + (current != null && map.production().isInDoubt() ? " --system-identifier " + current.system() : "");
    }

    /**
     * Returns the command that restores to a restore point. It uses the name if the name is unique and has no invisible
     * characters, and the LSN otherwise.
     */
    public String to(Lane lane, RestorePoint point) {
        boolean unique = map.lanes().stream()
                        .flatMap(other -> other.restorePoints().stream())
                        .filter(other -> other.name().equals(point.name()))
                        .count()
                == 1;

        String target =
                unique && isVisible(point.name()) ? " --name " + ShellWord.of(point.name()) : " --lsn " + point.lsn();
        return begin() + target + end(lane, along(lane, point.at()));
    }

    /** Returns the command that restores to the last moment before a drop. */
    String before(Lane lane, LogEvent drop) {
        return begin() + targetBefore(lane, drop);
    }

    /** Returns the command that brings a dropped table or schema back into the running server; empty if none is known. Pipes leave no plain text on a disk. */
    String extract(Lane lane, LogEvent drop) {
        List<WantedName> names = drop.toBringBack();
        if (names.isEmpty() || !names.stream().map(WantedName::toString).allMatch(RestoreLines::isVisible)) {
            return "";
        }
        boolean isSchema = names.get(0).what() == WantedName.What.SCHEMA;
        ShownCommand command = ShownCommand.of("extract");
        for (WantedName name : names) {
            command = command.and(isSchema ? "--schema" : "--table", name);
        }
        return hints.line(command) + targetBefore(lane, drop) + " --out -"
                + (isSchema
                        ? " --dry-run"
                        : " | PGDATABASE="
                                + ShellWord.of(requireNonNull(names.get(0).database()))
                                + " psql -X -1 -v ON_ERROR_STOP=1");
    }

    private String targetBefore(Lane lane, LogEvent drop) {
        return " --lsn " + drop.at().lsn() + " --exclusive" + end(lane, along(lane, drop.time()));
    }

    private static boolean isVisible(String text) {
        return text.codePoints().noneMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.FORMAT);
    }

    private String begin() {
        return hints.line(ShownCommand.of("restore", "--to", "/srv/copy"));
    }

    /**
     * Returns the options after the target. They name the timeline if there are several, because a moment can exist on more
     * than one.
     */
    private String end(Lane lane, TimelineId along) {
        long timelines = map.lanes().stream()
                .filter(other -> other.system().equals(lane.system()))
                .count();
        return (timelines > 1 ? " --timeline " + along.number() : "")
                + (map.hasManySystems() ? " --system-identifier " + lane.system() : "");
    }

    /**
     * Returns the moments at which a period must be divided, because another timeline branches off there, and the period's end.
     */
    private TreeSet<Instant> ends(Lane lane, Span span) {
        TreeSet<Instant> ends = new TreeSet<>();
        ends.add(span.until());
        for (Lane other : map.lanes()) {
            left(lane, other)
                    .filter(left -> left.isAfter(span.from()) && left.isBefore(span.until()))
                    .ifPresent(ends::add);
        }
        return ends;
    }

    /** Returns the newest timeline whose history includes a moment of this one. */
    private TimelineId along(Lane lane, Instant moment) {
        TimelineId newest = lane.timeline();
        for (Lane other : map.lanes()) {
            if (!map.isAbandoned(other)
                    && left(lane, other).filter(left -> !left.isBefore(moment)).isPresent()) {
                newest = other.timeline();
            }
        }
        return newest;
    }

    /** Returns up to which moment a later timeline shares the history of a lane; empty if it does not descend from it. */
    private Optional<Instant> left(Lane lane, Lane later) {
        Lane child = later;
        while (child.fork() != null) {
            Fork fork = child.fork();
            Optional<Lane> parent = map.parent(child);
            if (parent.isEmpty()) {
                return Optional.empty();
            }
            if (parent.get().equals(lane)) {
                return Optional.of(fork.left());
            }
            child = parent.get();
        }
        return Optional.empty();
    }

    /** Returns the time in the form that the option {@code --time} accepts. */
    private static String time(Instant moment) {
        return TargetTime.print(moment, ZoneId.systemDefault());
    }
}
