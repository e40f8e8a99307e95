package io.tidemark.pipeline.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** pg_tde's records about principal keys and key providers, as a server writes them. */
public enum TdeRecordSample {
    ADD_KEY(TdeOperation.ADD_PRINCIPAL_KEY, 312),
    ROTATE_KEY(TdeOperation.ROTATE_PRINCIPAL_KEY, 264),
    WRITE_PROVIDER(TdeOperation.WRITE_KEY_PROVIDER, 1176),
    INSTALL_EXTENSION(TdeOperation.INSTALL_EXTENSION, 4),
    DELETE_KEY(TdeOperation.DELETE_PRINCIPAL_KEY, 4);

    public static final int DATABASE = 16_500;
    public static final String KEY = "the-origins-key";

    private final int operation;
    private final int dataBytes;

    TdeRecordSample(int operation, int dataBytes) {
        this.operation = operation;
        this.dataBytes = dataBytes;
    }

    /** Adds the record to the log. */
    public Lsn in(MadeWal made) {
        return made.record(RmgrId.TDE.number(), operation, data());
    }

    /**
     * Makes a log of six records. The third is this one, and the fifth is a key rotation.
     *
     * @param border position of the end of a page or segment
     * @param bytes number of the record's bytes before the border; with 0 it begins after the border
     */
    MadeWal before(int border, int bytes) {
        return before(MadeWal.ofDefaults(), border, bytes);
    }

    /** @param made a log without records */
    private MadeWal before(MadeWal made, int border, int bytes) {
        made.record(0, 0x20, new byte[100]);
        int begin = (made.bytes().length + 7) & ~7;
        // Subtract the record's own headers and those of the pages that it crosses.
        int room = border - bytes - begin - (border / WalPageHeader.PAGE_BYTES - 1) * 24 - 29;
        made.record(0, 0x20, new byte[room]);
        Lsn start = in(made);
        assertThat(made.at(start)).isEqualTo(bytes > 0 ? border - bytes : border + (border == 1 << 20 ? 40 : 24));
        made.record(10, 0x30, new byte[300]);
        ROTATE_KEY.in(made);
        made.record(10, 0x30, new byte[20]);
        return made;
    }

    /** Returns two whole segments, the first of which begins at 0/100000. So many bytes of this record are in the first one. */
    public List<byte[]> acrossSegments(int bytes) {
        return acrossSegments(17, bytes);
    }

    /** @param major version of the server */
    public List<byte[]> acrossSegments(int major, int bytes) {
        MadeWal made = before(MadeWal.of(1 << 20, 8192, major), 1 << 20, bytes);
        made.switched();
        byte[] both = made.bytes();
        return List.of(Arrays.copyOf(both, 1 << 20), Arrays.copyOfRange(both, 1 << 20, both.length));
    }

    int recordBytes() {
        return RecordHeader.BYTES + (dataBytes < 256 ? 2 : 5) + dataBytes;
    }

    private byte[] data() {
        ByteBuffer data = ByteBuffer.allocate(dataBytes).order(ByteOrder.LITTLE_ENDIAN);
        data.putInt(0, DATABASE);
        switch (this) {
            case ADD_KEY -> {
                byte[] signature = new byte[32];
                new Random(dataBytes).nextBytes(signature);
                data.putInt(4, -1).putLong(8, 1_700_000_000).putLong(16, 17);
                data.put(24, KEY.getBytes(StandardCharsets.US_ASCII)).put(280, signature);
            }
            case ROTATE_KEY -> data.putInt(4, -1).put(8, KEY.getBytes(StandardCharsets.US_ASCII));
            case WRITE_PROVIDER -> {
                data.putLong(8, 1160).putInt(16, -2).put(20, "another-kms".getBytes(StandardCharsets.US_ASCII));
                data.put(148, "{\"path\":\"/secret/place\"}".getBytes(StandardCharsets.US_ASCII))
                        .putInt(1172, 1);
            }
            case INSTALL_EXTENSION, DELETE_KEY -> {}
        }
        return data.array();
    }
}
