package io.tidemark.pipeline.keys.vault;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request with the token in it. It is not written by Netty's encoder, so that token and key are in one buffer, which
 * is overwritten after sending. Copies inside of TLS cannot be overwritten.
 */
final class VaultRequest implements AutoCloseable {
    private final Function<VaultPlace, String> heads;
    private final String head;
    private final byte[] token;
    private final byte[] body;

    private VaultRequest(Function<VaultPlace, String> heads, VaultPlace place, byte[] token, byte[] body) {
        this.heads = heads;
        this.head = heads.apply(place);
        this.token = token;
        this.body = body;
    }

    /** @param token given */
    static VaultRequest get(VaultPlace place, String path, byte[] token) {
        return new VaultRequest(node -> head("GET", node, path, null), place, token, new byte[0]);
    }

    /**
     * @param token given
     * @param body JSON, given
     */
    static VaultRequest post(VaultPlace place, String path, byte[] token, byte[] body) {
        return new VaultRequest(node -> head("POST", node, path, body.length), place, token, body);
    }

    /** Returns the same request for another node, which is given. */
    VaultRequest at(VaultPlace node) {
        return new VaultRequest(heads, node, token.clone(), body.clone());
    }

    private static String head(String method, VaultPlace place, String path, @Nullable Integer length) {
        String namespace = place.namespace();
        return method + " " + path + " HTTP/1.1\r\nHost: " + place.authority()
                + "\r\nAccept: application/json\r\nConnection: close\r\nX-Vault-Request: true\r\n"
                + (namespace == null ? "" : "X-Vault-Namespace: " + namespace + "\r\n")
                + (length == null ? "" : "Content-Type: application/json\r\nContent-Length: " + length + "\r\n")
                + "X-Vault-Token: ";
    }

    /** Returns the bytes to send, which are given. After sending, overwrite them with {@link #wipe}. */
    ByteBuf encode(ByteBufAllocator allocator) {
        ByteBuf out = allocator.buffer(head.length() + token.length + 4 + body.length);
        out.writeCharSequence(head, US_ASCII);
        out.writeBytes(token);
        out.writeCharSequence("\r\n\r\n", US_ASCII);
        return out.writeBytes(body);
    }

    /** Returns whether a text contains the token, because a server may repeat the request in an error. */
    boolean isIn(String text) {
        return token.length > 0 && text.contains(new String(token, US_ASCII));
    }

    static void wipe(ByteBuf buffer) {
        buffer.setZero(0, buffer.capacity());
    }

    @Override
    public void close() {
        Arrays.fill(token, (byte) 0);
        Arrays.fill(body, (byte) 0);
    }
}
