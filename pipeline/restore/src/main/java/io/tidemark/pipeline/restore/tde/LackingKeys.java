package io.tidemark.pipeline.restore.tde;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.KeysFailed;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The principal keys that a restored server will ask for, and would not get on this host. Not secret.
 *
 * @param what the worst case in words
 * @param hint what the provider of that key advises; null if nothing
 * @param proved why a key is certainly missing or wrong; null if the providers only cannot be reached
 * @param databases the names of the databases that lack a key; empty if the server's key or the default key is lacking
 * @param atStandIns whether the providers of {@code tde.providers} give all these keys
 * @param internalKeysKept whether the repository has the keys of the relations
 */
public record LackingKeys(
        String what,
        @Nullable String hint,
        KeysFailed.@Nullable Reason proved,
        List<String> databases,
        boolean atStandIns,
        boolean internalKeysKept) {
    public LackingKeys {
        databases = List.copyOf(databases);
    }

    /** Returns empty if the server gets all keys. */
    static Optional<LackingKeys> among(List<NeededKey> needed, Tenants tenants, BooleanSupplier internalKeysKept) {
        List<NeededKey> lacking = needed.stream()
                .filter(key -> !key.answer().isGiven())
                .sorted(Comparator.comparing((NeededKey key) -> key.answer().state())
                        .reversed())
                .toList();
        if (lacking.isEmpty()) {
            return Optional.empty();
        }
        NeededKey worst = lacking.get(0);
        KeysFailed why = requireNonNull(worst.answer().failure());
        boolean proved = worst.answer().state() == KeyAnswer.State.MISSING;
        List<Long> users = lacking.stream()
                .flatMap(key -> key.users().stream())
                .distinct()
                .sorted()
                .toList();
        List<String> databases = users.stream().allMatch(KeyRouter::isDatabase)
                ? users.stream().map(tenants::name).toList()
                : List.of();
        return Optional.of(new LackingKeys(
                "principal key " + worst.name() + ", which the server needs for "
                        + (databases.isEmpty()
                                ? String.join(", ", worst.uses())
                                : "database "
                                        + worst.users().stream()
                                                .sorted()
                                                .map(tenants::name)
                                                .collect(Collectors.joining(", ")))
                        + (proved ? ", is missing or wrong: " : ", cannot be fetched from here: ") + why.getMessage()
                        + (lacking.size() > 1 ? "; " + Plural.of(lacking.size(), "key") + " are lacking in all" : ""),
                why.hint().orElse(null),
                proved ? why.reason() : null,
                databases,
                worst.answer().state() == KeyAnswer.State.ONLY_FOR_TIDEMARK,
                internalKeysKept.getAsBoolean()));
    }
}
