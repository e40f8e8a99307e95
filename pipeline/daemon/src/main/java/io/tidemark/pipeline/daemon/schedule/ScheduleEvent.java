package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events about scheduled backups, and from {@link #JOB_BEGUN} on about other jobs. */
final class ScheduleEvent {
    static final EventKind BEGUN = new EventKind("TM-SCH-001", Severity.INFO, "a scheduled backup begins");
    static final EventKind TAKEN = new EventKind("TM-SCH-002", Severity.INFO, "a scheduled backup is stored");
    static final EventKind FAILED =
            new EventKind("TM-SCH-003", Severity.ERROR, "a scheduled backup failed; it is tried again");
    static final EventKind FAULTY =
            new EventKind("TM-SCH-004", Severity.ERROR, "a scheduled backup is stored, and something is wrong with it");
    static final EventKind LEFT_OUT =
            new EventKind("TM-SCH-005", Severity.WARN, "a scheduled backup leaves an optional repository out");
    static final EventKind ELSEWHERE =
            new EventKind("TM-SCH-006", Severity.INFO, "another node takes the scheduled backup");
    static final EventKind NOT_EXPIRED = new EventKind(
            "TM-SCH-007", Severity.WARN, "expired backups or WAL could not be removed; the next backup tries again");

    static final EventKind JOB_BEGUN = new EventKind("TM-SCH-008", Severity.INFO, "a scheduled job begins");
    static final EventKind JOB_DONE = new EventKind("TM-SCH-009", Severity.INFO, "a scheduled job has succeeded");
    static final EventKind JOB_FAILED =
            new EventKind("TM-SCH-010", Severity.ERROR, "a scheduled job failed; it is tried again");
    static final EventKind JOB_FAULTY =
            new EventKind("TM-SCH-011", Severity.ERROR, "a scheduled job has found a problem");
    static final EventKind JOB_REMARK =
            new EventKind("TM-SCH-012", Severity.WARN, "a scheduled job could not do all of its work");

    private ScheduleEvent() {}
}
