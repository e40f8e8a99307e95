package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kinds of key provider. All code that must handle each kind has a {@code switch} without a default, so the compiler leads to what
 * a new constant needs.
 */
public enum KeyProviderKind {
    FILE("box"),
    VAULT("vault"),
    KMIP("kms");

    static final Setting<Path> KEY_FILE = new Setting<>(
            "keys.provider.*.file",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "A file with a key: 32 bytes, raw or as hex digits or in base64. Or a key ring of pg_tde, which may have many keys. The file must be readable only by its owner (and by its group, if it belongs to root).",
            "/etc/tidemark/box.key");

    private final String example;

    /** @param example the provider's name in the reference and the template */
    KeyProviderKind(String example) {
        this.example = example;
    }

    /** Returns the part of a setting's key that follows the provider's name. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    private List<Setting<?>> settings() {
        return switch (this) {
            case FILE -> List.of(KEY_FILE);
            case VAULT -> VaultSettings.ALL;
            case KMIP -> KmipServerSettings.ALL;
        };
    }

    static Optional<KeyProviderSettings> read(SettingValues values, String name) {
        String group = "keys.provider." + name;
        Optional<Path> file = values.value(KEY_FILE, name);
        List<KeyProviderKind> servers = serversOf(values, name);
        if (servers.size() > (file.isPresent() || values.isFaulty(KEY_FILE.key(name)) ? 0 : 1)) {
            List<String> words = Stream.of(values()).map(KeyProviderKind::word).toList();
            int last = words.size() - 1;
            values.fault(
                    group,
                    group + ": expected only one of " + String.join(", ", words.subList(0, last)) + " and "
                            + words.get(last));
            return Optional.empty();
        }
        if (servers.isEmpty() && file.isEmpty()) {
            values.missing(KEY_FILE.key(name), group);
        }
        return switch (servers.isEmpty() ? FILE : servers.get(0)) {
            case FILE -> file.map(path -> new KeyProviderSettings.FromFile(name, path));
            case VAULT -> VaultSettings.read(values, name, group);
            case KMIP -> KmipServerSettings.read(values, name, group);
        };
    }

    /** Returns the kinds of server that a provider's settings mention. More than one is a fault. */
    static List<KeyProviderKind> serversOf(SettingValues values, String name) {
        List<KeyProviderKind> given = new ArrayList<>();
        for (KeyProviderKind kind : values()) {
            if (kind != FILE && values.isGiven("keys.provider." + name + "." + kind.word())) {
                given.add(kind);
            }
        }
        return given;
    }

    static List<Setting<?>> allSettings() {
        List<Setting<?>> all = new ArrayList<>();
        for (KeyProviderKind kind : values()) {
            all.addAll(kind.settings());
        }
        return all;
    }

    /** Returns the provider's name in the example of one of its settings. */
    static String exampleFor(Setting<?> setting) {
        return Stream.of(values())
                .filter(kind -> kind.settings().contains(setting))
                .findFirst()
                .orElse(FILE)
                .example;
    }
}
