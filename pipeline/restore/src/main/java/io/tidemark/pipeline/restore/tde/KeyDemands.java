package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows pg_tde's key files through the replay of the WAL, to find out which principal key the server may ask of which record of
 * a key provider. pg_tde fetches a key when it first needs it, and again after each start. So a record must give every key that is
 * in use until replay writes the next record of this provider. Pure.
 *
 * <p>Source: pg_tde 2.2.0, tdeheap_rmgr_redo.
 */
final class KeyDemands {
    private final LaterKeyFiles later;
    private final TdeFiles files;
    private final List<Source> sources = new ArrayList<>();
    private final Map<Place, Source> current = new HashMap<>();
    private final SortedMap<Long, Demand> inUse = new TreeMap<>();

    /**
     * One use of a principal key.
     *
     * @param use the key file or the WAL record that names the key, in words
     * @param header signed with the key; null if any key of this name will do
     */
    record Demand(
            PrincipalKeyHeader.Info key,
            String use,
            @Nullable PrincipalKeyHeader header) {
        Place place() {
            return new Place(TdeFiles.providerOwner(key), key.provider());
        }
    }

    /** @param owner the database of the provider, or {@link PrincipalKeyHeader.Info#SERVER} for a global one */
    record Place(long owner, int id) {}

    /**
     * One record of a provider, with the keys that it must give.
     *
     * @param written where replay writes it; null if it is in the restored files
     * @param provider null if nothing describes it
     */
    record Source(
            Place place, @Nullable Lsn written, @Nullable Provider provider, List<Demand> demands) {}

    /**
     * @param files the restored server's key files, as far as they come from the origin
     * @param wanted says whose keys count: databases, the default key and the server
     */
    KeyDemands(TdeFiles files, LaterKeyFiles later, LongPredicate wanted) {
        this.files = files;
        this.later = later;
        new TreeMap<>(files.headers()).forEach((file, header) -> {
            if (wanted.test(header.info().database())) {
                use(new Demand(header.info(), file, header));
            }
        });
        for (KeyChange change : later.replay().changes()) {
            if (change.what() == KeyChange.What.WRITE_PROVIDER) {
                write(change);
            } else if (wanted.test(change.database())) {
                replay(change);
            }
        }
    }

    /** Returns the records that must give any key, in the order in which the server has them. */
    List<Source> sources() {
        return sources.stream().filter(source -> !source.demands().isEmpty()).toList();
    }

    /** Returns whether this key is still in use when recovery ends. */
    boolean stays(Demand demand) {
        return demand.equals(inUse.get(demand.key().database()));
    }

    /** Returns the keys that are in use when recovery ends, each with the last record of its provider. */
    List<Source> atTheEnd() {
        return inUse.values().stream()
                .map(demand -> {
                    Source last = sourceOf(demand);
                    return new Source(last.place(), last.written(), last.provider(), List.of(demand));
                })
                .toList();
    }

    private void replay(KeyChange change) {
        switch (change.what()) {
            case ADD_KEY -> {
                // Replay leaves a key file alone if it has a header.
                if (!inUse.containsKey(change.database())) {
                    use(named(change, later.headerOf(change).orElse(null)));
                }
            }
            case ROTATE_KEY -> use(named(change, null));
            case DELETE_KEY, INSTALL_EXTENSION -> {
                // The record for the server's key removes no file.
                if (change.database() != PrincipalKeyHeader.Info.SERVER) {
                    inUse.remove(change.database());
                }
            }
            case WRITE_PROVIDER, DELETE_PROVIDER, UNKNOWN -> {}
        }
    }

    private Demand named(KeyChange change, @Nullable PrincipalKeyHeader header) {
        return new Demand(
                new PrincipalKeyHeader.Info(change.database(), change.provider(), change.name(), files.changed()),
                "WAL from " + change.lsn() + " on",
                header);
    }

    private void use(Demand demand) {
        inUse.put(demand.key().database(), demand);
        sourceOf(demand).demands().add(demand);
    }

    private Source sourceOf(Demand demand) {
        Source known = current.get(demand.place());
        return known != null
                ? known
                : begin(demand.place(), null, files.provider(demand.key()).orElse(null));
    }

    private void write(KeyChange change) {
        Source source = begin(
                new Place(change.database(), change.provider()),
                change.lsn(),
                later.providerOf(change).orElse(null));
        inUse.values().stream()
                .filter(demand -> demand.place().equals(source.place()))
                .forEach(source.demands()::add);
    }

    private Source begin(Place place, @Nullable Lsn written, @Nullable Provider provider) {
        Source source = new Source(place, written, provider, new ArrayList<>());
        sources.add(source);
        current.put(place, source);
        return source;
    }
}
