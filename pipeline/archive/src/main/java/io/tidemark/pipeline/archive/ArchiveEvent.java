package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.SystemWords;

/** What archive-push and archive-get report. */
final class ArchiveEvent {
    static final EventKind STORED = new EventKind("TM-ARC-001", Severity.DEBUG, "stored");
    static final EventKind ALREADY_STORED =
            new EventKind("TM-ARC-002", Severity.INFO, "already stored with the same content, nothing written");
    static final EventKind OPTIONAL_FAILED =
            new EventKind("TM-ARC-003", Severity.WARN, "optional repository failed and lags behind");
    static final EventKind OPTIONAL_LAGS =
            new EventKind("TM-ARC-004", Severity.WARN, "optional repository is too slow and lags behind");
    static final EventKind FOREIGN_NAME = new EventKind(
            "TM-ARC-005",
            Severity.ERROR,
            "the name is taken by a corrupt or forged object, so the file was stored under a second name");
    static final EventKind RIVAL_KEPT = new EventKind(
            "TM-ARC-006",
            Severity.ERROR,
            "other content is stored under this name, the offered file is kept as conflicting WAL");
    static final EventKind DAMAGED_RECORD = new EventKind(
            "TM-ARC-007", Severity.WARN, "a WAL record fails its CRC, replay will stop there: take a base backup soon");
    static final EventKind REQUIRED_FAILED = new EventKind("TM-ARC-008", Severity.ERROR, "required repository failed");
    static final EventKind STORED_AS_FOUND = new EventKind(
            "TM-ARC-009",
            Severity.ERROR,
            "the keys of a segment's WAL are not available: it is stored still encrypted, run `tidemark wal convert` when they are");
    static final EventKind CAPTURE_DAMAGED = new EventKind(
            "TM-ARC-010",
            Severity.ERROR,
            "pg_tde's key files cannot be kept in the repository, the segment is stored without them");
    static final EventKind FETCHED = new EventKind("TM-ARC-011", Severity.INFO, "fetched");
    static final EventKind FOREIGN_READ =
            new EventKind("TM-ARC-012", Severity.ERROR, "an object is corrupt or forged, so its second copy is used");
    static final EventKind IN_DOUBT =
            new EventKind("TM-ARC-013", Severity.WARN, "a repository could not say whether it has the file");
    static final EventKind RETRYING = new EventKind(
            "TM-ARC-014", Severity.WARN, "it is not known whether the archive has the file: trying again");
    static final EventKind STANDBY_TOLD_ABSENT = new EventKind(
            "TM-ARC-015",
            Severity.ERROR,
            "it is not known whether the archive has the file: it is reported as absent, because a standby will ask again later");
    static final EventKind DELIVERED_PLAIN = new EventKind(
            "TM-ARC-016",
            Severity.WARN,
            "this server encrypts its WAL, but no range of pg_tde/wal_keys covers the segment: it is in pg_wal"
                    + " UNENCRYPTED");
    static final EventKind NEWER_SERVER = new EventKind(
            "TM-ARC-017",
            Severity.WARN,
            "the server is newer than this version of Tidemark: the segment is archived, but checked only as far as"
                    + " its format is known; upgrade Tidemark");
    static final EventKind DAMAGED_LABEL = new EventKind(
            "TM-ARC-021",
            Severity.WARN,
            "the history file of a backup is empty, truncated or too long: up to 1 MiB of it is archived, because recovery does not read it");
    static final EventKind RIVAL_PASSED = new EventKind(
            "TM-ARC-022",
            Severity.ERROR,
            "other content is stored under this name: the offered file is kept as conflicting WAL, and archiving continues");
    static final EventKind LAST_OF_TIMELINE = new EventKind(
            "TM-ARC-023",
            Severity.INFO,
            "the timeline ended in the middle of this segment: it is stored as .partial, up to where it was written");
    static final EventKind HISTORY_KNOWN = new EventKind(
            "TM-ARC-024",
            Severity.ERROR,
            "the history file is empty or truncated, but the repository has this timeline's history: archiving continues");
    /** Reported for the metrics only: the user reads the failure that the command ends with. */
    static final EventKind NOT_STORED =
            new EventKind("TM-ARC-041", Severity.DEBUG, "a required repository did not store the file");

    static final EventKind GIVEN_UP = new EventKind(
            "TM-ARC-042", Severity.DEBUG, "the wait for a required repository ended before it had stored the file");
    static final EventKind NOT_ARCHIVED = new EventKind("TM-ARC-043", Severity.DEBUG, "the file was not archived");
    static final EventKind OPTIONAL_SKIPPED = new EventKind(
            "TM-ARC-031",
            Severity.WARN,
            "optional repository was too slow or unreachable, and is skipped for a while: run `tidemark copy --to NAME` with"
                    + " its name when it is back");
    static final EventKind OPTIONAL_BACK = new EventKind(
            "TM-ARC-032",
            Severity.WARN,
            "optional repository answers again: run `tidemark copy --to NAME` with its name to copy what it has missed");

    static final EventKind PROMOTED_WITHOUT_ARCHIVE = new EventKind(
            "TM-ARC-052",
            Severity.ERROR,
            "the archive cannot be read, and --standby lets the promotion continue. WAL that only the archive has is not replayed. Run `tidemark check` when it is back");
    static final EventKind PROMOTION_WAITS = new EventKind(
            "TM-ARC-053",
            Severity.ERROR,
            "the promotion waits, because it could lose commits. It continues by itself when the cause is fixed. A restart of the server cancels it,"
                    + " and `tidemark promote --force` gives the commits up");
    static final EventKind REPLAY_ENDED_EARLY = new EventKind(
            "TM-ARC-057",
            Severity.ERROR,
            "the promotion waits, because its replay has ended and commits may be missing. If they are, restart the server and run `tidemark promote`, or give the"
                    + " commits up with `tidemark promote --force`");
    static final EventKind STANDBY_NOT_ASKED = new EventKind(
            "TM-ARC-058",
            Severity.ERROR,
            "the standby waits for the archive or for its primary, because it cannot be asked whether it is being promoted. `tidemark check` says what to change");
    static final EventKind PRIMARY_STILL_WRITES = new EventKind(
            "TM-ARC-059",
            Severity.ERROR,
            "the old primary still commits, so the promotion continues without its last commits. Stop that server, and run `tidemark check`");
    static final EventKind NOT_FINISHED = new EventKind(
            "TM-ARC-055",
            Severity.INFO,
            "the standby got this segment before it was complete: it is archived when the rest has been streamed");
    static final EventKind DIVERGED = new EventKind(
            "TM-ARC-056",
            Severity.WARN,
            "this old leader has a checkpoint after the fork: it starts without the new timeline, so that Patroni can rebuild it");

    static final EventKind OFFERED_PLAIN = new EventKind(
            "TM-ARC-025",
            Severity.ERROR,
            "this server should encrypt its WAL, but the segment is UNENCRYPTED in pg_wal. Archiving continues; run `tidemark check`");
    static final EventKind UNKNOWN_TDE_RECORD = new EventKind(
            "TM-ARC-026",
            Severity.WARN,
            "pg_tde has written a WAL record that this version of Tidemark does not know: it is archived as it is");

    private ArchiveEvent() {}

    /** Returns an event about a doubt. */
    static Event about(EventKind kind, FetchRequest request, Answer.InDoubt doubt) {
        return Event.of(kind)
                .with("file", request.file())
                .with("repository", doubt.repository())
                .with("why", SystemWords.of(doubt.why()));
    }
}
