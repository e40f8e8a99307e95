package io.tidemark.pipeline.keys.cache;

import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** One key in the cache, with its times. Guarded by the cache's lock, as are the bytes of the key. */
final class CachedKey {
    private final KeyReference reference;
    private final FetchedKey key;
    private final Instant fetched;
    private final Instant freshUntil;
    private final @Nullable Instant staleUntil;
    private final Set<EventKind> told = new HashSet<>();
    private final Disposable.Composite timers = Disposables.composite();
    private final Disposable.Swap refreshing = Disposables.swap();
    private Instant refreshAt;
    private @Nullable Instant offlineUntil;
    private volatile boolean expired;
    private boolean used;

    /** @param key given */
    CachedKey(KeyReference reference, FetchedKey key, Instant now, Duration refreshAfter, CacheBounds bounds) {
        this.reference = reference;
        this.key = key;
        this.refreshAt = now.plus(refreshAfter);
        this.freshUntil = now.plus(bounds.lifetime());
        this.staleUntil = bounds.untilForgotten().map(now::plus).orElse(null);
        this.fetched = now;
    }

    /** Returns a copy for another cache. It has the same age, and is used only while the provider does not answer. */
    CachedKey handedOver(CacheBounds bounds) {
        CachedKey copy = new CachedKey(reference, key.duplicate(), fetched, Duration.ZERO, bounds);
        copy.expired = true;
        copy.offlineUntil = offlineUntil;
        return copy;
    }

    KeyReference reference() {
        return reference;
    }

    /**
     * Returns whether this key answers a question without asking the provider. The reference must be the same as before, or it
     * must say exactly which key is meant, and this is the one. A name alone is not enough, because only the provider knows
     * which key has it now.
     */
    boolean answers(KeyReference asked) {
        boolean exact = asked.uniqueIdentifier() != null || asked.check() != null || asked.proof() != null;
        return exact ? isMeantBy(asked) : asked.equals(reference);
    }

    /** Returns whether everything in the reference is true for this key. */
    boolean isMeantBy(KeyReference asked) {
        return asked.equals(reference)
                || Objects.equals(asked.key(), reference.key())
                        && (asked.uniqueIdentifier() == null
                                || asked.uniqueIdentifier().equals(key.id()))
                        && (asked.check() == null || asked.check().equals(key.check()))
                        && asked.isProvenBy(key.bytes());
    }

    /**
     * Returns whether the key can be used without asking the provider: within its lifetime, or if the provider did not answer a
     * moment ago. If an outage may last for any time, nobody waits for the next attempt either.
     */
    boolean isUsable(Instant now) {
        return isFresh(now)
                || offlineUntil != null && (staleUntil == null || now.isBefore(offlineUntil)) && isUsableOffline(now);
    }

    /** Returns whether the key may be used while the provider cannot be reached. */
    boolean isUsableOffline(Instant now) {
        return staleUntil == null || now.isBefore(staleUntil);
    }

    /** Returns null if the key is kept without a limit. */
    @Nullable
    Instant staleUntil() {
        return staleUntil;
    }

    boolean isFresh(Instant now) {
        return !expired && now.isBefore(freshUntil);
    }

    boolean isRefreshDue(Instant now) {
        return !now.isBefore(refreshAt);
    }

    /**
     * Returns whether the key is to be fetched again: if it was used since the last call, or if it is kept without a limit. Otherwise nobody would
     * notice that the provider has withdrawn it.
     */
    boolean takeUse() {
        boolean was = used;
        used = false;
        return was || staleUntil == null;
    }

    /** Returns whether this event is reported for the first time. */
    boolean isNews(EventKind event) {
        return told.add(event);
    }

    /** Returns a copy for a subscriber. */
    FetchedKey use() {
        used = true;
        return key.duplicate();
    }

    void refreshAt(Instant then) {
        refreshAt = then;
    }

    /** Uses the key without asking the provider until this moment, because the provider did not answer. */
    void useOfflineUntil(Instant then) {
        offlineUntil = then;
    }

    /** Ends such a time, because the provider has answered. */
    void endOfflineUse() {
        offlineUntil = null;
    }

    /** Called by a timer, which works even if the clock is set back. It needs no lock. */
    void expire() {
        expired = true;
    }

    /** Stops the timer when the key is overwritten. */
    void ownTimer(Disposable timer) {
        timers.add(timer);
    }

    /** Does the same for the timer that fetches the key again, and stops the one before. */
    void ownRefresh(Disposable timer) {
        refreshing.update(timer);
    }

    void wipe() {
        refreshing.dispose();
        timers.dispose();
        key.close();
    }
}
