package io.tidemark.pipeline.postgres.wire;

import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * How a connection is protected. This decides what may be sent over it.
 *
 * @param certificate the server's certificate; null without TLS
 */
public record Security(Protection protection, @Nullable X509Certificate certificate) {

    /** From the best protection to none. */
    public enum Protection {
        /** A Unix socket or the loopback interface. */
        LOCAL,
        /** TLS, and the server's certificate is signed by a trusted one. */
        VERIFIED_TLS,
        /** TLS, but the certificate was not checked. */
        UNVERIFIED_TLS,
        /** Anybody on the way can read the data. */
        PLAIN
    }

    /** Whether a plain password may be sent. */
    public boolean keepsSecrets() {
        return protection == Protection.LOCAL || protection == Protection.VERIFIED_TLS;
    }

    public boolean isTls() {
        return certificate != null;
    }
}
