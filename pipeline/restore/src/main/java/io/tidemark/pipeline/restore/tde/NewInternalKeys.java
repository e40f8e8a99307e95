package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A new random key for each encrypted relation ({@code restore --new-internal-keys}). Must be closed, to wipe the keys. */
final class NewInternalKeys implements RelationKeys {
    private final Map<RelFileLocator, InternalKey> keys = new HashMap<>();

    /**
     * @param cipher null if each relation keeps the cipher that it has
     * @throws IntegrityFailed if a file that is stored under the origin's key cannot be decrypted
     */
    NewInternalKeys(
            OriginKeys origin, EncryptedFiles encrypted, InternalKey.@Nullable Cipher cipher, SecureRandom random) {
        requireDecryptable(origin, encrypted);
        origin.relationKeys().forEach((database, file) -> {
            // The key file of a dropped database stays. Its keys are of no use, and its principal key may be gone.
            if (!encrypted.hasFilesOf(database)) {
                return;
            }
            if (cipher != null) {
                file.header().ifPresent(header -> requireFits(cipher, header.version()));
            }
            for (RelationKeyFile.Entry entry : file.entries()) {
                keys.computeIfAbsent(
                        new RelFileLocator(entry.tablespace(), database, entry.relation()),
                        relation -> InternalKey.random(cipher == null ? entry.cipher() : cipher, random));
            }
        });
        // These were dropped while the backup ran. Replay removes their files.
        for (RelFileLocator relation : encrypted.all()) {
            keys.computeIfAbsent(
                    relation,
                    dropped -> InternalKey.random(cipher == null ? InternalKey.Cipher.AES_128 : cipher, random));
        }
    }

    private static void requireDecryptable(OriginKeys origin, EncryptedFiles encrypted) {
        String why = encrypted.asFound().stream()
                .filter(relation -> !origin.hasKey(relation) && !origin.wasNeverSeen(relation))
                .min(Comparator.naturalOrder())
                .map(relation -> "the key of relation " + relation + " is damaged or lost")
                .or(() -> encrypted.firstUndecryptable().map(file -> "pages of '" + file + "' are damaged"))
                .orElse(null);
        if (why != null) {
            throw undecryptable(why);
        }
    }

    static IntegrityFailed undecryptable(String why) {
        return new IntegrityFailed(
                "--new-internal-keys must decrypt every encrypted file, and cannot: " + why,
                "choose another backup with --backup, or restore without --new-internal-keys");
    }

    /** @throws UsageError if a key file of this version cannot hold keys of this cipher */
    static void requireFits(InternalKey.Cipher cipher, KeyFileVersion version) {
        if (cipher == InternalKey.Cipher.AES_256 && !version.hasAes256()) {
            throw new UsageError(
                    "--cipher aes-256 needs pg_tde 2.2, and the key files in the backup are older (" + version + ")",
                    "upgrade pg_tde and take a backup, or leave --cipher out");
        }
    }

    @Override
    public Set<RelFileLocator> relations() {
        return Collections.unmodifiableSet(keys.keySet());
    }

    /** The key is lent. */
    @Override
    public Optional<InternalKey> of(RelFileLocator relation) {
        return Optional.ofNullable(keys.get(relation));
    }

    @Override
    public boolean areNew() {
        return true;
    }

    @Override
    public boolean hasNewAes256() {
        return keys.values().stream().anyMatch(key -> key.cipher() == InternalKey.Cipher.AES_256);
    }

    @Override
    public void close() {
        keys.values().forEach(InternalKey::close);
    }
}
