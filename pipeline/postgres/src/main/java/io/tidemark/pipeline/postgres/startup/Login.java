package io.tidemark.pipeline.postgres.startup;

import io.tidemark.pipeline.postgres.conninfo.AuthenticationRules;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Which role asks for a session, and of which kind.
 *
 * @param parameters of the session, without the user
 * @param password called only if the server asks for one; blocks. Empty if there is none
 */
public record Login(
        String user, Map<String, String> parameters, AuthenticationRules rules, Supplier<Optional<String>> password) {
    public Login {
        parameters = Map.copyOf(parameters);
    }

    Map<String, String> allParameters() {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("user", user);
        all.putAll(parameters);
        return all;
    }
}
