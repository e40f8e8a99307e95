package io.tidemark.pipeline.postgres;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.message.BackendMessage;
import io.tidemark.pipeline.postgres.message.FrontendMessage;
import io.tidemark.pipeline.postgres.wire.Wire;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import reactor.core.publisher.Flux;

/**
 * The answer to one START_REPLICATION: the WAL of a timeline from a position on. Source: PostgreSQL 17, Streaming Replication
 * Protocol. For one subscription.
 */
public final class WalStream {
    /** The server says nothing while it is quiet, so the caller must {@link #ping} it more often than this. */
    public static final Duration SILENCE = Duration.ofSeconds(20);

    private static final int DATA_HEADER_BYTES = 24;
    private static final int KEEPALIVE_BYTES = 17;

    private final Wire wire;
    private final String command;
    private Lsn next;
    private volatile boolean copying;

    /**
     * One message of the stream.
     *
     * @param wal continues the WAL of the messages before it; it is empty if the server only shows that it is alive
     * @param wantsReply whether the server waits for a report, as it does before it shuts down
     */
    public record Message(ByteBuffer wal, boolean wantsReply) {}

    WalStream(Wire wire, String command, Lsn start) {
        this.wire = wire;
        this.command = command;
        this.next = start;
    }

    /**
     * Emits the messages, the first one as soon as the stream has begun. They are read only when asked for. Completes if the server has
     * left the timeline and has sent all of it. Fails with SQLSTATE 58P01 if the server no longer has the WAL, and when it shuts down.
     */
    public Flux<Message> messages() {
        return wire.exchange("START_REPLICATION", new FrontendMessage.Query(command), SILENCE, SILENCE)
                .handle((message, sink) -> {
                    if (message instanceof BackendMessage.CopyData copied) {
                        try {
                            sink.next(read(copied.data()));
                        } finally {
                            copied.discard();
                        }
                    } else if (message instanceof BackendMessage.CopyOutResponse) {
                        copying = true;
                        sink.next(new Message(ByteBuffer.allocate(0), /* wantsReply= */ true));
                    } else if (message instanceof BackendMessage.CopyDone) {
                        copying = false;
                        wire.send(new FrontendMessage.CopyDone());
                    }
                });
    }

    private Message read(ByteBuf data) {
        byte type = data.isReadable() ? data.readByte() : 0;
        if (type == 'k' && data.readableBytes() == KEEPALIVE_BYTES) {
            return new Message(ByteBuffer.allocate(0), data.getBoolean(data.writerIndex() - 1));
        }
        if (type != 'w' || data.readableBytes() < DATA_HEADER_BYTES) {
            throw violation("CopyData of type 0x" + Integer.toHexString(type & 0xff) + " with " + data.readableBytes()
                    + " bytes");
        }
        Lsn start = new Lsn(data.getLong(data.readerIndex()));
        if (!start.equals(next)) {
            throw violation("received WAL at " + start + ", expected " + next + "");
        }
        byte[] wal = ByteBufUtil.getBytes(data.skipBytes(DATA_HEADER_BYTES));
        next = start.plus(wal.length);
        return new Message(ByteBuffer.wrap(wal), /* wantsReply= */ false);
    }

    private PostgresFailed violation(String what) {
        return new PostgresFailed(
                "the WAL stream from " + wire.where() + " does not follow PostgreSQL's protocol: " + what);
    }

    /** Whether the stream has begun, and the server has not ended it. */
    public boolean isCopying() {
        return copying;
    }

    /** Tells the server that all WAL before a position is durable. The slot advances, and commits that wait for it return. */
    public void report(Lsn durable, Instant now) {
        send(new FrontendMessage.StandbyStatus(durable, durable, durable, now, /* wantsReply= */ false));
    }

    /** Does the same, and asks for an answer. */
    public void ping(Lsn durable, Instant now) {
        send(new FrontendMessage.StandbyStatus(durable, durable, durable, now, /* wantsReply= */ true));
    }

    /**
     * Tells the server what is written, but no flush position, and asks for an answer. The server never makes such a client its synchronous
     * standby, and does not advance its slot.
     */
    public void pingAside(Lsn written, Instant now) {
        send(aside(written, now));
    }

    /**
     * Advances the slot, and then does the same as {@link #pingAside}. The client may be the synchronous standby for that instant, so commits up
     * to {@code flushed} and {@code applied} may return.
     */
    public void advanceAside(Lsn written, Lsn flushed, Lsn applied, Instant now) {
        // The server would skip an invalid position when it looks for the lowest one of its standbys.
        send(new FrontendMessage.StandbyStatusPair(
                new FrontendMessage.StandbyStatus(
                        flushed, flushed, applied.isValid() ? applied : new Lsn(1), now, /* wantsReply= */ false),
                aside(written, now)));
    }

    private static FrontendMessage.StandbyStatus aside(Lsn written, Instant now) {
        return new FrontendMessage.StandbyStatus(written, Lsn.INVALID, Lsn.INVALID, now, /* wantsReply= */ true);
    }

    private void send(FrontendMessage message) {
        if (copying) {
            wire.send(message);
        }
    }
}
