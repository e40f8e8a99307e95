package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.EnumWord;

/** How a TCP connection is protected. */
public enum SslMode {
    DISABLE,
    /**
     * TLS if the server has it, without checking the certificate. Stands for libpq's {@code prefer}, which {@code pg_basebackup
     * -R} writes, and {@code allow}. libpq continues without TLS if anybody on the way says that there is none; this client
     * does so only on its own host.
     */
    PREFER,
    /** TLS without checking the certificate. SCRAM's channel binding still proves that the server knows the password. */
    REQUIRE,
    /** The server's certificate must be signed by a trusted one. */
    VERIFY_CA,
    /** In addition, the certificate must be for this host's name. */
    VERIFY_FULL;

    static SslMode parse(String text) {
        for (SslMode mode : values()) {
            if (mode.toString().equals(text)) {
                return mode;
            }
        }
        if (text.equals("allow")) {
            return PREFER;
        }
        throw new UsageError("sslmode: expected verify-full, verify-ca, require, prefer or disable");
    }

    @Override
    public String toString() {
        return EnumWord.of(this);
    }
}
