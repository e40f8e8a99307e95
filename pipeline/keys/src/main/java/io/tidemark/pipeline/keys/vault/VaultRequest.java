package io.tidemark.pipeline.keys.vault;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.util.Arrays;

/** One request with the token in it. Closing it overwrites the token and the body. Copies inside of TLS cannot be overwritten. */
final class VaultRequest implements AutoCloseable {
    private final VaultPlace place;
    private final String path;
    private final byte[] token;
    private final byte[] body;

    private VaultRequest(VaultPlace place, String path, byte[] token, byte[] body) {
        this.place = place;
        this.path = path;
        this.token = token;
        this.body = body;
    }

    /** @param token given */
    static VaultRequest get(VaultPlace place, String path, byte[] token) {
        return new VaultRequest(place, path, token, new byte[0]);
    }

    /**
     * @param token given
     * @param body JSON, given
     */
    static VaultRequest post(VaultPlace place, String path, byte[] token, byte[] body) {
        return new VaultRequest(place, path, token, body);
    }

    /** Returns the same request for another node, which is given. */
    VaultRequest at(VaultPlace node) {
        return new VaultRequest(node, path, token.clone(), body.clone());
    }

    /** Returns the message for Netty, which is given. It has no copy of the token or the body. */
    FullHttpRequest http() {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                body.length == 0 ? HttpMethod.GET : HttpMethod.POST,
                path,
                Unpooled.wrappedBuffer(body));
        HttpHeaders headers = request.headers()
                .set("Host", place.authority())
                .set("Accept", "application/json")
                .set("Connection", "close")
                .set("X-Vault-Request", "true")
                .set("X-Vault-Token", new AsciiString(token, /* copy= */ false));
        if (place.namespace() != null) {
            headers.set("X-Vault-Namespace", place.namespace());
        }
        if (body.length > 0) {
            headers.set("Content-Type", "application/json").set("Content-Length", body.length);
        }
        return request;
    }

    /** Returns whether a text contains the token, because a server may repeat the request in an error. */
    boolean isIn(String text) {
        return token.length > 0 && text.contains(new String(token, US_ASCII));
    }

    @Override
    public void close() {
        Arrays.fill(token, (byte) 0);
        Arrays.fill(body, (byte) 0);
    }
}
