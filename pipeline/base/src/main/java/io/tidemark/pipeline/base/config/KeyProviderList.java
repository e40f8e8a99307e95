package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Declares and reads the settings {@code keys.provider}: a key file, or one of the registered kinds of server. */
final class KeyProviderList {
    static final Setting<Path> KEY_FILE = new Setting<>(
            "keys.provider.*.file",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "A file with a key: 32 bytes, raw or as hex digits or in base64. Or a key ring of pg_tde, which may have many keys. The file must be readable only by its owner (and by its group, if it belongs to root).",
            "/etc/tidemark/box.key");

    private static final List<KeyServerKind> SERVERS = registered();

    private KeyProviderList() {}

    /** {@code ServiceLoader} would search all jars at each start, and fails below a directory whose name ends with "!". */
    private static List<KeyServerKind> registered() {
        try {
            return Class.forName("io.tidemark.pipeline.keys.KeyServerKinds")
                    .asSubclass(KeyServerKind.Registry.class)
                    .getConstructor()
                    .newInstance()
                    .kinds();
        } catch (ClassNotFoundException belowKeys) {
            // Only the tests of the lower modules run without the module keys.
            return List.of();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot make the kinds of key server", e);
        }
    }

    static Optional<KeyProviderSettings> read(SettingValues values, String name) {
        String group = "keys.provider." + name;
        Optional<Path> file = values.value(KEY_FILE, name);
        List<KeyServerKind> servers = serversOf(values, name);
        if (servers.size() > (file.isPresent() || values.isFaulty(KEY_FILE.key(name)) ? 0 : 1)) {
            String words = SERVERS.stream().map(KeyServerKind::word).collect(Collectors.joining(", ", "file, ", ""));
            values.fault(group, group + ": expected only one of " + words.replaceFirst(", ([^,]*)$", " and $1"));
            return Optional.empty();
        }
        if (!servers.isEmpty()) {
            return servers.get(0).read(values, name, group);
        }
        if (file.isEmpty()) {
            values.missing(KEY_FILE.key(name), group);
        }
        return file.map(path -> new KeyProviderSettings.FromFile(name, path));
    }

    /** Returns the kinds of server that a provider's settings mention. More than one is a fault. */
    static List<KeyServerKind> serversOf(SettingValues values, String name) {
        List<KeyServerKind> given = new ArrayList<>();
        for (KeyServerKind kind : SERVERS) {
            if (values.isGiven("keys.provider." + name + "." + kind.word())) {
                given.add(kind);
            }
        }
        return given;
    }

    static List<Setting<?>> allSettings() {
        List<Setting<?>> all = new ArrayList<>(List.of(KEY_FILE));
        for (KeyServerKind kind : SERVERS) {
            all.addAll(kind.settings());
        }
        return all;
    }

    /** Returns the provider's name in the example of one of its settings. */
    static String exampleFor(Setting<?> setting) {
        return SERVERS.stream()
                .filter(kind -> kind.settings().contains(setting))
                .map(KeyServerKind::example)
                .findFirst()
                .orElse("box");
    }
}
