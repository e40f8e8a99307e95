package io.tidemark.pipeline.keys.vault;

import io.tidemark.kmip.tls.CertificateFacts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a Vault server showed, for checks of everything that expires.
 *
 * @param serverCertificates the server's own first; none without TLS
 */
public record VaultReport(List<CertificateFacts> serverCertificates, Token token) {
    public VaultReport {
        serverCertificates = List.copyOf(serverCertificates);
    }

    /** How long our token is valid. */
    public sealed interface Token {}

    /** The token never expires, for example a root token. */
    public record Lasting() implements Token {}

    /** @param whole the token's full lifetime, which each renewal gives again */
    public record Expiring(Duration left, Duration whole) implements Token {}

    /** @param why the server's text and status */
    public record Unknown(String why) implements Token {}

    /** @param told the server's error text without the token */
    static VaultReport of(VaultAnswer answer, @Nullable String told) {
        Token token = answer.status() == 200
                ? Term.read(answer.body())
                : new Unknown("HTTP " + answer.status() + (told == null ? "" : ": " + told));
        return new VaultReport(answer.serverCertificates(), token);
    }

    /** Source: Vault's HTTP API, token auth method, Lookup a Token (Self). */
    private static final class Term implements JsonBytes.Values {
        private @Nullable Duration left;
        private @Nullable Duration whole;
        private boolean expires;

        static Token read(byte[] body) {
            Term term = new Term();
            JsonBytes.read(body, term);
            Duration left = term.left;
            if (left == null) {
                return new Unknown("the answer has no ttl");
            }
            // A root token has a ttl of 0 and no time at which it expires.
            return left.isZero() && !term.expires
                    ? new Lasting()
                    : new Expiring(left, term.whole == null ? left : term.whole);
        }

        @Override
        public void string(String path, byte[] value) {
            if (path.equals("data.expire_time")) {
                expires = value.length > 0;
            }
        }

        @Override
        public void word(String path, String value) {
            switch (path) {
                case "data.ttl" -> left = seconds(value);
                case "data.creation_ttl" -> whole = seconds(value);
                default -> {}
            }
        }

        private static @Nullable Duration seconds(String number) {
            try {
                return Duration.ofSeconds(Long.parseLong(number));
            } catch (NumberFormatException other) {
                return null;
            }
        }
    }
}
