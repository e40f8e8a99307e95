package io.tidemark.pipeline.keys.vault;

import io.tidemark.pipeline.keys.server.ExaminedServer.Expiring;
import io.tidemark.pipeline.keys.server.ExaminedServer.Lasting;
import io.tidemark.pipeline.keys.server.ExaminedServer.Token;
import io.tidemark.pipeline.keys.server.ExaminedServer.Unknown;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads how long our token is valid. Source: Vault's HTTP API, token auth method, Lookup a Token (Self). */
final class TokenLookup {
    private static final String ALLOW =
            "let its policy allow read on auth/token/lookup-self, as Vault's default policy does; if no key can be fetched either, it has expired";
    private static final String RENEW =
            "run `vault token renew`, or put another token into its file, which is read for each request; is the agent that should renew it running?";

    private TokenLookup() {}

    /** @param told the server's error text without the token */
    static Token read(VaultAnswer answer, KeyVersion read, @Nullable String told) {
        if (answer.status() != 200) {
            return new Unknown("HTTP " + answer.status() + (told == null ? "" : ": " + told), ALLOW);
        }
        Duration left = seconds(read.text("data.ttl"));
        Duration whole = seconds(read.text("data.creation_ttl"));
        if (left == null) {
            return new Unknown("the answer has no ttl", ALLOW);
        }
        // A root token has a ttl of 0 and no time at which it expires.
        return left.isZero() && read.text("data.expire_time").isEmpty()
                ? new Lasting()
                : new Expiring(left, whole == null ? left : whole, RENEW);
    }

    private static @Nullable Duration seconds(String number) {
        try {
            return Duration.ofSeconds(Long.parseLong(number));
        } catch (NumberFormatException other) {
            return null;
        }
    }
}
