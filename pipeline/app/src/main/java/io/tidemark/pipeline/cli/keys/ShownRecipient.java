package io.tidemark.pipeline.cli.keys;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.FileRecipient;
import io.tidemark.crypto.keyset.ProviderKey;
import io.tidemark.crypto.keyset.ProviderRecipient;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.crypto.keyset.RecoveryRecipient;
import io.tidemark.pipeline.repository.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A recipient of a keyset generation, as JSON shows it. */
record ShownRecipient(
        String kind,
        String name,
        @Json.IfPresent @Nullable String check,
        @Json.IfPresent @Nullable String id,
        @Json.Inline @Nullable AtProvider provided) {
    record AtProvider(Key key, String how) {}

    record Key(
            String provider,
            String name,
            @Nullable String id,
            @Nullable String check) {}

    static List<ShownRecipient> of(List<Recipient> recipients) {
        return recipients.stream()
                .map(one -> new ShownRecipient(
                        one.kind().word(),
                        one.name(),
                        one instanceof FileRecipient file ? file.check().hex() : null,
                        one instanceof RecoveryRecipient recovery ? recovery.id() : null,
                        one instanceof ProviderRecipient server ? provided(server) : null))
                .toList();
    }

    private static AtProvider provided(ProviderRecipient recipient) {
        ProviderKey key = recipient.key();
        CheckValue check = key.check();
        return new AtProvider(
                new Key(key.provider(), key.name(), key.id(), check == null ? null : check.hex()),
                recipient.how().word());
    }
}
