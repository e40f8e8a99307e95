package io.tidemark.pipeline.archive.batch;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** What a batch reports. */
final class BatchEvent {
    static final EventKind ENDED = new EventKind(
            "TM-ARC-054", Severity.DEBUG, "a batch ended early: PostgreSQL will ask for the other files itself");

    private BatchEvent() {}
}
