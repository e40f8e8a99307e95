package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.crypto.tde.wal.WalEncryptionRange.Encryption;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads internal keys as lines of JSON, the content of {@code tde-keys/} objects: first the ranges of WAL, then the
 * relations, both in their order. The same keys always give the same bytes.
 */
public final class InternalKeyLines {
    /** Every line is shorter, even with a key of 32 bytes and the longest numbers. */
    private static final int LINE_BYTES = 320;

    private static final String HEX_16 = "[0-9a-f]{32}";
    private static final String HEX_16_OR_32 = "[0-9a-f]{32}([0-9a-f]{32})?";

    private InternalKeyLines() {}

    /** Returns the lines, which are secret: the caller must wipe them. */
    public static byte[] write(InternalKeys keys) {
        int lines = keys.wal().ranges().size() + keys.relations().size();
        ByteBuffer text = ByteBuffer.allocate(Math.multiplyExact(lines, LINE_BYTES));
        try {
            for (WalEncryptionRange range : keys.wal().ranges()) {
                put(
                        text,
                        "{\"kind\":\"wal\",\"timeline\":\"" + range.start().timeline() + "\",\"start\":\""
                                + range.start().lsn() + "\",\"type\":\""
                                + (range.encryption() == Encryption.PLAIN ? "plain" : "encrypted") + "\"");
                put(text, range.key());
            }
            for (RelFileLocator relation : new TreeSet<>(keys.relations())) {
                put(
                        text,
                        "{\"kind\":\"relation\",\"tablespace\":" + relation.tablespace() + ",\"database\":"
                                + relation.database() + ",\"relation\":" + relation.relation());
                put(text, keys.relation(relation).orElseThrow());
            }
            return Arrays.copyOf(text.array(), text.position());
        } finally {
            Arrays.fill(text.array(), (byte) 0);
        }
    }

    private static void put(ByteBuffer text, String ascii) {
        text.put(ascii.getBytes(StandardCharsets.US_ASCII));
    }

    private static void put(ByteBuffer text, @Nullable InternalKey key) {
        if (key != null) {
            put(text, ",\"cipher\":\"" + key.cipher() + "\",\"key\":\"");
            byte[] bytes = key.key().copy(KeyAccess.insecure());
            try {
                for (byte b : bytes) {
                    text.put((byte) HexFormat.of().toHighHexDigit(b))
                            .put((byte) HexFormat.of().toLowHexDigit(b));
                }
            } finally {
                Arrays.fill(bytes, (byte) 0);
            }
            put(text, "\",\"iv\":\"" + HexFormat.of().formatHex(key.baseIv()) + "\"");
        }
        put(text, "}\n");
    }

    /**
     * @param where the object, for messages, which never contain any of its content
     * @param text lent
     * @return given
     */
    @SuppressWarnings("UnusedException") // its message may quote a key
    public static InternalKeys read(String where, ByteBuffer text) {
        List<WalEncryptionRange> ranges = new ArrayList<>();
        Map<RelFileLocator, InternalKey> relations = new HashMap<>();
        int line = 0;
        try {
            while (text.hasRemaining()) {
                line++;
                JsonFields fields = JsonFields.parse("line", nextLine(text));
                if (fields.text("kind").equals("wal")) {
                    ranges.add(range(fields));
                } else {
                    relation(fields, relations);
                }
                fields.requireNothingElse();
            }
        } catch (IllegalArgumentException refused) {
            new InternalKeys(WalRangeTable.of(ranges), relations).close();
            throw new IntegrityFailed(where + ": line " + line + " is not an internal key of pg_tde");
        }
        return new InternalKeys(WalRangeTable.of(ranges), relations);
    }

    private static ByteBuffer nextLine(ByteBuffer text) {
        int end = text.position();
        while (end < text.limit() && text.get(end) != '\n') {
            end++;
        }
        ByteBuffer line = text.slice(text.position(), end - text.position());
        text.position(Math.min(end + 1, text.limit()));
        return line;
    }

    private static WalEncryptionRange range(JsonFields fields) {
        WalLocation start = new WalLocation(TimelineId.parse(fields.text("timeline")), Lsn.parse(fields.text("start")));
        if (fields.text("type", "plain|encrypted").equals("plain")) {
            return WalEncryptionRange.plain(start);
        }
        // There is no key if the server's principal key was not available when the capture was made.
        return new WalEncryptionRange(start, Encryption.ENCRYPTED, fields.has("key") ? key(fields) : null);
    }

    private static void relation(JsonFields fields, Map<RelFileLocator, InternalKey> relations) {
        fields.text("kind", "relation");
        RelFileLocator relation = new RelFileLocator(
                fields.whole("tablespace", 1, 0xFFFFFFFFL),
                fields.whole("database", 0, 0xFFFFFFFFL),
                fields.whole("relation", 1, 0xFFFFFFFFL));
        if (relations.containsKey(relation)) {
            throw new IllegalArgumentException("relation " + relation + " twice");
        }
        relations.put(relation, key(fields));
    }

    private static InternalKey key(JsonFields fields) {
        String cipher = fields.text("cipher", "aes_(128|256)");
        byte[] bytes = HexFormat.of().parseHex(fields.text("key", HEX_16_OR_32));
        try (SecretBytes secret = SecretBytes.copyOf(bytes)) {
            InternalKey key = InternalKey.of(secret, HexFormat.of().parseHex(fields.text("iv", HEX_16)));
            if (!key.cipher().toString().equals(cipher)) {
                key.close();
                throw new IllegalArgumentException("a key of another length than its cipher's");
            }
            return key;
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }
}
