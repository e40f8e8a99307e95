package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How long keys of key servers are kept in memory: {@code keys.cache}.
 *
 * @param lifetime how long a key is used without asking the server again; zero switches the cache off
 * @param staleFor how much longer a key is used while the server does not answer; null for no limit
 */
public record KeyCacheSettings(Duration lifetime, @Nullable Duration staleFor) {
    static final Setting<Duration> LIFETIME = new Setting<>(
            "keys.cache.lifetime",
            new SettingType.Time("0s", "1d"),
            "5m",
            Disclosure.OPEN,
            "How long a command or the daemon keeps a key of a key server (KMIP, Vault) in memory, so that it asks the server only once."
                    + " This includes pg_tde's principal keys. A key that is in use is fetched again before this time has passed. 0s: the server is asked each time.",
            "15m");

    static final Setting<Duration> STALE_FOR = new Setting<>(
            "keys.cache.stale-for",
            new SettingType.Time("0s", "7d"),
            Disclosure.OPEN,
            "How much longer than its lifetime a key is used while its server does not answer. Without it, for as long as the outage lasts. A key is never used so if the server answers"
                    + " that it denies the key, no longer has it or has another one, nor if the server cannot prove who it is.",
            "4h");

    static final List<Setting<?>> ALL = List.of(LIFETIME, STALE_FOR);

    public boolean isOff() {
        return lifetime.isZero();
    }

    static KeyCacheSettings read(SettingValues values) {
        return new KeyCacheSettings(values.required(LIFETIME), values.orNull(STALE_FOR));
    }
}
