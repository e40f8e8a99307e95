package io.tidemark.pipeline.restore.tde;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.tde.TdeFiles;
import io.tidemark.pipeline.tde.replay.ReplayRewrite;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The two ways to wrap the keys of a restored server. */
final class PrincipalWrapping {
    private PrincipalWrapping() {}

    /**
     * Keeps the origin's principal keys.
     *
     * @param keys lent, by the names of the files that need one
     */
    static NewKeyFiles.Wrapping origins(Map<String, FetchedKey> keys, NewKeyFiles.Keep keep) {
        return new NewKeyFiles.Wrapping() {
            @Override
            public PrincipalKeyHeader header(PrincipalKeyHeader origins) {
                return origins;
            }

            @Override
            public SecretBytes key(String file) {
                return requireNonNull(keys.get(file), file).bytes();
            }

            @Override
            public NewKeyFiles.Keep keep() {
                return keep;
            }

            @Override
            public Map<String, byte[]> more() {
                return Map.of();
            }
        };
    }

    /**
     * Wraps all keys with another principal key, which also becomes the default key. A database that gets its first principal
     * key in the WAL needs a default key, even if that WAL record cannot be rewritten.
     *
     * @param key lent
     * @param version the version of the relations' key files on the server
     * @param through the timeline that is replayed. Its records about the origin's keys have no effect on this server
     */
    static NewKeyFiles.Wrapping under(
            NewPrincipalKey key,
            NewPrincipalKey.Placed placed,
            KeyFileVersion version,
            TimelineId through,
            Instant now,
            SecureRandom random) {
        return new NewKeyFiles.Wrapping() {
            @Override
            public PrincipalKeyHeader header(PrincipalKeyHeader origins) {
                return PrincipalKeyHeader.signed(
                        origins.version(),
                        key.info(origins.info().database(), placed.provider(), now),
                        key.fetched().bytes(),
                        random);
            }

            private PrincipalKeyHeader defaults(KeyFileVersion version) {
                return PrincipalKeyHeader.signed(
                        version,
                        key.info(PrincipalKeyHeader.Info.DEFAULT, placed.provider(), now),
                        key.fetched().bytes(),
                        random);
            }

            @Override
            public SecretBytes key(String file) {
                return key.fetched().bytes();
            }

            @Override
            public NewKeyFiles.Keep keep() {
                return NewKeyFiles.Keep.WRAPPED_ANEW;
            }

            @Override
            public Map<String, byte[]> more() {
                ReplayRewrite rewrite = new ReplayRewrite(
                        placed.provider().name(),
                        placed.file().place(placed.provider()),
                        ReplayRewrite.Header.of(defaults(KeyFileVersion.TDE_4)),
                        through);
                RelationKeyFile none = RelationKeyFile.of(
                        defaults(version), List.of(), key.fetched().bytes(), random);
                return Map.of(
                        TdeFiles.providersName(PrincipalKeyHeader.Info.SERVER),
                        placed.file().content(),
                        TdeFiles.relationKeysName(PrincipalKeyHeader.Info.DEFAULT),
                        none.content(),
                        ReplayRewrite.FILE,
                        rewrite.content());
            }
        };
    }
}
