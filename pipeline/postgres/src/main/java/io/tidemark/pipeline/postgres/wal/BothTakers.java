package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Passes all records to two takers, one after the other. */
final class BothTakers implements RecordTaker {
    private final RecordTaker one;
    private final RecordTaker other;
    private Interest ofOne = Interest.END;
    private Interest ofOther = Interest.END;

    BothTakers(RecordTaker one, RecordTaker other) {
        this.one = one;
        this.other = other;
    }

    @Override
    public Interest reaches(WalPageHeader page, long remaining) {
        ofOne = one.reaches(page, remaining);
        ofOther = other.reaches(page, remaining);
        return joined();
    }

    @Override
    public Interest begins(WalPageHeader page, Lsn start, ByteBuffer header) {
        ofOne = one.begins(page, start, header);
        ofOther = other.begins(page, start, header);
        return joined();
    }

    private Interest joined() {
        return ofOne == Interest.BYTES ? ofOne : ofOther;
    }

    @Override
    public void take(ByteBuffer bytes) {
        int from = bytes.position();
        if (ofOne == Interest.BYTES) {
            one.take(bytes);
            bytes.position(from);
        }
        if (ofOther == Interest.BYTES) {
            other.take(bytes);
        }
    }

    @Override
    public @Nullable String ends(Lsn end) {
        String problem = one.ends(end);
        String next = other.ends(end);
        return problem == null ? next : problem;
    }

    @Override
    public void forget() {
        one.forget();
        other.forget();
    }

    @Override
    public void cut(int length, int xid) {
        one.cut(length, xid);
        other.cut(length, xid);
    }
}
