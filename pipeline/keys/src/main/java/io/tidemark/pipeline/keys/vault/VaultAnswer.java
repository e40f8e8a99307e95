package io.tidemark.pipeline.keys.vault;

import io.netty.handler.ssl.SslHandler;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.kmip.tls.KmipTls;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An answer of Vault. It may contain a key, so its receiver closes it. */
final class VaultAnswer implements AutoCloseable {
    private final int status;
    private final byte[] body;
    private final @Nullable String location;
    private final @Nullable SslHandler tls;

    /**
     * @param body given
     * @param tls the TLS handler of the connection; null for http
     */
    VaultAnswer(int status, byte[] body, @Nullable String location, @Nullable SslHandler tls) {
        this.status = status;
        this.body = body;
        this.location = location;
        this.tls = tls;
    }

    int status() {
        return status;
    }

    /** Returns the body, lent. */
    byte[] body() {
        return body;
    }

    /** Returns the target of a redirect. */
    @Nullable
    String location() {
        return location;
    }

    /** Returns the certificates that the server showed, its own first; none for http. */
    List<CertificateFacts> serverCertificates() {
        return tls == null ? List.of() : KmipTls.serverCertificates(tls);
    }

    @Override
    public void close() {
        Arrays.fill(body, (byte) 0);
    }

    @Override
    public String toString() {
        return "VaultAnswer[" + status + ", " + body.length + " bytes]";
    }
}
