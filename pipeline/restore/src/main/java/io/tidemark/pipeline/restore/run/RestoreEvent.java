package io.tidemark.pipeline.restore.run;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** The events that a restore reports. */
final class RestoreEvent {
    static final EventKind REPOSITORY_LOST = new EventKind(
            "TM-RES-001",
            Severity.WARN,
            "the repository failed in the middle of the restore: looking for another one that can reach the target");
    static final EventKind TAKEN_OVER = new EventKind(
            "TM-RES-002", Severity.WARN, "the restore starts again from another repository, with a new plan");
    static final EventKind NOT_TAKEN_OVER =
            new EventKind("TM-RES-003", Severity.ERROR, "no other repository can take over the restore");

    private RestoreEvent() {}
}
