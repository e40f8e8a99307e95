package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** A principal key of a restored copy, for tests. It signs nothing, and the copy has a default key. */
public final class MadeCopyKey implements CopyKey {
    static final String NAME = "the-copys-key";

    private final Provider written;

    /** Says which provider the WAL writes: the one that has the copy's key, or another one. */
    enum Provider {
        OWN,
        ANOTHER
    }

    public MadeCopyKey() {
        this(Provider.OWN);
    }

    MadeCopyKey(Provider written) {
        this.written = written;
    }

    /** Returns rules for a copy with this key, whose tablespaces stay where the origin had them. */
    public ReplayRules rules() {
        return new ReplayRules(this, FixedKeys.NONE, CreatedTablespaces.AS_RECORDED);
    }

    @Override
    public ByteBuffer addedTo(long database) {
        ByteBuffer key = ByteBuffer.allocate(SegmentRewriter.ADDED_KEY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return key.putInt(0, (int) database).putInt(4, -3).put(24, NAME.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public boolean mayWriteProvider(long database, long place) {
        return written == Provider.ANOTHER && database == TdeRecordSample.DATABASE && place == 1160;
    }

    @Override
    public void requireDefault(Lsn record) {
        // The copy has a default key.
    }
}
