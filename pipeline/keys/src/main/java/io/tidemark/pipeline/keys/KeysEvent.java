package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events about keysets that people should know about, although the work continues. */
final class KeysEvent {
    static final EventKind ROOT_NOT_CHECKED = new EventKind(
            "TM-KEY-001",
            Severity.WARN,
            "root not checked: anybody who can write to the repository may have chosen this keyset");
    static final EventKind GENERATION_REFUSED =
            new EventKind("TM-KEY-002", Severity.WARN, "keyset generation is not valid, a lower one is used");
    static final EventKind MEMORY_NOT_READ =
            new EventKind("TM-KEY-003", Severity.WARN, "the keyset generations that this host has used cannot be read");
    static final EventKind MEMORY_NOT_WRITTEN =
            new EventKind("TM-KEY-004", Severity.WARN, "keyset generation cannot be remembered");
    static final EventKind ROLLED_BACK = new EventKind(
            "TM-KEY-005", Severity.WARN, "the repository offers an older keyset generation than was used before");
    static final EventKind SAVING_NOT_WRITTEN = new EventKind(
            "TM-KEY-006", Severity.DEBUG, "the repository's metadata cannot be cached: it is listed again each time");
    static final EventKind OUTAGE_NOT_WRITTEN = new EventKind(
            "TM-KEY-011", Severity.WARN, "the outage of a repository cannot be remembered: each segment waits for it");

    static final EventKind SPARE_NOT_STORED =
            new EventKind("TM-KEY-012", Severity.WARN, "no fresh spare of the keyset could be stored");

    static final EventKind SPARE_REFUSED =
            new EventKind("TM-KEY-013", Severity.WARN, "a spare of the keyset cannot be used");

    private KeysEvent() {}
}
