package io.tidemark.sinks.cloud;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreUnavailable;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Asks a service of OAuth 2.0 for an access token, and reads its answer. Source: RFC 6749, sections 5.1 and 5.2. */
public final class TokenService {
    private static final Duration ANSWERING = Duration.ofSeconds(20);

    private TokenService() {}

    /** @param hint what to do if the service refuses */
    public static Mono<Renewed.Credential> ask(Http http, HttpRequest.Builder request, String hint) {
        HttpRequest built = request.timeout(ANSWERING).build();
        String what = "no access token from " + built.uri().getRawAuthority() + ": ";
        return http.send(built)
                .onErrorMap(StoreUnavailable.class, away -> new StoreUnavailable(what + away.getMessage(), away))
                .flatMap(answer -> answer.text().map(text -> {
                    if (answer.status() == 200) {
                        return credential(what, text);
                    }
                    String said = what + answer.status() + " " + Http.printable(text);
                    // Azure's metadata service answers 404 and 410 while it is updated.
                    boolean passes =
                            answer.status() >= 500 || Set.of(404, 408, 410, 429).contains(answer.status());
                    throw passes
                            ? new StoreUnavailable(said + "\nHINT: " + hint, null)
                            : new AccessRefused(said + "\nHINT: " + hint, null);
                }));
    }

    @SuppressWarnings("UnusedException")
    private static Renewed.Credential credential(String what, String text) {
        try {
            JsonObject answer = JsonParser.parseString(text).getAsJsonObject();
            String token = answer.get("access_token").getAsString();
            if (token.matches("[!-~]+")) {
                return new Renewed.Credential(
                        token, Duration.ofSeconds(answer.get("expires_in").getAsLong()), end(answer));
            }
        } catch (RuntimeException e) {
            // The text of the error may have a part of the token.
            throw new StoreUnavailable(
                    what + "its answer cannot be read (" + e.getClass().getSimpleName() + ")", null);
        }
        throw new StoreUnavailable(what + "its answer has no token", null);
    }

    /** Returns Azure's {@code expires_on}, which is in seconds since 1970; null if the answer has none in that form. */
    private static @Nullable Instant end(JsonObject answer) {
        return answer.get("expires_on") instanceof JsonPrimitive end
                        && end.getAsString().matches("[0-9]{1,12}")
                ? Instant.ofEpochSecond(end.getAsLong())
                : null;
    }
}
