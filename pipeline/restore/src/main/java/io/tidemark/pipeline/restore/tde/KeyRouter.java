package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.tde.NeededKeys.Found;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides where the restored server gets its principal keys. One use. */
final class KeyRouter {
    private static final long SERVER = PrincipalKeyHeader.Info.SERVER;
    private static final long DEFAULT = PrincipalKeyHeader.Info.DEFAULT;

    private final TdeFiles files;
    private final LaterKeyFiles later;
    private final EncryptedFiles encrypted;
    private final Tenants tenants;
    private final NeededKeys asking;
    private final List<String> notes = new ArrayList<>();

    /** @param files the restored server's key files, as far as they come from the origin */
    KeyRouter(TdeFiles files, LaterKeyFiles later, EncryptedFiles encrypted, Tenants tenants, NeededKeys asking) {
        this.files = files;
        this.later = later;
        this.encrypted = encrypted;
        this.tenants = tenants;
        this.asking = asking;
    }

    /** Fails if the WAL changes to a key whose provider nothing describes, or has a record that cannot be rewritten. */
    KeyRouting route(KeyChoice choice) {
        Map<Long, KeyChoice.Named> named = tenants.ownKeys();
        if (!choice.named().isEmpty()) {
            requireKnownRecords();
            noteKeysThatAreGone(database -> named.containsKey(database) || choice.principalKey() != null);
        }
        if (choice.principalKey() != null) {
            return new KeyRouting(List.of(), named, Set.of(), null, Set.of(), notes);
        }
        List<Found> first = find(database -> !named.containsKey(database));
        String spare = spare(first);
        Set<Long> spared = new TreeSet<>();
        Set<Long> omitted = new TreeSet<>();
        lacking(first).forEach((database, key) -> {
            if (!encrypted.hasFilesOf(database)
                    && later.replay().changes().stream().noneMatch(change -> change.database() == database)) {
                omitted.add(database);
            } else if (maySpare(database, key, spare)) {
                spared.add(database);
                notes.add(sparedNote(database, key, spare));
            }
        });
        LongPredicate kept =
                database -> !named.containsKey(database) && !spared.contains(database) && !omitted.contains(database);
        later.withoutProvider(files, kept)
                .filter(change -> later.replay().unread().isEmpty())
                .ifPresent(change -> {
                    throw withoutProvider(change);
                });
        List<Found> found = spared.isEmpty() && omitted.isEmpty() ? first : find(kept);
        found.stream().flatMap(one -> replacedNote(one).stream()).distinct().forEach(notes::add);
        return new KeyRouting(found, named, spared, spare, omitted, notes);
    }

    private List<Found> find(LongPredicate wanted) {
        KeyDemands demands = new KeyDemands(files, later, wanted);
        return demands.sources().stream()
                .map(source -> asking.of(source, demands::stays, files))
                .toList();
    }

    /** Returns the databases that lack a key, each with the worst case. */
    private static SortedMap<Long, NeededKey> lacking(List<Found> found) {
        SortedMap<Long, NeededKey> lacking = new TreeMap<>();
        found.stream()
                .flatMap(one -> one.keys().stream())
                .filter(key -> !key.answer().isGiven())
                .sorted(Comparator.comparing(key -> key.answer().state()))
                .forEach(key -> key.users().stream()
                        .filter(KeyRouter::isDatabase)
                        .forEach(database -> lacking.put(database, key)));
        return lacking;
    }

    static boolean isDatabase(long user) {
        return user != SERVER && user != DEFAULT;
    }

    /** Returns the file of a key that the server has anyway, and that belongs to no tenant; null if there is none. */
    private static @Nullable String spare(List<Found> found) {
        return Stream.of(TdeFiles.WAL_KEYS, TdeFiles.relationKeysName(DEFAULT))
                .filter(file -> found.stream()
                        .filter(one -> one.source().written() == null)
                        .flatMap(one -> one.keys().stream())
                        .anyMatch(
                                key -> key.uses().contains(file) && key.answer().isGiven()))
                .findFirst()
                .orElse(null);
    }

    /** A key ring in the copy protects nothing. So data from the backup comes under it only if its own key is proved to be gone. */
    private boolean maySpare(long database, NeededKey key, @Nullable String spare) {
        if (tenants.empty().contains(database)) {
            return true;
        }
        return switch (tenants.fate(database)) {
            case WANTED -> false;
            case UNWANTED -> !encrypted.hasFilesOf(database);
            case DROPPED ->
                spare != null || !encrypted.hasFilesOf(database) || key.answer().state() == KeyAnswer.State.MISSING;
        };
    }

    private String sparedNote(long database, NeededKey key, @Nullable String spare) {
        String fate;
        if (tenants.empty().contains(database)) {
            fate = "is left out";
        } else {
            fate = tenants.fate(database) == Tenants.Fate.DROPPED
                    ? "is dropped before the target"
                    : "comes back from the WAL, although nobody has asked for it";
        }
        return "database " + tenants.name(database) + " " + fate + ", and its principal key " + key.name()
                + " is not available: it gets "
                + (spare == null
                        ? "a new key in the copy's " + TdeFiles.DIRECTORY + "/"
                        : spare.equals(TdeFiles.WAL_KEYS) ? "the server's key" : "the default key")
                + " instead";
    }

    private static Optional<String> replacedNote(Found found) {
        return found.replacement()
                .map(provider -> "key provider \"" + provider.name() + "\" gets other options than it had"
                        + (found.source().written() == null
                                ? " in the backup"
                                : " from " + found.source().written() + " on")
                        + ", which lead to its keys: "
                        + provider.options().fields().entrySet().stream()
                                .map(Object::toString)
                                .collect(Collectors.joining(" "))
                        + "; the old ones fail: " + found.why());
    }

    /** Somebody may have destroyed a tenant's key on purpose, and believe that the data has gone with it. */
    private void noteKeysThatAreGone(LongPredicate rewrapped) {
        KeyDemands demands = new KeyDemands(files, later, any -> true);
        Set<List<Object>> shared = demands.atTheEnd().stream()
                .map(source -> source.demands().get(0).key())
                .filter(key -> !isDatabase(key.database()))
                .map(key -> List.<Object>of(key.provider(), key.name()))
                .collect(Collectors.toSet());
        for (KeyDemands.Source source : demands.atTheEnd()) {
            PrincipalKeyHeader.Info info = source.demands().get(0).key();
            long database = info.database();
            if (!rewrapped.test(database)
                    || tenants.empty().contains(database)
                    || shared.contains(List.of(info.provider(), info.name()))) {
                continue;
            }
            NeededKey key = asking.of(source, demands::stays, files).keys().get(0);
            boolean gone = key.answer().state() == KeyAnswer.State.MISSING;
            if ((gone || key.answer().state() == KeyAnswer.State.UNREACHABLE)
                    && tenants.fate(database) != Tenants.Fate.DROPPED) {
                notes.add("database " + tenants.name(database) + " comes back READABLE, although its own principal key "
                        + key.name() + (gone ? " is gone" : " cannot be fetched from here")
                        + ": if that key was destroyed on purpose, drop the database");
            }
        }
    }

    private void requireKnownRecords() {
        for (KeyChange change : later.replay().changes()) {
            if (change.what() == KeyChange.What.UNKNOWN) {
                throw new NotInThisVersion(
                        "the WAL cannot be replayed under another principal key: pg_tde's record at " + change.lsn()
                                + " is of a kind that is not known",
                        "restore without --principal-key, and change the key afterwards");
            }
        }
    }

    private static KeysFailed withoutProvider(KeyChange change) {
        return new KeysFailed(
                "recovery would stop at " + change.lsn() + ", where the WAL changes to principal key \"" + change.name()
                        + "\": neither the backup, nor the WAL, nor a later capture of pg_tde's files has its provider",
                "choose a later backup, or --principal-key PROVIDER:NAME, which needs none of the origin's keys");
    }
}
