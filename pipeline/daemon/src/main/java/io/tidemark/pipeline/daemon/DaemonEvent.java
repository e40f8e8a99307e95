package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events about the daemon itself. */
final class DaemonEvent {
    static final EventKind READY = new EventKind("TM-DMN-001", Severity.INFO, "the daemon is ready");
    static final EventKind ENDING =
            new EventKind("TM-DMN-002", Severity.INFO, "the daemon ends; commands do their own work");
    static final EventKind CONFIGURATION_READ =
            new EventKind("TM-DMN-003", Severity.INFO, "the configuration was read again");
    static final EventKind CONFIGURATION_REFUSED = new EventKind(
            "TM-DMN-004", Severity.ERROR, "the configuration cannot be used: the daemon keeps the previous one");
    static final EventKind SERVICE_MANAGER_NOT_TOLD =
            new EventKind("TM-DMN-005", Severity.WARN, "the daemon could not report its state to systemd");
    static final EventKind NO_SIGNALS = new EventKind(
            "TM-DMN-006",
            Severity.WARN,
            "SIGHUP cannot make the daemon reload: it is ignored, as under nohup, or this Java handles no signals");
    static final EventKind STARTED =
            new EventKind("TM-DMN-007", Severity.DEBUG, "a daemon was started in the background");
    static final EventKind NOT_STARTED =
            new EventKind("TM-DMN-008", Severity.DEBUG, "no daemon was started in the background");
    static final EventKind WITHOUT_EFFECT = new EventKind("TM-DMN-009", Severity.WARN, "a setting has no effect");

    static final EventKind UPDATE_WAITS = new EventKind(
            "TM-DMN-010", Severity.INFO, "a new version is installed, and starts when the running backup has ended");

    private DaemonEvent() {}
}
