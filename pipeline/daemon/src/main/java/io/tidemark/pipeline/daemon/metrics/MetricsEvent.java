package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events about the metrics themselves. */
final class MetricsEvent {
    static final EventKind NOT_SERVED = new EventKind(
            "TM-MET-001",
            Severity.ERROR,
            "no metrics are served, so alerts cannot work; the daemon tries again each minute; free the address, or set"
                    + " daemon.metrics to another one");
    static final EventKind SERVED = new EventKind("TM-MET-002", Severity.INFO, "metrics are served");

    private MetricsEvent() {}
}
