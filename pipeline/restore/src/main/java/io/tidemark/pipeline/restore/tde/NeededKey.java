package io.tidemark.pipeline.restore.tde;

import com.google.gson.annotations.SerializedName;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.json.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A principal key that the restored server will ask for, when it starts or while it replays WAL. Not secret.
 *
 * @param uses the files of {@code pg_tde/} that need it, and the WAL records that name it
 * @param owner the database that the provider belongs to, or {@link PrincipalKeyHeader.Info#SERVER} for a global provider.
 *     Providers of different databases may have the same name
 * @param provider the provider's name in pg_tde
 * @param unavailable why the key cannot be had from this host; null if it can
 * @param doubt why the key that was found may be the wrong one; null if there is no doubt
 */
record NeededKey(
        List<String> uses,
        long owner,
        String provider,
        String key,
        @Nullable String unavailable,
        @Nullable String doubt) {
    NeededKey {
        uses = List.copyOf(uses);
    }

    NeededKey(List<String> uses, long owner, String provider, String key, @Nullable String unavailable) {
        this(uses, owner, provider, key, unavailable, null);
    }

    NeededKey withDoubt(@Nullable String why) {
        return new NeededKey(uses, owner, provider, key, unavailable, why);
    }

    /** Returns whether both are the same key at the same provider. */
    boolean isSame(NeededKey other) {
        return owner == other.owner && provider.equals(other.provider) && key.equals(other.key);
    }

    NeededKey and(NeededKey same) {
        List<String> all = new ArrayList<>(uses);
        all.addAll(same.uses);
        return new NeededKey(
                all,
                owner,
                provider,
                key,
                unavailable == null ? same.unavailable : unavailable,
                doubt == null ? same.doubt : doubt);
    }

    private boolean isGlobal() {
        return owner == PrincipalKeyHeader.Info.SERVER;
    }

    String line() {
        String whose = isGlobal() ? "" : " (database " + owner + ")";
        String what = "\"" + key + "\" of " + provider + whose + ", for " + String.join(", ", uses);
        if (unavailable != null) {
            return what + ": NOT AVAILABLE from here: " + unavailable;
        }
        return doubt == null ? what : what + ": a key is there, and nothing shows that it is this one: " + doubt;
    }

    /** The same as {@code --json} prints it. */
    record Report(
            String provider,
            @Json.IfPresent @Nullable Long database,
            String key,
            @SerializedName("for") List<String> uses,
            boolean available,
            @Json.IfPresent @Nullable String why,
            @Json.IfPresent @Nullable String doubt) {}

    Report report() {
        return new Report(provider, isGlobal() ? null : owner, key, uses, unavailable == null, unavailable, doubt);
    }
}
