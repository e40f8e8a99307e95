package io.tidemark.pipeline.search.find;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.names.RemovedObject;
import io.tidemark.pipeline.search.names.WantedName;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An event in the WAL to which a restore can go, or before which it can stop.
 *
 * @param at where its record begins, on the timeline that wrote it
 * @param xid the transaction; 0 if the event has none
 * @param names the restore point's name, or the names of what was dropped or truncated as SQL writes them, tables first; empty
 *     for a commit
 * @param along the timeline that a restore must follow to reach the event; null if there is only one possible timeline
 * @param toBringBack what {@code extract} must be asked for after a drop; empty if that is not known
 */
public record LogEvent(
        Kind kind,
        WalLocation at,
        long xid,
        Instant time,
        List<String> names,
        @Nullable TimelineId along,
        List<WantedName> toBringBack) {
    /**
     * Orders by time. Transactions that end at nearly the same moment can stand in the log in another order than their times.
     */
    public static final Comparator<LogEvent> BY_TIME =
            Comparator.comparing(LogEvent::time).thenComparing(LogEvent::at).thenComparing(LogEvent::kind);

    private static final int NAMES_SHOWN = 3;

    public enum Kind {
        COMMIT,
        RESTORE_POINT,
        DROP,
        TRUNCATE,
        /** The event's position is that of the first record that removes something. The commit comes later. */
        DROP_DATABASE,
        /** The names are those of the tables. */
        DROP_COLUMN;

        /** Returns whether data was removed, so that somebody may want to restore the state before it. */
        public boolean isLoss() {
            return this == DROP || this == TRUNCATE || this == DROP_DATABASE || this == DROP_COLUMN;
        }
    }

    public LogEvent {
        names = List.copyOf(names);
        toBringBack = List.copyOf(toBringBack);
    }

    public LogEvent(Kind kind, WalLocation at, long xid, Instant time, List<String> names, @Nullable TimelineId along) {
        this(kind, at, xid, time, names, along, List.of());
    }

    /** An event as JSON shows it. */
    public record Shown(
            Kind event,
            Instant time,
            long timeline,
            Lsn lsn,
            @Json.IfPresent @Nullable Long xid,
            @Json.IfPresent @Nullable String name,
            @Json.IfPresent @Nullable List<String> names) {}

    public Shown shown() {
        return new Shown(
                kind,
                time,
                at.timeline().number(),
                at.lsn(),
                xid == 0 ? null : xid,
                kind == Kind.RESTORE_POINT ? names.get(0) : null,
                kind.isLoss() ? names : null);
    }

    /** Says what happened: {@code dropped crm.shop.orders}. */
    public String words() {
        return switch (kind) {
            case COMMIT -> "commit";
            case RESTORE_POINT -> "restore point \"" + names.get(0) + '"';
            case DROP -> "dropped " + firstNames();
            case TRUNCATE -> "truncated " + firstNames();
            case DROP_DATABASE ->
                (names.get(0).startsWith(RemovedObject.UNNAMED_DATABASE) ? "dropped " : "dropped database ")
                        + firstNames();
            case DROP_COLUMN -> "dropped a column of " + firstNames();
        };
    }

    /** Returns the first names only, because a dropped schema can have very many tables. */
    public String firstNames() {
        int more = names.size() - NAMES_SHOWN;
        return names.stream().limit(NAMES_SHOWN).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }

    LogEvent along(TimelineId timeline) {
        return new LogEvent(kind, at, xid, time, names, timeline, toBringBack);
    }
}
