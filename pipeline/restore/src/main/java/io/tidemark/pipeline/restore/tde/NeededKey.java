package io.tidemark.pipeline.restore.tde;

import com.google.gson.annotations.SerializedName;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A principal key that the restored server will ask for, when it starts or while it replays WAL. Not secret.
 *
 * @param uses the files of {@code pg_tde/} that need it, and the WAL records that name it
 * @param users the databases that have the key, with the OIDs that stand for the default key and the server
 * @param owner the database that the provider belongs to, or {@link PrincipalKeyHeader.Info#SERVER} for a global provider.
 *     Providers of different databases may have the same name
 * @param provider the provider's name in pg_tde
 * @param stays whether the key is still in use when recovery ends
 */
record NeededKey(
        List<String> uses, Set<Long> users, long owner, String provider, String key, boolean stays, KeyAnswer answer) {
    NeededKey {
        uses = List.copyOf(uses);
        users = Set.copyOf(users);
    }

    /** Returns whether both are the same key at the same provider. */
    boolean isSame(NeededKey other) {
        return owner == other.owner && provider.equals(other.provider) && key.equals(other.key);
    }

    NeededKey and(NeededKey same) {
        return new NeededKey(
                Stream.concat(uses.stream(), same.uses.stream()).distinct().toList(),
                Stream.concat(users.stream(), same.users.stream()).collect(Collectors.toSet()),
                owner,
                provider,
                key,
                stays || same.stays,
                same.answer.state().compareTo(answer.state()) > 0 ? same.answer : answer);
    }

    /** Returns the same keys, each of them once. */
    static List<NeededKey> merged(List<NeededKey> keys) {
        List<NeededKey> merged = new ArrayList<>();
        for (NeededKey key : keys) {
            OptionalInt known = IntStream.range(0, merged.size())
                    .filter(i -> merged.get(i).isSame(key))
                    .findFirst();
            known.ifPresentOrElse(i -> merged.set(i, merged.get(i).and(key)), () -> merged.add(key));
        }
        return merged;
    }

    private boolean isGlobal() {
        return owner == PrincipalKeyHeader.Info.SERVER;
    }

    /** Returns the key and its provider, in words. */
    String name() {
        return "\"" + key + "\" of " + provider + (isGlobal() ? "" : " (database " + owner + ")");
    }

    String line() {
        String what = name() + ", for " + String.join(", ", uses);
        return switch (answer.state()) {
            case GIVEN -> what;
            case UNNAMED -> what + ": a key is there, and nothing shows that it is this one: " + answer.why();
            case ONLY_FOR_TIDEMARK, UNREACHABLE -> what + ": NOT AVAILABLE from here: " + answer.why();
            case MISSING -> what + ": MISSING: " + answer.why();
        };
    }

    /** The same as {@code --json} prints it. */
    record Report(
            String provider,
            @Json.IfPresent @Nullable Long database,
            String key,
            @SerializedName("for") List<String> uses,
            boolean available,
            @Json.IfPresent @Message @Nullable String why,
            @Json.IfPresent @Message @Nullable String doubt,
            boolean missing) {}

    Report report() {
        return new Report(
                provider,
                isGlobal() ? null : owner,
                key,
                uses,
                answer.isGiven(),
                answer.isGiven() ? null : answer.why(),
                answer.state() == KeyAnswer.State.UNNAMED ? answer.why() : null,
                answer.state() == KeyAnswer.State.MISSING);
    }
}
