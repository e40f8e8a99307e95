package io.tidemark.kmip.ttlv;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Bytes, which may be a key: they are never printed, and not copied when a message is read. An item from {@link TtlvReader}
 * shares the memory of the message and can be used as long as that. Two items
 * are equal if tag and bytes are equal.
 */
public final class ByteString implements TtlvItem {
    private final Tag tag;
    private final ByteBuf bytes;

    /** Uses lent bytes, from the reader index to the writer index. They must live longer than the item. */
    public ByteString(Tag tag, ByteBuf lent) {
        this.tag = tag;
        this.bytes = lent.slice();
    }

    @Override
    public Tag tag() {
        return tag;
    }

    @Override
    public ItemType type() {
        return ItemType.BYTE_STRING;
    }

    @Override
    public ByteString under(Tag other) {
        return new ByteString(other, bytes);
    }

    @Override
    public ByteString detached() {
        return new ByteString(tag, Unpooled.wrappedBuffer(copy()));
    }

    public int length() {
        return bytes.readableBytes();
    }

    /** Returns the bytes, lent, with their own indices. Changes are visible in the message. */
    public ByteBuf bytes() {
        return bytes.slice();
    }

    /** Returns a copy that the caller owns. For keys use {@link #bytes()} and a type that overwrites them. */
    public byte[] copy() {
        byte[] copy = new byte[length()];
        bytes.getBytes(bytes.readerIndex(), copy);
        return copy;
    }

    /** Overwrites the bytes with zeros, also in the message that they belong to. */
    public void wipe() {
        bytes.setZero(bytes.readerIndex(), length());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ByteString that && tag.equals(that.tag) && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * tag.hashCode() + length();
    }

    @Override
    public String toString() {
        return "ByteString[" + tag + ", " + length() + " bytes]";
    }
}
