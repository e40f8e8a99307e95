package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile.RelationKey;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile.Kind;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Makes the files of {@code pg_tde/} for a restored server. They are those of the last capture, with two changes. {@code
 * wal_keys} gets only the ranges of {@link NewWalKeys}. And the keys of relations that were dropped during the backup are added.
 *
 * <p>If all keys are wrapped with another principal key, keys that cannot be had are left out, provided that the backup has no
 * file of their relation. Their key files still get a header with the principal key, because replay asks for it. Pure.
 *
 * <p>The origin's own WAL keys are never restored. The last of them has no end. The copy would encrypt other content at the
 * same positions with the same key, and then both could be read.
 */
final class NewKeyFiles {
    private final OriginKeys origin;
    private final Function<RelFileLocator, Optional<InternalKey>> keys;
    private final PrincipalWrapping wrapping;
    private final SecureRandom random;
    private final SortedMap<String, byte[]> files = new TreeMap<>();
    private final Set<KeyFileVersion> versions = new HashSet<>();

    private NewKeyFiles(
            OriginKeys origin,
            Function<RelFileLocator, Optional<InternalKey>> keys,
            PrincipalWrapping wrapping,
            SecureRandom random) {
        this.origin = origin;
        this.keys = keys;
        this.wrapping = wrapping;
        this.random = random;
    }

    /**
     * Makes the files.
     *
     * @param relations the relations that must have a key, even if the last capture has none
     * @param keys returns the key that a relation has on the restored server, lent
     * @param more replace files of the origin, except for those that have keys of relations
     * @param wal the new WAL keys, lent; it has none if WAL stays plain until the server makes a key of its own
     * @return the content of each file by its name, given
     */
    static SortedMap<String, byte[]> of(
            OriginKeys origin,
            Set<RelFileLocator> relations,
            Function<RelFileLocator, Optional<InternalKey>> keys,
            PrincipalWrapping wrapping,
            Map<String, byte[]> more,
            WalRangeTable wal) {
        SecureRandom random = wrapping.random();
        NewKeyFiles made = new NewKeyFiles(origin, keys, wrapping, random);
        TdeFiles last = origin.files();
        for (String name : last.names()) {
            byte[] content = new byte[last.content(name).orElseThrow().remaining()];
            last.content(name).orElseThrow().get(content);
            made.files.put(name, content);
        }
        made.files.putAll(more);
        origin.relationKeys().forEach((database, file) -> made.relationKeys(database, file, relations));
        made.walKeys(wal);
        made.dropWrongMarker();
        return made.files;
    }

    private void relationKeys(long database, RelationKeyFile file, Set<RelFileLocator> relations) {
        PrincipalKeyHeader header = file.header().map(wrapping::header).orElse(null);
        if (header == null) {
            return;
        }
        String name = TdeFiles.relationKeysName(database);
        Set<RelFileLocator> there = new HashSet<>();
        List<RelationKey> wrapped = new ArrayList<>();
        for (RelationKeyFile.Entry entry : file.entries()) {
            RelFileLocator relation = new RelFileLocator(entry.tablespace(), database, entry.relation());
            // pg_tde uses the first of two entries for the same relation
            if (there.add(relation)
                    && wrapping.keep(database) == PrincipalWrapping.Keep.WRAPPED_ANEW
                    && keys.apply(relation).isPresent()) {
                wrapped.add(key(relation));
            }
        }
        relations.stream()
                .filter(relation -> relation.database() == database && !there.contains(relation))
                .sorted()
                .forEach(relation -> wrapped.add(key(relation)));
        RelationKeyFile made = file;
        if (wrapping.keep(database) == PrincipalWrapping.Keep.WRAPPED_ANEW) {
            made = wrapped.isEmpty()
                    ? RelationKeyFile.read(ByteBuffer.wrap(header.content()))
                    : RelationKeyFile.of(header, wrapped, wrapping.key(name, database), random);
        } else if (!wrapped.isEmpty()) {
            made = file.append(wrapped, wrapping.key(name, database), random);
        }
        versions.add(header.version());
        files.put(name, made.content());
    }

    private RelationKey key(RelFileLocator relation) {
        InternalKey key = keys.apply(relation)
                .orElseThrow(() -> new IllegalStateException("no key for " + relation + ", which was had before"));
        return new RelationKey(relation.tablespace(), relation.relation(), key);
    }

    private void walKeys(WalRangeTable wal) {
        PrincipalKeyHeader header = origin.files()
                .walKeys()
                .flatMap(WalKeyFile::header)
                .map(wrapping::header)
                .orElse(null);
        if (header == null) {
            return;
        }
        WalKeyFile made = WalKeyFile.of(header);
        for (WalEncryptionRange range : wal.ranges()) {
            SecretBytes key = wrapping.key(TdeFiles.WAL_KEYS, PrincipalKeyHeader.Info.SERVER);
            made = made.append(Kind.ENCRYPTED, range.start(), Objects.requireNonNull(range.key()), key, random);
        }
        versions.add(header.version());
        files.put(TdeFiles.WAL_KEYS, made.content());
    }

    /**
     * Removes the file with the version, if a key file from an earlier capture has another version. The server then looks at
     * each file.
     */
    private void dropWrongMarker() {
        origin.files().version().ifPresent(marker -> {
            Set<KeyFileVersion> others = new HashSet<>(versions);
            others.remove(marker.relations());
            others.remove(marker.wal());
            if (!others.isEmpty()) {
                files.remove(TdeFiles.VERSION);
            }
        });
    }
}
