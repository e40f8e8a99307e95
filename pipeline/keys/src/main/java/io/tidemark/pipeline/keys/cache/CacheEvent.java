package io.tidemark.pipeline.keys.cache;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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

    /** Returns null if this was reported for the key before. */
    static @Nullable Event news(EventKind kind, String provider, CachedKey cached, Throwable failure) {
        return cached.isNews(kind)
                ? of(kind, provider, cached.reference(), failure)
                        .with("until", Objects.<Object>requireNonNullElse(cached.staleUntil(), "it answers"))
                : null;
    }

    static Event of(EventKind kind, String provider, KeyReference reference, Throwable failure) {
        return Event.of(kind)
                .with("provider", provider)
                .with("key", reference.described())
                .with("why", SystemWords.of(failure));
    }
}
