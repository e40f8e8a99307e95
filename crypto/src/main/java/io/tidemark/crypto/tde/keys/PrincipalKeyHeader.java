package io.tidemark.crypto.tde.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.crypto.DamagedTdeFile;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.SecretBytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;

/**
 * The first 320 bytes of each key file. They name the principal key with which the following entries are wrapped, and are
 * signed with it: {@code magic (4) ‖ padding (4) ‖ database (u32) ‖ provider (i32) ‖ seconds (i64) ‖ microseconds (i64) ‖ name
 * (256, padded with NUL) ‖ IV (16) ‖ tag (16)}. The tag covers the bytes from the database to the name. This object keeps all
 * bytes as they were read, even the padding, in which pg_tde leaves arbitrary bytes.
 *
 * <p>Source: pg_tde 2.2.0, {@code TDESignedPrincipalKeyInfo} (src/include/access/pg_tde_keys_common.h).
 */
public final class PrincipalKeyHeader {
    public static final int BYTES = 320;

    private static final int DATABASE = 8;
    private static final int PROVIDER = 12;
    private static final int SECONDS = 16;
    private static final int MICROSECONDS = 24;
    private static final int NAME = 32;
    private static final int NAME_BYTES = 256;
    private static final int IV = 288;
    private static final int TAG = 304;
    private static final long MILLION = 1_000_000;

    private final byte[] content;
    private final KeyFileVersion version;
    private final Info info;

    private PrincipalKeyHeader(byte[] content, KeyFileVersion version, Info info) {
        this.content = content;
        this.version = version;
        this.info = info;
    }

    /** @param letters with which the file must begin */
    static PrincipalKeyHeader read(byte[] content, String letters) {
        if (content.length < KeyFileVersion.MAGIC_BYTES) {
            throw new DamagedTdeFile(content.length, "key file of " + content.length + " bytes, which is truncated");
        }
        KeyFileVersion version = KeyFileVersion.read(content, 0, letters);
        if (content.length < BYTES) {
            throw new DamagedTdeFile(
                    content.length, "key file that ends within its header, which has " + BYTES + " bytes");
        }
        byte[] header = Arrays.copyOf(content, BYTES);
        return new PrincipalKeyHeader(header, version, info(header));
    }

    private static Info info(byte[] header) {
        ByteBuffer fields = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
        long database = Integer.toUnsignedLong(fields.getInt(DATABASE));
        if (database == 0) {
            throw new DamagedTdeFile(DATABASE, "header for database 0, which does not exist");
        }
        if (fields.getInt(PROVIDER) == 0) {
            throw new DamagedTdeFile(PROVIDER, "header with key provider 0, which does not exist");
        }
        long seconds = fields.getLong(SECONDS);
        if (seconds < Instant.MIN.getEpochSecond() || seconds > Instant.MAX.getEpochSecond()) {
            throw new DamagedTdeFile(SECONDS, "header with an impossible date");
        }
        long microseconds = fields.getLong(MICROSECONDS);
        if (microseconds < 0 || microseconds >= MILLION) {
            throw new DamagedTdeFile(MICROSECONDS, "header with " + microseconds + " microseconds of a second");
        }
        String name = new String(Content.text(header, NAME, NAME_BYTES, NAME, "name of the principal key"), UTF_8);
        return new Info(database, fields.getInt(PROVIDER), name, Instant.ofEpochSecond(seconds, 1000 * microseconds));
    }

    /**
     * Returns a new signed header.
     *
     * @param principalKey lent
     * @param random makes the IV of the signature, in which otherwise equal headers differ
     */
    public static PrincipalKeyHeader signed(
            KeyFileVersion version, Info info, SecretBytes principalKey, SecureRandom random) {
        byte[] iv = new byte[PrincipalKeyGcm.IV_BYTES];
        random.nextBytes(iv);
        ByteBuffer header = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        header.put(version.magic()).putInt(0);
        header.putInt((int) info.database()).putInt(info.provider());
        header.putLong(info.created().getEpochSecond()).putLong(info.created().getNano() / 1000);
        header.put(Content.padded(info.name(), NAME_BYTES, "name of a principal key"));
        header.put(iv);
        byte[] content = header.array();
        header.put(PrincipalKeyGcm.seal(principalKey, iv, signedBytes(content), new byte[0]));
        return new PrincipalKeyHeader(content, version, info);
    }

    /**
     * Checks that this key has signed the header. The entries behind the header are then wrapped with it, too.
     *
     * @param principalKey lent
     * @throws KeyMismatch if this is another key, or if the header was changed: the two cannot be told apart
     */
    public void verify(SecretBytes principalKey) {
        byte[] iv = Arrays.copyOfRange(content, IV, TAG);
        byte[] tag = Arrays.copyOfRange(content, TAG, BYTES);
        if (PrincipalKeyGcm.open(principalKey, iv, signedBytes(content), tag).isEmpty()) {
            throw new KeyMismatch("this key has not signed the header that names principal key \"" + info.name()
                    + "\" of provider " + info.provider() + ": another key, or a changed header");
        }
    }

    private static byte[] signedBytes(byte[] header) {
        return Arrays.copyOfRange(header, DATABASE, IV);
    }

    public KeyFileVersion version() {
        return version;
    }

    public Info info() {
        return info;
    }

    /** Returns a copy of the 320 bytes. The last 312 are also the payload of pg_tde's WAL record ADD_PRINCIPAL_KEY. */
    public byte[] content() {
        return content.clone();
    }

    /** Compares all bytes. Two headers for the same key differ in the IV of their signature. */
    @Override
    public boolean equals(Object other) {
        return other instanceof PrincipalKeyHeader header && Arrays.equals(content, header.content);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    @Override
    public String toString() {
        return "PrincipalKeyHeader[" + version + ", " + info + "]";
    }

    /**
     * What a header says about its principal key. Rely on it only after {@link #verify}.
     *
     * @param database the OID of the database whose key this is, or {@link #DEFAULT} or {@link #SERVER}
     * @param provider negative for a global provider, which is in {@code 1664_providers}; positive for one of the database
     * @param name of the key, 1 to 255 bytes; bytes that are no UTF-8 are replaced
     * @param created when the key was made, to the microsecond
     */
    public record Info(long database, int provider, String name, Instant created) {
        /** The OID of pg_default. pg_tde uses it for the default key, which databases without their own key use. */
        public static final long DEFAULT = 1663;
        /** The OID of pg_global. pg_tde uses it for the key that wraps the WAL's keys. */
        public static final long SERVER = 1664;

        public Info {
            if (database < 1 || database > 0xFFFFFFFFL) {
                throw new IllegalArgumentException("invalid database oid: " + database);
            }
            if (provider == 0) {
                throw new IllegalArgumentException("invalid key provider: 0");
            }
            created = created.truncatedTo(ChronoUnit.MICROS);
        }
    }
}
