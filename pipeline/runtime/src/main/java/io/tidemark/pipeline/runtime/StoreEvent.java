package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Problems on the way to a store that a person should know of, although the work goes on. */
final class StoreEvent {
    static final EventKind TRIED_AGAIN =
            new EventKind("TM-STO-001", Severity.WARN, "a request to a repository failed and is tried again");

    private StoreEvent() {}
}
