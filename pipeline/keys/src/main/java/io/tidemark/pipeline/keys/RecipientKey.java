package io.tidemark.pipeline.keys;

import io.tidemark.crypto.keyset.FileRecipient;
import io.tidemark.crypto.keyset.ProviderKey;
import io.tidemark.crypto.keyset.ProviderRecipient;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.crypto.keyset.RecoveryRecipient;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the key of a recipient. It decrypts nothing.
 *
 * @param name of the recipient, or of the key at its server
 * @param provider null unless the key is at a server
 * @param id at the server, or of a recovery key
 */
public record RecipientKey(
        String kind,
        String name,
        @Nullable String provider,
        @Nullable String id,
        @Nullable String check) {
    public static RecipientKey of(Recipient recipient) {
        String kind = recipient.kind().word();
        if (recipient instanceof ProviderRecipient server) {
            ProviderKey key = server.key();
            return new RecipientKey(
                    kind,
                    key.name(),
                    key.provider(),
                    key.id(),
                    key.check() == null ? null : key.check().hex());
        }
        return recipient instanceof FileRecipient file
                ? new RecipientKey(kind, file.name(), null, null, file.check().hex())
                : new RecipientKey(kind, recipient.name(), null, ((RecoveryRecipient) recipient).id(), null);
    }

    /** The check value also recognises a key that was renamed, or moved from a file to a server. Without it, the name or the identifier is enough. */
    public boolean mayBe(RecipientKey other) {
        if (check != null && other.check != null) {
            return check.equals(other.check);
        }
        return kind.equals(other.kind)
                && (id != null && id.equals(other.id) || provider != null && name.equals(other.name));
    }

    /** The text comes from a repository, so print it safely. */
    public String described() {
        String checked = check == null ? "" : ", check value " + check;
        if (provider != null) {
            return kind + " key \"" + name + "\"" + (id == null ? "" : " (" + id + ")") + " of provider \"" + provider
                    + "\"" + checked;
        }
        return id == null ? "key file \"" + name + "\"" + checked : "recovery key " + id;
    }
}
