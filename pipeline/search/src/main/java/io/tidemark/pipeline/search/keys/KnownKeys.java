package io.tidemark.pipeline.search.keys;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects what captures say about principal keys and providers. If only one capture has a key's identifier or check value, the
 * key gets it wherever it is named. Add everything first, then ask. One thread at a time may use it.
 */
final class KnownKeys {
    private final Map<String, List<PrincipalKeyUse>> keys = new HashMap<>();
    private final Map<String, Provider> providers = new HashMap<>();

    /** A provider without its options, because these say where keys are kept. */
    record Provider(String name, String type) {}

    void add(PrincipalKeyUse use) {
        List<PrincipalKeyUse> namesakes = keys.computeIfAbsent(place(use), place -> new ArrayList<>());
        for (int i = 0; i < namesakes.size(); i++) {
            if (mayBeSame(namesakes.get(i), use)) {
                namesakes.set(i, merged(namesakes.get(i), use));
                return;
            }
        }
        namesakes.add(use);
    }

    void add(Map<String, Provider> described) {
        providers.putAll(described);
    }

    /** Returns a server's providers by the numbers that WAL records and headers use. */
    static Map<String, Provider> providersOf(TdeFiles files) {
        Map<String, Provider> described = new HashMap<>();
        SortedSet<Long> owners = files.databases();
        owners.add(PrincipalKeyHeader.Info.SERVER);
        for (long owner : owners) {
            files.providers(owner)
                    .ifPresent(file -> file.providers()
                            .forEach(provider -> described.put(
                                    owner + "/" + provider.id(),
                                    new Provider(
                                            provider.name(),
                                            provider.options().type().toString()))));
        }
        return described;
    }

    /**
     * Returns the key with everything that is known about it. Returns it unchanged if several keys share its name and it is not
     * clear which of them it is.
     */
    PrincipalKeyUse whole(PrincipalKeyUse use) {
        List<PrincipalKeyUse> same = keys.getOrDefault(place(use), List.of()).stream()
                .filter(known -> mayBeSame(known, use))
                .toList();
        return same.size() == 1 ? same.get(0) : use;
    }

    /** Returns the key that replay of a change needs; null if it needs none. */
    @Nullable
    PrincipalKeyUse of(KeyChange change) {
        if (!change.needsKey()) {
            return null;
        }
        long owner = change.provider() < 0 ? PrincipalKeyHeader.Info.SERVER : change.database();
        Provider known = providers.get(owner + "/" + change.provider());
        return whole(new PrincipalKeyUse(
                known == null ? Integer.toString(change.provider()) : known.name(),
                known == null ? "" : known.type(),
                change.name(),
                null,
                null));
    }

    private static String place(PrincipalKeyUse use) {
        return use.provider() + "\0" + use.key();
    }

    private static boolean mayBeSame(PrincipalKeyUse one, PrincipalKeyUse other) {
        return (one.check() == null || other.check() == null || one.check().equals(other.check()))
                && (one.id() == null || other.id() == null || one.id().equals(other.id()));
    }

    private static PrincipalKeyUse merged(PrincipalKeyUse one, PrincipalKeyUse other) {
        return new PrincipalKeyUse(
                one.provider(),
                one.type().isEmpty() ? other.type() : one.type(),
                one.key(),
                one.id() == null ? other.id() : one.id(),
                one.check() == null ? other.check() : one.check());
    }
}
