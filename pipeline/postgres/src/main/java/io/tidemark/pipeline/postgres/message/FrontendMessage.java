package io.tidemark.pipeline.postgres.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/** A message from this client to the server. */
public sealed interface FrontendMessage {
    /** Returns the message's bytes. The caller releases them or passes them to the channel. */
    ByteBuf encode(ByteBufAllocator allocator);

    /** The first message of a session: protocol 3.0 and the session's parameters, including {@code user}. */
    record Startup(Map<String, String> parameters) implements FrontendMessage {
        private static final int PROTOCOL_3_0 = 3 << 16;

        public Startup {
            parameters = Map.copyOf(parameters);
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            ByteBuf out = allocator.buffer().writeInt(0).writeInt(PROTOCOL_3_0);
            parameters.forEach((name, value) -> text(text(out, name), value));
            return withLength(out.writeByte(0), 0);
        }
    }

    /** Asks whether the server has TLS. The answer is one byte. */
    record SslRequest() implements FrontendMessage {
        private static final int CODE = 80_877_103;

        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return allocator.buffer(8).writeInt(8).writeInt(CODE);
        }
    }

    /** Cancels what a session is doing. Sent over a connection of its own. */
    record CancelRequest(int processId, HiddenBytes secret) implements FrontendMessage {
        private static final int CODE = 80_877_102;

        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return allocator
                    .buffer(12 + secret.length())
                    .writeInt(12 + secret.length())
                    .writeInt(CODE)
                    .writeInt(processId)
                    .writeBytes(secret.toArray());
        }
    }

    /** A password, either plain or hashed with MD5. */
    record Password(HiddenBytes password) implements FrontendMessage {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return withLength(
                    allocator
                            .buffer()
                            .writeByte('p')
                            .writeInt(0)
                            .writeBytes(password.toArray())
                            .writeByte(0),
                    1);
        }
    }

    record SaslInitialResponse(String mechanism, HiddenBytes data) implements FrontendMessage {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            ByteBuf out = text(allocator.buffer().writeByte('p').writeInt(0), mechanism);
            return withLength(out.writeInt(data.length()).writeBytes(data.toArray()), 1);
        }
    }

    record SaslResponse(HiddenBytes data) implements FrontendMessage {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return withLength(allocator.buffer().writeByte('p').writeInt(0).writeBytes(data.toArray()), 1);
        }
    }

    /** An SQL query or a replication command. */
    record Query(String sql, ServerEncoding encoding) implements FrontendMessage {
        public Query(String sql) {
            this(sql, ServerEncoding.UTF8);
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return withLength(text(allocator.buffer().writeByte('Q').writeInt(0), sql, encoding), 1);
        }
    }

    /**
     * Tells a WAL sender how far its WAL is durable here. The position is given as written, flushed and applied, so that commits wait
     * for the same at every level of synchronous_commit.
     *
     * @param wantsReply whether the server should answer at once, which shows that it is alive
     */
    record StandbyStatus(Lsn written, Lsn flushed, Lsn applied, Instant now, boolean wantsReply)
            implements FrontendMessage {
        private static final Instant EPOCH = Instant.parse("2000-01-01T00:00:00Z");

        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            ByteBuf out = allocator.buffer().writeByte('d').writeInt(0).writeByte('r');
            out.writeLong(written.value()).writeLong(flushed.value()).writeLong(applied.value());
            return withLength(
                    out.writeLong(ChronoUnit.MILLIS.between(EPOCH, now) * 1000).writeBoolean(wantsReply), 1);
        }
    }

    /** Two reports in one write, so that the server reads the second one right after the first. */
    record StandbyStatusPair(StandbyStatus first, StandbyStatus second) implements FrontendMessage {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return Unpooled.wrappedBuffer(first.encode(allocator), second.encode(allocator));
        }
    }

    record CopyDone() implements FrontendMessage {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return allocator.buffer(5).writeByte('c').writeInt(4);
        }
    }

    record Terminate() implements FrontendMessage {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator) {
            return allocator.buffer(5).writeByte('X').writeInt(4);
        }
    }

    /** The server compares the names of a startup message byte by byte, and they need not be UTF-8. */
    private static ByteBuf text(ByteBuf out, String text) {
        return text(out, text, ServerEncoding.SQL_ASCII);
    }

    private static ByteBuf text(ByteBuf out, String text, ServerEncoding encoding) {
        if (text.indexOf('\0') >= 0) {
            out.release();
            throw new IllegalArgumentException("a text with a NUL is not allowed in the protocol");
        }
        return out.writeBytes(encoding.encode(text)).writeByte(0);
    }

    private static ByteBuf withLength(ByteBuf out, int at) {
        return out.setInt(at, out.readableBytes() - at);
    }
}
