package io.tidemark.pipeline.keys.tde.replay;

import com.google.gson.JsonObject;
import io.tidemark.crypto.DamagedTdeFile;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.UnknownTdeVersion;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.wal.CopyKey;
import io.tidemark.pipeline.postgres.wal.SegmentRewriter;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Says that the keys of a restored copy are encrypted with another principal key than those of the origin, so that its WAL must
 * be rewritten before replay. A restore writes this into the copy as {@code pg_tde/tidemark.json}, a file that pg_tde ignores.
 * Not secret.
 * <pre>{"format":1,"principalKey":{"provider":"kms","at":38280,"key":"copy","header":"544445…"},"through":"00000001"}</pre>
 *
 * @param provider pg_tde's name for the global key provider, in the copy
 * @param at offset of this provider in the copy's file {@code 1664_providers}. A record that writes to this place would replace
 *     the provider.
 * @param header of a key file, signed with the principal key. Later records need the key, but replay may remove every key file
 *     of the copy.
 * @param through the timeline that is recovered. WAL of later timelines comes from the copy itself and stays unchanged.
 */
public record ReplayRewrite(String provider, int at, Header header, TimelineId through) {
    /** Name of the file in {@code pg_tde/}. */
    public static final String FILE = "tidemark.json";

    private static final int FORMAT = 1;
    /**
     * Each of the two names has at most 383 bytes, of which JSON may write each in six characters. The header has 320 bytes, in
     * hex.
     */
    private static final int MAX_BYTES = 1 << 13;

    /** The header of a key file. Two headers are equal if all their bytes are. */
    public static final class Header {
        private final String hex;
        private final PrincipalKeyHeader signed;

        private Header(String hex) {
            this.hex = hex;
            this.signed = RelationKeyFile.read(ByteBuffer.wrap(HexFormat.of().parseHex(hex)))
                    .header()
                    .orElseThrow(() -> new IllegalArgumentException("an empty header"));
        }

        /** @param signed header of a file with keys of relations */
        public static Header of(PrincipalKeyHeader signed) {
            return new Header(HexFormat.of().formatHex(signed.content()));
        }

        public PrincipalKeyHeader signed() {
            return signed;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Header header && header.hex.equals(hex);
        }

        @Override
        public int hashCode() {
            return hex.hashCode();
        }

        @Override
        public String toString() {
            return signed.toString();
        }
    }

    /**
     * Reads the file in a data directory; empty if it is missing, so that the WAL stays unchanged. Blocks.
     *
     * @throws IntegrityFailed for a damaged file
     * @throws NotInThisVersion for an unknown format
     */
    public static Optional<ReplayRewrite> read(Path dataDirectory) {
        Path file = dataDirectory.resolve(TdeFiles.DIRECTORY).resolve(FILE);
        return ReplayFile.read(file, MAX_BYTES, FORMAT, fields -> of(file.toString(), fields));
    }

    /** @param utf8 the file's bytes, lent */
    public static ReplayRewrite parse(String where, ByteBuffer utf8) {
        return ReplayFile.parse(where, utf8, FORMAT, fields -> of(where, fields));
    }

    private static ReplayRewrite of(String where, JsonFields fields) {
        try {
            JsonFields principal = fields.object("principalKey");
            String key = principal.text("key");
            ReplayRewrite found = new ReplayRewrite(
                    principal.text("provider"),
                    (int) principal.whole("at", 0, Integer.MAX_VALUE),
                    new Header(principal.text("header", "[0-9a-f]+")),
                    ReplayFile.through(fields));
            principal.requireNothingElse();
            if (!key.equals(found.key())) {
                throw new IntegrityFailed(where + " has a header of key \"" + found.key() + "\" for \"" + key + "\"");
            }
            return found;
        } catch (DamagedTdeFile | UnknownTdeVersion damaged) {
            throw new IntegrityFailed(where + ": " + damaged.getMessage(), damaged);
        }
    }

    /** Returns the name of the principal key at its provider. */
    public String key() {
        return header.signed().info().name();
    }

    /** Returns the bytes of the file. */
    public byte[] content() {
        JsonObject principal = new JsonObject();
        principal.addProperty("provider", provider);
        principal.addProperty("at", at);
        principal.addProperty("key", key());
        principal.addProperty("header", header.hex);
        JsonObject json = new JsonObject();
        json.addProperty("format", FORMAT);
        json.add("principalKey", principal);
        json.addProperty("through", through.toString());
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Whether a segment of this timeline must be rewritten. */
    public boolean concerns(TimelineId timeline) {
        return timeline.compareTo(through) <= 0;
    }

    /** Does what {@link CopyKey} describes, but without the key. */
    public boolean mayWriteProvider(long database, long place) {
        return database != PrincipalKeyHeader.Info.SERVER || Math.abs(place - at) >= ProviderFile.RECORD_BYTES;
    }

    /**
     * Returns the copy's principal key for use in WAL records.
     *
     * @param copy its key files
     * @param principalKey lent as long as the result is used
     * @param random for the IVs of signatures
     */
    public CopyKey key(TdeFiles copy, SecretBytes principalKey, SecureRandom random) {
        return new CopyKey() {
            @Override
            public ByteBuffer addedTo(long database) {
                PrincipalKeyHeader.Info own = header.signed().info();
                PrincipalKeyHeader.Info info =
                        new PrincipalKeyHeader.Info(database, own.provider(), own.name(), own.created());
                byte[] signed = PrincipalKeyHeader.signed(header.signed().version(), info, principalKey, random)
                        .content();
                int data = signed.length - SegmentRewriter.ADDED_KEY_BYTES;
                return ByteBuffer.wrap(signed, data, SegmentRewriter.ADDED_KEY_BYTES)
                        .slice();
            }

            @Override
            public boolean mayWriteProvider(long database, long place) {
                return ReplayRewrite.this.mayWriteProvider(database, place);
            }

            @Override
            public void requireDefault(Lsn record) {
                if (copy.relationKeys(PrincipalKeyHeader.Info.DEFAULT)
                        .flatMap(RelationKeyFile::header)
                        .isEmpty()) {
                    throw new NotInThisVersion(
                            "pg_tde's record at " + record
                                    + " gives a database its first principal key and goes on in the next segment: it"
                                    + " cannot be rewritten, and the restored copy has no default key instead",
                            "restore without --principal-key, and change the key afterwards");
                }
            }
        };
    }
}
