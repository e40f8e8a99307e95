package io.tidemark.pipeline.keys.tde;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes the principal key that a key file needs. Not secret.
 *
 * @param provider pg_tde's name for the key provider; its number if no provider file describes it
 * @param type {@code file}, {@code vault-v2} or {@code kmip}; empty if no provider file describes the provider
 * @param key name of the key at its provider
 * @param id unique identifier of the key; null if it has none, or if the key was not fetched
 * @param check null if the key was not available
 */
public record PrincipalKeyUse(
        String provider,
        String type,
        String key,
        @Nullable String id,
        @Nullable CheckValue check) {

    /** @param fetched lent; null if the key was not available */
    static PrincipalKeyUse of(PrincipalKeyHeader.Info info, TdeFiles files, @Nullable FetchedKey fetched) {
        ProviderFile.Provider provider = files.provider(info).orElse(null);
        return new PrincipalKeyUse(
                provider == null ? Integer.toString(info.provider()) : provider.name(),
                provider == null ? "" : provider.options().type().toString(),
                info.name(),
                fetched == null ? null : fetched.id(),
                fetched == null ? null : fetched.check());
    }

    /** Reads what {@link #json} has written into sealed facts; empty for anything else. */
    public static Optional<PrincipalKeyUse> read(JsonElement fact) {
        if (!(fact instanceof JsonObject json) || text(json, "key") == null) {
            return Optional.empty();
        }
        String check = text(json, "check");
        try {
            return Optional.of(new PrincipalKeyUse(
                    Objects.requireNonNullElse(text(json, "provider"), ""),
                    Objects.requireNonNullElse(text(json, "type"), ""),
                    Objects.requireNonNullElse(text(json, "key"), ""),
                    text(json, "id"),
                    check == null ? null : new CheckValue(check)));
        } catch (IllegalArgumentException noCheckValue) {
            return Optional.empty();
        }
    }

    private static @Nullable String text(JsonObject json, String name) {
        return json.get(name) instanceof JsonPrimitive value && value.isString() ? value.getAsString() : null;
    }

    /** Returns the JSON for facts, {@code {"provider":…,"type":…,"key":…,"id":…,"check":…}}, without unknown values. */
    public JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("provider", provider);
        json.addProperty("type", type);
        json.addProperty("key", key);
        if (id != null) {
            json.addProperty("id", id);
        }
        if (check != null) {
            json.addProperty("check", check.hex());
        }
        return json;
    }

    /** Returns the place of a principal key as one text. Headers with the same place need the same key. */
    static String place(PrincipalKeyHeader.Info info) {
        long owner = info.provider() < 0 ? PrincipalKeyHeader.Info.SERVER : info.database();
        return owner + "/" + info.provider() + "/" + info.name();
    }
}
