package io.tidemark.pipeline.daemon.notify;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** What happens to notifications. No field has a URL. */
final class NotifyEvent {
    static final EventKind SENT = new EventKind("TM-NOT-001", Severity.INFO, "a notification was sent");
    static final EventKind FAILED =
            new EventKind("TM-NOT-002", Severity.ERROR, "a notification could not be sent; it is tried again");
    static final EventKind NOT_KEPT = new EventKind(
            "TM-NOT-003",
            Severity.WARN,
            "the list of open problems cannot be read or written; after a restart, messages may be repeated or missing");

    private NotifyEvent() {}
}
