package io.tidemark.pipeline.daemon.lag;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events about optional repositories. */
final class FollowerEvent {
    static final EventKind BEHIND =
            new EventKind("TM-FOL-001", Severity.WARN, "an optional repository is behind, and is tried again later");
    static final EventKind CAUGHT_UP =
            new EventKind("TM-FOL-002", Severity.INFO, "an optional repository is up to date again");
    static final EventKind NOT_COPIED =
            new EventKind("TM-FOL-003", Severity.WARN, "an object could not be copied to an optional repository");
    /** Reported only for the metrics, which count it. */
    static final EventKind COPIED =
            new EventKind("TM-FOL-004", Severity.DEBUG, "an optional repository received its missing files");

    private FollowerEvent() {}
}
