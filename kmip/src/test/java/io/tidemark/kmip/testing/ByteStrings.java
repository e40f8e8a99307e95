package io.tidemark.kmip.testing;

import io.netty.buffer.Unpooled;
import io.tidemark.kmip.ttlv.ByteString;
import io.tidemark.kmip.ttlv.Tag;

/** Makes items that have their own memory. Nobody overwrites it. */
public final class ByteStrings {
    private ByteStrings() {}

    public static ByteString copyOf(Tag tag, byte[] bytes) {
        return new ByteString(tag, Unpooled.wrappedBuffer(bytes.clone()));
    }
}
