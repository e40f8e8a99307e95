package io.tidemark.pipeline.tools.wrapper;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events that the wrappers report in addition to their exit code. */
final class WrapperEvent {
    static final EventKind DAMAGED_RECORD = new EventKind(
            "TM-TDE-001", Severity.WARN, "a WAL record fails its CRC, replay will stop there: take a base backup soon");
    static final EventKind DAMAGED_RECORD_RESTORED =
            new EventKind("TM-TDE-002", Severity.WARN, "a WAL record fails its CRC, recovery will end there");

    private WrapperEvent() {}
}
