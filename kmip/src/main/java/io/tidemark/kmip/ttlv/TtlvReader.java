package io.tidemark.kmip.ttlv;

import io.netty.buffer.ByteBuf;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a whole message into items. Every announced length is compared with the limits and with the enclosing structure before
 * memory is taken for it. Open structures are kept in arrays and not on the thread's stack, so deep nesting cannot cause a
 * stack overflow.
 *
 * <p>Unknown tags and enumeration values are kept. Unknown types are refused. Immutable, and usable from any thread.
 */
public final class TtlvReader {
    private static final int ALIGNMENT = 8;

    private final TtlvLimits limits;
    private final Padding padding;

    /** The bytes that are accepted between a value and the next multiple of 8. */
    public enum Padding {
        /** Any bytes, because they have no meaning. */
        ANY,
        /** Only zeros, as the specification demands. Then a message that was read can be written again as the same bytes. */
        ZEROS
    }

    public TtlvReader(TtlvLimits limits) {
        this(limits, Padding.ANY);
    }

    public TtlvReader(TtlvLimits limits, Padding padding) {
        this.limits = limits;
        this.padding = padding;
    }

    /**
     * Reads the one item that fills the buffer between its reader index and its writer index. The buffer is lent and not
     * changed. Byte strings share its memory, so they must not be used after its release.
     *
     * @throws MalformedMessage with the item, the offset and the broken rule
     */
    public TtlvItem read(ByteBuf in) {
        if (in.readableBytes() > limits.frameBytes()) {
            throw MalformedMessage.of(
                    "a message of %d bytes, and %d are the most that one may have",
                    in.readableBytes(), limits.frameBytes());
        }
        return new Walk(in).read();
    }

    /** Reads a message: a structure with the expected tag. */
    public Structure readMessage(ByteBuf in, Tag expected) {
        if (in.readableBytes() < Frame.HEADER_BYTES) {
            throw MalformedMessage.of("a message of %d bytes has no header", in.readableBytes());
        }
        int announced = Frame.length(in, expected, limits).orElseThrow();
        if (announced != in.readableBytes()) {
            throw MalformedMessage.of("%d bytes hold a message that says it has %d", in.readableBytes(), announced);
        }
        return (Structure) read(in);
    }

    /** The state of one call of {@link #read}. */
    private final class Walk {
        private final ByteBuf in;
        private final int start;

        /** The open structures. Level 0 is the buffer itself, which has one child. */
        private final Tag[] tags = new Tag[limits.depth() + 1];

        private final int[] ends = new int[limits.depth() + 1];
        private final List<List<TtlvItem>> children = new ArrayList<>();

        private int level;
        private int at;
        private int items;

        Walk(ByteBuf in) {
            this.in = in;
            this.start = in.readerIndex();
            this.at = start;
            this.ends[0] = in.writerIndex();
            children.add(new ArrayList<>(1));
        }

        TtlvItem read() {
            do {
                readItem();
                while (level > 0 && at == ends[level]) {
                    close();
                }
            } while (level > 0);
            if (at != ends[0]) {
                throw MalformedMessage.of(
                        "%d bytes follow the message, which ends at offset %d", ends[0] - at, offset());
            }
            return children.get(0).get(0);
        }

        private void readItem() {
            int room = ends[level] - at;
            if (room < Frame.HEADER_BYTES) {
                throw MalformedMessage.of(
                        "%d bytes at offset %d are not an item: its header alone has %d",
                        room, offset(), Frame.HEADER_BYTES);
            }
            Tag tag = new Tag(in.getUnsignedMedium(at));
            ItemType type = ItemType.of(in.getUnsignedByte(at + 3));
            if (type == null) {
                throw MalformedMessage.of(
                        "%s at offset %d is of unknown type 0x%02X: types are 0x01 to 0x%02X",
                        tag, offset(), in.getUnsignedByte(at + 3), ItemType.DATE_TIME_EXTENDED.code());
            }
            int length = checkedLength(tag, type, in.getUnsignedInt(at + 4), room - Frame.HEADER_BYTES);
            if (++items > limits.items()) {
                throw MalformedMessage.of("more than %d items in a message, at offset %d", limits.items(), offset());
            }
            at += Frame.HEADER_BYTES;
            if (type == ItemType.STRUCTURE) {
                open(tag, length);
            } else {
                children.get(level).add(value(tag, type, length));
                at += length;
                skipPadding(tag, length);
            }
        }

        /** Returns the length of the value if it suits the type and the item fits into the enclosing structure. */
        private int checkedLength(Tag tag, ItemType type, long length, int room) {
            if (length + padding(length) > room) {
                throw MalformedMessage.of(
                        "%s at offset %d announces %d bytes, and %d are left in the enclosing structure",
                        tag, offset(), length, room);
            }
            int fixed = type.fixedLength();
            boolean fits = switch (type) {
                case STRUCTURE -> length % ALIGNMENT == 0;
                case BIG_INTEGER -> length >= ALIGNMENT && length % ALIGNMENT == 0;
                default -> fixed == 0 || length == fixed;
            };
            if (!fits) {
                throw MalformedMessage.of(
                        "%s at offset %d has a length of %d, which no %s has: %s",
                        tag, offset(), length, type, fixed == 0 ? "multiples of 8" : Integer.toString(fixed));
            }
            int most = most(type);
            if (length > most) {
                throw MalformedMessage.of(
                        "%s at offset %d announces %d bytes, and %d are the most that a %s may have",
                        tag, offset(), length, most, type);
            }
            return (int) length;
        }

        private int most(ItemType type) {
            return switch (type) {
                case TEXT_STRING -> limits.textBytes();
                case BIG_INTEGER -> limits.bigIntegerBytes();
                default -> limits.frameBytes();
            };
        }

        private void open(Tag tag, int length) {
            if (level == limits.depth()) {
                throw MalformedMessage.of(
                        "structures within each other at offset %d, deeper than %d", offset(), limits.depth());
            }
            level++;
            tags[level] = tag;
            ends[level] = at + length;
            children.add(new ArrayList<>());
        }

        private void close() {
            Structure done = new Structure(tags[level], children.remove(level));
            level--;
            children.get(level).add(done);
        }

        private TtlvItem value(Tag tag, ItemType type, int length) {
            return switch (type) {
                case INTEGER -> new TtlvItem.IntegerItem(tag, in.getInt(at));
                case LONG_INTEGER -> new TtlvItem.LongIntegerItem(tag, in.getLong(at));
                case BIG_INTEGER -> new TtlvItem.BigIntegerItem(tag, new BigInteger(copy(length)));
                case ENUMERATION -> new TtlvItem.Enumeration(tag, in.getInt(at));
                case BOOLEAN -> new TtlvItem.BooleanItem(tag, bool(tag, in.getLong(at)));
                case TEXT_STRING -> TextString.ofBytes(tag, copy(length));
                case BYTE_STRING -> new ByteString(tag, in.slice(at, length));
                case DATE_TIME -> new TtlvItem.DateTime(tag, in.getLong(at));
                case INTERVAL -> new TtlvItem.Interval(tag, in.getUnsignedInt(at));
                case DATE_TIME_EXTENDED -> new TtlvItem.DateTimeExtended(tag, in.getLong(at));
                case STRUCTURE -> throw new IllegalStateException("a structure is opened, not read");
            };
        }

        private boolean bool(Tag tag, long value) {
            if (value != 0 && value != 1) {
                throw MalformedMessage.of("%s at offset %d is neither true nor false", tag, offset());
            }
            return value == 1;
        }

        private byte[] copy(int length) {
            byte[] copy = new byte[length];
            in.getBytes(at, copy);
            return copy;
        }

        private void skipPadding(Tag tag, int length) {
            for (int left = padding(length); left > 0; left--) {
                if (padding == Padding.ZEROS && in.getByte(at) != 0) {
                    throw MalformedMessage.of("%s has padding that is not zero at offset %d", tag, offset());
                }
                at++;
            }
        }

        private int offset() {
            return at - start;
        }
    }

    static int padding(long length) {
        return (int) (-length & ALIGNMENT - 1);
    }
}
