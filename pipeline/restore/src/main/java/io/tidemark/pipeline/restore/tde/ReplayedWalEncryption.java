package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile.Kind;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.crypto.tde.wal.WalEncryptionRange.Encryption;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whether a restored server encrypts the WAL that it replays. The origin's key file tells it, and the segments themselves,
 * because the origin may have begun to encrypt its WAL after the backup. Needs no key. Pure.
 *
 * @param cipher the cipher of the new WAL key; null if there is none
 */
record ReplayedWalEncryption(WalOnDisk wal, InternalKey.@Nullable Cipher cipher) {
    /** @throws KeysFailed if the WAL must be encrypted, and the backup has no principal key to wrap the new WAL key */
    static ReplayedWalEncryption of(TdeFiles origin, WalLocation from, LaterKeyFiles later, KeyChoice asked) {
        Optional<InternalKey.Cipher> then = origin.walKeys().flatMap(file -> cipher(file, from));

        boolean wasPlain = then.isEmpty() && later.replay().encrypted() == null;
        if (wasPlain && (asked.wal() == KeyChoice.Wal.PLAIN || !later.encryptsWal())) {
            return new ReplayedWalEncryption(WalOnDisk.PLAIN_AS_ON_ORIGIN, null);
        }
        if (asked.wal() == KeyChoice.Wal.PLAIN) {
            return new ReplayedWalEncryption(WalOnDisk.PLAIN_AS_ASKED, null);
        }
        KeyFileVersion version = version(origin, later.replay().encrypted());
        InternalKey.Cipher chosen = asked.cipher();
        if (chosen != null) {
            NewInternalKeys.requireFits(chosen, version);
            return new ReplayedWalEncryption(WalOnDisk.ENCRYPTED, chosen);
        }
        InternalKey.Cipher strongest = version.hasAes256() ? InternalKey.Cipher.AES_256 : InternalKey.Cipher.AES_128;
        return new ReplayedWalEncryption(WalOnDisk.ENCRYPTED, later.usesAes256() ? strongest : then.orElse(strongest));
    }

    /** @param encrypted a segment that shows the encryption; null if only the key files show it */
    private static KeyFileVersion version(TdeFiles origin, @Nullable WalSegmentName encrypted) {
        return origin.walKeys()
                .flatMap(WalKeyFile::header)
                .map(PrincipalKeyHeader::version)
                .orElseThrow(() -> new KeysFailed(
                        "the origin began to encrypt its WAL after the backup"
                                + (encrypted == null ? "" : ", as " + encrypted + " shows")
                                + ", and neither the backup nor a later capture of"
                                + " pg_tde's files has a server key under which the restored server could",
                        "choose a later backup, or --plain-wal: replayed WAL is then unencrypted on the disk"));
    }

    /**
     * Returns the cipher of the last WAL key. Empty if the server does not encrypt its WAL and has not encrypted any from this
     * position on. The copy may encrypt WAL that was plain on the origin, but never the other way round.
     */
    private static Optional<InternalKey.Cipher> cipher(WalKeyFile file, WalLocation from) {
        List<WalKeyFile.Entry> valid = file.entries().stream()
                .filter(entry -> entry.kind() != Kind.INVALID)
                .toList();
        Optional<InternalKey.Cipher> last = valid.stream()
                .filter(entry -> entry.kind() == Kind.ENCRYPTED)
                .reduce((earlier, later) -> later)
                .map(WalKeyFile.Entry::cipher);
        boolean now = !valid.isEmpty() && valid.get(valid.size() - 1).kind() == Kind.ENCRYPTED;
        return now || hasEncryptedFrom(file, from) ? last : Optional.empty();
    }

    private static boolean hasEncryptedFrom(WalKeyFile file, WalLocation from) {
        try (WalRangeTable table = WalRangeTable.locked(file)) {
            return table.at(from).filter(ReplayedWalEncryption::isEncrypted).isPresent()
                    || table.ranges().stream()
                            .anyMatch(
                                    range -> isEncrypted(range) && range.start().compareTo(from) > 0);
        }
    }

    private static boolean isEncrypted(WalEncryptionRange range) {
        return range.encryption() == Encryption.ENCRYPTED;
    }
}
