package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.util.List;
import java.util.Optional;

/**
 * A kind of key server, as the configuration sees it. Each kind is a package below {@code keys}, which lies above this module, and is
 * registered in {@code keys.KeyServerKinds}.
 */
public interface KeyServerKind {
    /** Returns the part of a setting's key that follows the provider's name. */
    String word();

    /** Returns the provider's name in the reference and the template. */
    String example();

    List<Setting<?>> settings();

    /** Returns the provider {@code name}, or reports its faults at {@code group}. The result is a {@code keys.server.ServerSettings}. */
    Optional<KeyProviderSettings> read(SettingValues values, String name, String group);

    /** Returns whether the server can encrypt with a key that never leaves it. */
    default boolean encrypts() {
        return false;
    }

    interface Registry {
        List<KeyServerKind> kinds();
    }
}
