package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the WAL keys of a restored server. One encrypts the WAL that the server replays. If that begins on a later timeline, another one covers
 * timeline 1: pg_tde_upgrade returns there, and pg_tde never begins a range before its last one. Without this key, the upgraded server would
 * write plain WAL.
 */
final class NewWalKeys {
    /**
     * The upgrade first starts the new cluster with these keys on the plain WAL of initdb, so no range may cover that. It begins with the second
     * segment and has less than half of this length. The upgrade itself skips or writes more than the other half.
     */
    private static final long ROOM_FOR_INITDB = 16L << 20;

    private NewWalKeys() {}

    /**
     * Returns the keys, given.
     *
     * @param cipher null if WAL stays plain
     * @param from where the replayed WAL begins. An upgraded cluster continues after the old one's last LSN, so also after this one
     */
    static WalRangeTable of(
            InternalKey.@Nullable Cipher cipher, WalLocation from, WalSegmentSize size, SecureRandom random) {
        if (cipher == null) {
            return WalRangeTable.of(List.of());
        }
        Lsn afterUpgrade = Collections.max(List.of(from.lsn(), new Lsn(size.bytes() + ROOM_FOR_INITDB)));
        Stream<WalLocation> starts = from.timeline().equals(TimelineId.FIRST)
                ? Stream.of(from)
                : Stream.of(new WalLocation(TimelineId.FIRST, afterUpgrade), from);
        return WalRangeTable.of(
                starts.map(start -> WalEncryptionRange.encrypted(start, InternalKey.random(cipher, random)))
                        .toList());
    }
}
