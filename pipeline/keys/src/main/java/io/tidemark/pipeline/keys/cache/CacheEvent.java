package io.tidemark.pipeline.keys.cache;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;

/** Events about cached keys that people should know about, although the work continues. */
final class CacheEvent {
    static final EventKind NOT_REFRESHED = new EventKind(
            "TM-KPR-001",
            Severity.WARN,
            "the key could not be fetched again in advance: the cached key is used until its lifetime ends");
    static final EventKind USED_OFFLINE = new EventKind(
            "TM-KPR-002", Severity.WARN, "the key server cannot be reached: a cached key is used beyond its lifetime");
    static final EventKind WITHDRAWN = new EventKind(
            "TM-KPR-003", Severity.WARN, "the key server no longer returns a key: the cached one was removed");

    private CacheEvent() {}
}
