package io.tidemark.pipeline.daemon.metrics;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.search.page.PageTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The figures in the row of one cluster. They are those of the required repository that can restore the most recent moment. */
record ClusterRow(Protection protection, Instant now) {
    /** In the order of {@link #cells}. */
    static final List<String> COLUMNS =
            List.of("Recovery window", "Last archived commit", "Last backup", "Next backup", "Last rehearsal");

    sealed interface Value {}

    record Moment(Instant at) implements Value {}

    record Length(Duration time) implements Value {}

    record Words(String text) implements Value {}

    enum Tone {
        PLAIN,
        /** There is no figure, and that alone is no problem. */
        ABSENT,
        BAD
    }

    enum Freshness {
        CURRENT,
        /** A command has changed the repository since the reading. */
        CHANGED,
        /** The reading is too old, or the next one has failed. */
        OLD
    }

    /** When a figure was read from its repository. */
    record Read(Instant at, Freshness freshness) {}

    /**
     * @param note a few more words; may be empty
     * @param read null if the process knows the figure by itself, or has none
     */
    record Cell(
            Value value, String note, Tone tone, @Nullable Read read) {}

    List<Cell> cells() {
        Standing.Repository shown = shown().orElse(null);
        Standing.Listed listed = shown == null ? null : shown.listed();
        if (shown == null || listed == null) {
            Cell unknown = new Cell(new Words("not known"), "", Tone.ABSENT, null);
            return List.of(unknown, unknown, unknown, nextBackup(), rehearsal(unknown));
        }
        Read records = read(shown, listed, listed.records());
        Cell rehearsal = rehearsal(new Cell(new Words("none"), "", Tone.ABSENT, records));
        if (!Protection.canRestore(shown)) {
            Cell none = new Cell(new Words("none"), "", Tone.BAD, records);
            return List.of(
                    none,
                    new Cell(new Words("not restorable"), "", Tone.BAD, records),
                    shown.keptBackups() > 0 || shown.span() == null && protection.has(Concern.TIMELINE_UNREACHABLE)
                            ? new Cell(new Words("none usable"), "", Tone.BAD, records)
                            : none,
                    nextBackup(),
                    rehearsal);
        }
        RecoveryWindow window = requireNonNull(shown.span());
        Instant from = requireNonNull(window.from());
        Instant until = requireNonNull(window.until());
        Instant backup = requireNonNull(window.lastBackup());
        boolean hasGap = window.gaps() > 0;
        boolean lags = Stream.of(
                        Concern.WAL_WAITS,
                        Concern.ARCHIVER_OFF,
                        Concern.WAL_GIVEN_UP,
                        Concern.WAL_OLD,
                        Concern.RPO_MISSED)
                .anyMatch(protection::has);
        return List.of(
                new Cell(
                        new Length(Duration.between(from, until)),
                        hasGap ? "up to a gap" : "from " + PageTime.dayOrTime(from, now),
                        hasGap ? Tone.BAD : Tone.PLAIN,
                        records),
                new Cell(
                        past(until),
                        until.equals(backup) ? "or earlier" : "",
                        hasGap || lags ? Tone.BAD : Tone.PLAIN,
                        read(shown, listed, listed.wal())),
                new Cell(
                        past(backup),
                        shown.keptBackups() + " kept",
                        protection.has(Concern.BACKUP_OLD) ? Tone.BAD : Tone.PLAIN,
                        records),
                nextBackup(),
                rehearsal);
    }

    /** Returns the repository that the figures come from. One that can be read now goes before one that cannot. */
    private Optional<Standing.Repository> shown() {
        return protection
                .needed()
                .filter(one -> one.listed() != null)
                .max(Comparator.<Standing.Repository, Boolean>comparing(one -> one.problem() == null)
                        .thenComparing(one -> Optional.ofNullable(one.span())
                                .map(RecoveryWindow::until)
                                .orElse(Instant.MIN)));
    }

    private Read read(Standing.Repository repository, Standing.Listed listed, Instant at) {
        boolean isOld = repository.problem() != null || Protection.isOld(at, now);
        return new Read(at, isOld ? Freshness.OLD : listed.hasChanged() ? Freshness.CHANGED : Freshness.CURRENT);
    }

    /** The clock of the server may run ahead of this one. */
    private Moment past(Instant moment) {
        return new Moment(moment.isAfter(now) ? now : moment);
    }

    private Cell nextBackup() {
        Standing.Schedule schedule = protection.cluster().schedule();
        Instant next = schedule == null ? null : schedule.next();
        if (schedule != null && schedule.since() != null) {
            return new Cell(
                    new Words("running"), "since " + PageTime.dayOrTime(schedule.since(), now), Tone.PLAIN, null);
        }
        if (schedule == null || next == null) {
            return new Cell(new Words("no schedule"), "", Tone.ABSENT, null);
        }
        return next.isAfter(now) && schedule.waitingSince() == null
                ? new Cell(new Moment(next), PageTime.withoutYear(next), Tone.PLAIN, null)
                : new Cell(
                        new Words("due"),
                        "since "
                                + PageTime.dayOrTime(
                                        schedule.waitingSince() == null ? next : schedule.waitingSince(), now),
                        Tone.PLAIN,
                        null);
    }

    /** Returns the newest rehearsal of all repositories. */
    private Cell rehearsal(Cell none) {
        Cell newest = none;
        Instant finished = Instant.MIN;
        for (Standing.Repository repository : protection.cluster().repositories()) {
            Rehearsal last = protection.cluster().rehearsals(repository).last();
            Standing.Listed listed = repository.listed();
            if (last != null && last.finished().isAfter(finished)) {
                finished = last.finished();
                newest = new Cell(
                        past(finished),
                        last.passed() ? "passed" : "FAILED",
                        last.passed() && !protection.has(Concern.REHEARSAL_OLD) ? Tone.PLAIN : Tone.BAD,
                        listed == null ? null : read(repository, listed, listed.records()));
            }
        }
        return newest;
    }
}
