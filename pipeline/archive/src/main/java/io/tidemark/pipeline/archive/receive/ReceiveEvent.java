package io.tidemark.pipeline.archive.receive;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events of the receiver of WAL. */
final class ReceiveEvent {
    static final EventKind STREAMING = new EventKind("TM-RCV-001", Severity.INFO, "WAL is streamed");
    static final EventKind INTERRUPTED =
            new EventKind("TM-RCV-002", Severity.WARN, "no WAL is streamed, and the receiver tries again");
    static final EventKind NO_PRIMARY = new EventKind(
            "TM-RCV-003", Severity.INFO, "every host is a standby, so the receiver waits for a promotion");
    static final EventKind SLOT_CREATED = new EventKind(
            "TM-RCV-004", Severity.INFO, "the replication slot was created; drop it if you stop streaming for good");
    static final EventKind SLOT_LOST = new EventKind(
            "TM-RCV-005", Severity.WARN, "the replication slot was invalidated or kept no WAL, so it is created anew");
    static final EventKind WAL_REMOVED = new EventKind(
            "TM-RCV-006", Severity.WARN, "the server no longer has a segment that is neither archived nor streamed");
    static final EventKind NOT_SYNCHRONOUS = new EventKind(
            "TM-RCV-007",
            Severity.WARN,
            "commits do not wait for the receiver: synchronous_standby_names does not demand it");
    static final EventKind PIECES_STAY = new EventKind(
            "TM-RCV-008",
            Severity.INFO,
            "the receiver may not delete the pieces of archived segments, so expire must do that");
    static final EventKind COMMITS_WAIT = new EventKind(
            "TM-RCV-009",
            Severity.WARN,
            "commits wait for a receiver that is not synchronous, because of synchronous_standby_names, so it stores WAL at once");
    static final EventKind YIELDING =
            new EventKind("TM-RCV-012", Severity.INFO, "the receiver leaves commits to the other synchronous standbys");
    static final EventKind STANDBYS_UNKNOWN = new EventKind(
            "TM-RCV-013",
            Severity.WARN,
            "the receiver has no SQL session to see the other standbys, so it may confirm commits in their place");

    private ReceiveEvent() {}
}
