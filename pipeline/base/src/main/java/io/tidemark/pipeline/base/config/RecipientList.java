package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.RecipientSettings.OfProvider.How;
import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Declares and reads the settings {@code keys.recipients}. */
final class RecipientList {
    static final Setting<String> PROVIDER = new Setting<>(
            "keys.recipients.#.provider",
            new SettingType.NameText("a provider under keys.provider"),
            Disclosure.NOT_IN_ERRORS,
            "A key that can decrypt the repository's keyset, by its provider. If the provider has several keys, `key` says which one.",
            "box");

    static final Setting<String> KEY = new Setting<>(
            "keys.recipients.#.key",
            new SettingType.KeyName(),
            Disclosure.OPEN,
            "The name of the key at that provider. Needed for Vault and KMIP, and for a key ring with several keys. Use a key that belongs"
                    + " to Tidemark, never one of pg_tde's: `init --create-keys` creates it.",
            "tidemark-prod");

    static final Setting<How> HOW = new Setting<>(
            "keys.recipients.#.how",
            Choice.of(How.GET, How.ENCRYPT),
            "get",
            Disclosure.OPEN,
            "How a key on a KMIP server is used. `get`: Tidemark fetches the key and encrypts the keyset itself. `encrypt`: the key never"
                    + " leaves its server; Tidemark sends the keyset there to encrypt and to decrypt it (AES-GCM, KMIP 1.4 or newer).",
            "get");

    static final Setting<Path> RECOVERY = new Setting<>(
            "keys.recipients.#.recovery",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "The public recovery key. The private key is kept in a safe. `keys recovery-key` creates the pair.",
            "/etc/tidemark/recovery.key.pub");

    static final List<Setting<?>> ALL = List.of(PROVIDER, KEY, HOW, RECOVERY);

    private static final int MOST = 100;

    private RecipientList() {}

    static List<RecipientSettings> read(SettingValues values) {
        int count = values.recipients();
        List<RecipientSettings> list = new ArrayList<>();
        if (count > MOST) {
            values.fault("keys.recipients", "keys.recipients: more than " + MOST + " items");
            return list;
        }
        for (int i = 0; i < count; i++) {
            recipient(values, Integer.toString(i)).ifPresent(list::add);
        }
        return list;
    }

    private static Optional<RecipientSettings> recipient(SettingValues values, String number) {
        Optional<String> provider = values.value(PROVIDER, number);
        String key = values.orNull(KEY, number);
        Optional<Path> recovery = values.value(RECOVERY, number);
        String item = "keys.recipients." + number;
        boolean saysHow = values.isGiven(HOW.key(number));
        if (provider.isPresent() == recovery.isPresent()) {
            if (!values.isFaulty(item + ".provider") && !values.isFaulty(item + ".recovery")) {
                values.fault(item, item + ": expected either provider or recovery");
            }
            return Optional.empty();
        }
        if (recovery.isPresent()) {
            if (key != null) {
                values.fault(item, item + ".key: is for a provider's key, not for a recovery key");
            }
            if (saysHow) {
                values.fault(item, item + ".how: is for a provider's key, not for a recovery key");
            }
            return Optional.of(new RecipientSettings.Recovery(recovery.get()));
        }
        How how = saysHow ? values.required(HOW, number) : How.GET;
        return ofProvider(values, item, provider.get(), key, how);
    }

    private static Optional<RecipientSettings> ofProvider(
            SettingValues values, String item, String name, @Nullable String key, How how) {
        if (!values.providers().contains(name)) {
            values.fault(
                    item,
                    item + ".provider: no such provider under keys.provider"
                            + NearestWord.of(name, values.providers())
                                    .map(n -> "; nearest: " + n)
                                    .orElse(""));
            return Optional.empty();
        }
        List<KeyServerKind> servers = KeyProviderList.serversOf(values, name);
        if (!servers.isEmpty() && key == null && !values.isFaulty(item + ".key")) {
            values.fault(item, item + ".key is missing: which key of provider " + name + " it is");
        }
        if (how == How.ENCRYPT && servers.stream().noneMatch(KeyServerKind::encrypts)) {
            values.fault(item, item + ".how: encrypt is for a key at a KMIP server only");
        }
        return Optional.of(new RecipientSettings.OfProvider(name, key, how));
    }
}
