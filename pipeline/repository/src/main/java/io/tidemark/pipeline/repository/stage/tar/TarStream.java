package io.tidemark.pipeline.repository.stage.tar;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a tar archive from buffers that may be cut anywhere. The archive is {@code (header 512 ‖ content ‖ zeros up to a
 * multiple of 512)… ‖ two blocks of zeros}. Holds at most one header. Not for several threads at a time.
 */
public final class TarStream {
    private static final int BLOCK = TarEntry.HEADER_BYTES;
    private static final int END_BYTES = 2 * BLOCK;
    /** Other programs fill their last record with zeros up to this length. */
    private static final int MAX_END_BYTES = 20 * BLOCK;

    private final String where;
    private final ByteBuffer header = ByteBuffer.allocate(BLOCK);
    private State state = State.HEADER;
    private long contentLeft;
    private int paddingLeft;
    private long endBytes;
    private @Nullable TarEntry current;

    private enum State {
        HEADER,
        CONTENT,
        PADDING,
        END
    }

    /** The next thing in the bytes that were given. */
    public enum Found {
        /** A member begins; {@link #entry} returns it. */
        ENTRY,
        /** The buffer has content of the member; {@link #contentIn} says how much. */
        CONTENT,
        /** The buffer is used up. */
        NOTHING
    }

    /** @param where name of the archive, for messages */
    public TarStream(String where) {
        this.where = where;
    }

    /**
     * Reads on to the next member or to its content. After {@link Found#CONTENT}, the caller takes {@link #contentIn} bytes out
     * of the buffer and reports this with {@link #took}.
     *
     * @param in lent; its position moves
     * @throws IntegrityFailed if this is no archive
     */
    public Found next(ByteBuffer in) {
        while (in.hasRemaining()) {
            switch (state) {
                case HEADER -> {
                    if (headerEnded(in)) {
                        return Found.ENTRY;
                    }
                }
                case CONTENT -> {
                    return Found.CONTENT;
                }
                case PADDING -> skipPadding(in);
                case END -> requireZeros(in, in.remaining());
            }
        }
        return Found.NOTHING;
    }

    /** Returns the member that is being read. */
    public TarEntry entry() {
        if (current == null) {
            throw new IllegalStateException("no member of " + where + " has begun");
        }
        return current;
    }

    /** Returns how many bytes of the buffer are content of the member. */
    public int contentIn(ByteBuffer in) {
        return (int) Math.min(contentLeft, in.remaining());
    }

    public void took(int length) {
        contentLeft -= length;
        if (contentLeft == 0) {
            state = paddingLeft > 0 ? State.PADDING : State.HEADER;
        }
    }

    /** @throws IntegrityFailed if the end of the archive is missing */
    public void requireEnd() {
        if (state != State.END || endBytes < END_BYTES) {
            throw new IntegrityFailed(where + " ends in the middle");
        }
    }

    private boolean headerEnded(ByteBuffer in) {
        int length = Math.min(header.remaining(), in.remaining());
        header.put(in.slice().limit(length));
        in.position(in.position() + length);
        if (header.hasRemaining()) {
            return false;
        }
        header.flip();
        if (isZero(header)) {
            endBytes = BLOCK;
            state = State.END;
            return false;
        }
        TarEntry entry = TarEntry.parse(header, where);
        header.clear();
        current = entry;
        contentLeft = entry.size();
        paddingLeft = (int) (-contentLeft & (BLOCK - 1));
        state = contentLeft > 0 ? State.CONTENT : State.HEADER;
        return true;
    }

    private void skipPadding(ByteBuffer in) {
        int length = Math.min(paddingLeft, in.remaining());
        in.position(in.position() + length);
        paddingLeft -= length;
        if (paddingLeft == 0) {
            state = State.HEADER;
        }
    }

    private void requireZeros(ByteBuffer in, int length) {
        if (endBytes + length > MAX_END_BYTES || !isZero(in.slice().limit(length))) {
            throw new IntegrityFailed(where + " goes on after its end");
        }
        in.position(in.position() + length);
        endBytes += length;
    }

    private static boolean isZero(ByteBuffer bytes) {
        for (int i = bytes.position(); i < bytes.limit(); i++) {
            if (bytes.get(i) != 0) {
                return false;
            }
        }
        return true;
    }
}
