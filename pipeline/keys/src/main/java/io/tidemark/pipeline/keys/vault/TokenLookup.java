package io.tidemark.pipeline.keys.vault;

import io.tidemark.pipeline.keys.server.ExaminedServer.Expiring;
import io.tidemark.pipeline.keys.server.ExaminedServer.Lasting;
import io.tidemark.pipeline.keys.server.ExaminedServer.Token;
import io.tidemark.pipeline.keys.server.ExaminedServer.Unknown;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads how long our token is valid. Source: Vault's HTTP API, token auth method, Lookup a Token (Self). */
final class TokenLookup implements JsonBytes.Values {
    private static final String ALLOW =
            "let its policy allow read on auth/token/lookup-self, as Vault's default policy does; if no key can be fetched either, it has expired";
    private static final String RENEW =
            "run `vault token renew`, or put another token into its file, which is read for each request; is the agent that should renew it running?";

    private @Nullable Duration left;
    private @Nullable Duration whole;
    private boolean expires;

    /** @param told the server's error text without the token */
    static Token read(VaultAnswer answer, @Nullable String told) {
        if (answer.status() != 200) {
            return new Unknown("HTTP " + answer.status() + (told == null ? "" : ": " + told), ALLOW);
        }
        TokenLookup term = new TokenLookup();
        JsonBytes.read(answer.body(), term);
        Duration left = term.left;
        if (left == null) {
            return new Unknown("the answer has no ttl", ALLOW);
        }
        // A root token has a ttl of 0 and no time at which it expires.
        return left.isZero() && !term.expires
                ? new Lasting()
                : new Expiring(left, term.whole == null ? left : term.whole, RENEW);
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
