package io.tidemark.pipeline.restore.tde;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.keys.tde.replay.ReplayRewrite;
import io.tidemark.pipeline.keys.tde.replay.RestoredKeyRules;
import io.tidemark.pipeline.postgres.wal.FixedKeys;
import io.tidemark.pipeline.postgres.wal.SegmentRewriter;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The principal keys with which the key files of a restored server are wrapped: the origin's, or its own.
 *
 * @param origins lent, by the names of the files that keep the origin's key and need it
 * @param own lent
 * @param usual what happens to the keys in a file that keeps the origin's principal key
 * @param version the version of the relations' key files on the server
 */
record PrincipalWrapping(
        Map<String, FetchedKey> origins,
        OwnKeys own,
        Keep usual,
        KeyFileVersion version,
        Instant now,
        SecureRandom random) {
    private static final long DEFAULT = PrincipalKeyHeader.Info.DEFAULT;

    /** What happens to keys that are already wrapped. */
    enum Keep {
        AS_WRAPPED,
        WRAPPED_ANEW
    }

    /** Returns the header for a file that had this header on the origin. */
    PrincipalKeyHeader header(PrincipalKeyHeader before) {
        long database = before.info().database();
        return own.of(database)
                .map(key -> key.header(before.version(), database, now, random))
                .orElse(before);
    }

    /** Returns the key that has signed the header of a file, lent. */
    SecretBytes key(String file, long database) {
        return own.of(database)
                .map(key -> key.key().fetched())
                .orElseGet(() -> requireNonNull(origins.get(file), file))
                .bytes();
    }

    Keep keep(long database) {
        return own.of(database).isPresent() ? Keep.WRAPPED_ANEW : usual;
    }

    /**
     * Returns further files, by name. They replace files of the origin, except for those that have keys of relations.
     *
     * <p>A key for all also becomes the default key. A database that gets its first principal key in the WAL needs a default key, even
     * if that WAL record cannot be rewritten.
     */
    Map<String, byte[]> more(LaterKeyFiles later) {
        Map<String, byte[]> files = new TreeMap<>(own.rings());
        if (!own.isEmpty()) {
            files.put(
                    TdeFiles.providersName(PrincipalKeyHeader.Info.SERVER),
                    own.providers().content());
        }
        own.ofAll().ifPresent(all -> {
            files.put(
                    TdeFiles.relationKeysName(DEFAULT),
                    all.header(version, DEFAULT, now, random).content());
            ReplayRewrite rewrite = new ReplayRewrite(
                    all.provider().name(),
                    own.providers().place(all.provider()),
                    ReplayRewrite.Header.of(all.header(KeyFileVersion.TDE_4, DEFAULT, now, random)),
                    later.through());
            files.put(ReplayRewrite.FILE, rewrite.content());
        });
        own.ofDatabases()
                .forEach((database, key) -> files.put(
                        TdeFiles.relationKeysName(database),
                        key.header(version, database, now, random).content()));
        return files;
    }

    /** Returns what replay must not change back. */
    RestoredKeyRules rules(KeyRouting routing, LaterKeyFiles later) {
        if (!routing.changesWal()) {
            return new RestoredKeyRules(FixedKeys.NONE, later.through());
        }
        Map<Long, ByteBuffer> added = new HashMap<>();
        own.ofDatabases().forEach((database, key) -> {
            byte[] header = key.header(version, database, now, random).content();
            added.put(database, ByteBuffer.wrap(header).position(header.length - SegmentRewriter.ADDED_KEY_BYTES));
        });
        Set<Lsn> records = later.replay().changes().stream()
                .filter(change -> added.containsKey(change.database()))
                .map(KeyChange::lsn)
                .collect(Collectors.toSet());
        return new RestoredKeyRules(
                new FixedKeys(added, records, own.places(), routing.providersInWal()), later.through());
    }
}
