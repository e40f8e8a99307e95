package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.RestoredKeyRules;
import io.tidemark.pipeline.postgres.wal.CreatedTablespaces;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.tde.PrincipalWrapping.Keep;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Gets all keys that a restore needs to encrypt files. The plan does it once, to see that every key can be had, and each run
 * does it again.
 */
public final class KeyPreparation {
    private final EncryptedFiles encrypted;
    private final KeyChoice choice;
    private final KeySources sources;
    /** The origin's principal keys, without the key rings in the copy. */
    private final PrincipalKeys elsewhere;

    private final Supplier<NeededKeys> asking;

    private final ClusterFacts cluster;
    private final Replayed replayed;
    private final CopyRings rings;
    private final Clock clock;

    /**
     * The WAL that the restored server will replay.
     *
     * @param from the beginning of the first segment that the server has or fetches
     * @param redo the position of the first record
     * @param stop the end of the WAL that the backup itself needs
     * @param later what happened to the keys after the backup
     * @param tablespaces where tablespaces go that the WAL in the backup creates
     * @param tenants the databases at its end
     */
    public record Replayed(
            WalLocation from,
            Lsn redo,
            Lsn stop,
            LaterKeyFiles later,
            CreatedTablespaces tablespaces,
            Tenants tenants) {}

    public KeyPreparation(
            EncryptedFiles encrypted,
            KeyChoice choice,
            KeySources sources,
            ClusterFacts cluster,
            Replayed replayed,
            CopyRings rings,
            Clock clock) {
        this.encrypted = encrypted;
        this.choice = choice;
        LaterProviders providers = replayed.later().laterProviders();
        this.elsewhere = providers.behind(sources.origins().orNone());
        this.rings = rings;
        this.sources = sources.withOrigins(rings.over(elsewhere));
        this.asking = () -> new NeededKeys(sources, choice, rings, providers);
        this.cluster = cluster;
        this.replayed = replayed;
        this.clock = clock;
    }

    /**
     * Returns the keys, which are given. Each call makes another WAL key. Fails with {@link KeysFailed} if a needed key cannot be had, and names it; with
     * {@code UsageError} if pg_tde could not use the principal key that the user has asked for; and with {@code IntegrityFailed} if a capture of key files
     * is missing or damaged.
     */
    private RestoredKeys keys(CaptureReader captures, KeyRouting routing) {
        Set<Long> blank = replayed.tenants().empty().stream()
                .filter(database -> isRewrapped(database, routing))
                .collect(Collectors.toSet());
        EncryptedFiles written = encrypted.without(blank);
        OriginKeys origin = OriginKeys.read(
                captures,
                new KeyOpening(sources.origins()),
                written,
                database -> need(database, routing),
                files -> routing.withProviders(completed(files)));
        RelationKeys relations = new RelationKeys.Kept(origin, written.allOpened());
        try {
            if (encrypted.walAsFound() > 0 && origin.wal().isEmpty()) {
                throw new KeysFailed(
                        encrypted.walAsFound()
                                + " segments in the backup's pg_wal are stored under the origin's encryption, and the principal key that the"
                                + " server used then is not available",
                        "say where it is: cluster.<name>.tde.providers");
            }
            ReplayedWalEncryption posture =
                    ReplayedWalEncryption.of(origin.files(), replayed.from(), replayed.later(), choice);
            if (choice.internalKeys() != null) {
                relations = new NewInternalKeys(origin, written, choice.cipher(), sources.random());
            }
            relations = new EmptyDatabaseKeys(relations, blank, encrypted.all(), sources.random());
            try (OwnKeys own = OwnKeys.fetch(
                    choice, routing, origin.files(), replayed.later().replay().changes(), replayed.redo(), sources)) {
                return wrapped(origin, relations, posture, own, routing);
            }
        } catch (RuntimeException | Error failed) {
            relations.close();
            origin.close();
            throw failed;
        }
    }

    private TdeFiles completed(TdeFiles captured) {
        return replayed.later().completed(captured, choice.wal());
    }

    private boolean isRewrapped(long database, KeyRouting routing) {
        return choice.principalKey() != null || routing.hasOwnKey(database);
    }

    private OriginFiles.Need need(long database, KeyRouting routing) {
        if (choice.internalKeys() != null) {
            return OriginFiles.Need.OF_ENCRYPTED_RELATIONS;
        }
        return isRewrapped(database, routing) ? OriginFiles.Need.ALL : OriginFiles.Need.OF_PLAIN_RELATIONS;
    }

    /** Returns the keys for a run, together with the principal keys that the plan has found missing in the copy's key rings. */
    public RestoredKeys keys(CaptureReader captures, KeyPlan plan) {
        RestoredKeys keys = keys(captures, plan.routing());
        try {
            return keys.withRings(plan.rings(), rings.records(plan.rings(), elsewhere));
        } catch (RuntimeException | Error failed) {
            keys.close();
            throw failed;
        }
    }

    /**
     * Returns what the plan says. Finds out which principal keys the server will ask for, gets all keys once and wipes them again.
     * Fails as {@link #keys}; with {@link KeysFailed} if a key of the server is proved to be missing or wrong, unless the user accepts
     * that; and with {@link NotInThisVersion} if the WAL has a record that cannot be replayed under another principal key.
     *
     * @param advice says what the user can do about keys that the server would not get
     */
    public KeyPlan plan(CaptureReader captures, Function<LackingKeys, String> advice) {
        Optional<Capture> last = encrypted.captures().stream().findFirst();
        TdeFiles files = completed(
                last.map(capture -> OriginKeys.files(captures, capture)).orElseGet(TdeFiles::none));
        try (NeededKeys needed = asking.get()) {
            KeyRouting routing =
                    new KeyRouter(files, replayed.later(), encrypted, replayed.tenants(), needed).route(choice);
            Optional<LackingKeys> lacking = LackingKeys.among(
                    routing.needed(),
                    replayed.tenants(),
                    () -> last.map(capture -> await(captures.hadKeys(capture.node(), capture.capture())))
                            .orElse(true));
            try (RestoredKeys keys = advising(() -> keys(captures, routing), lacking, advice)) {
                lacking.ifPresent(some -> requireNoneMissing(some, advice));
                needed.fillRings(routing.origins());
                return KeyPlan.of(encrypted, keys, routing, lacking.orElse(null), replayed.later(), rings, choice);
            }
        }
    }

    private static RestoredKeys advising(
            Supplier<RestoredKeys> keys, Optional<LackingKeys> lacking, Function<LackingKeys, String> advice) {
        try {
            return keys.get();
        } catch (KeysFailed why) {
            throw lacking.map(some -> new KeysFailed(
                            why.reason(),
                            String.valueOf(why.getMessage()),
                            why.hint().map(hint -> hint + ". ").orElse("") + advice.apply(some),
                            why))
                    .orElse(why);
        }
    }

    /** The server would not start, or would stop in the middle of its recovery. */
    private void requireNoneMissing(LackingKeys lacking, Function<LackingKeys, String> advice) {
        KeysFailed.Reason proved = lacking.proved();
        if (proved != null && !choice.origins().contains(KeyChoice.Origins.MAY_BE_MISSING)) {
            throw new KeysFailed(
                    proved,
                    lacking.what(),
                    (lacking.hint() == null ? "" : lacking.hint() + ". ")
                            + "If the server will have the key when it starts, add --allow-missing-keys. "
                            + advice.apply(lacking),
                    null);
        }
    }

    /** Returns the version of the relations' key files. A server that is older than its key files does not start. */
    private static KeyFileVersion version(TdeFiles origin) {
        boolean old = origin.version()
                .map(marker -> marker.relations() == KeyFileVersion.TDE_3)
                .orElseGet(() -> origin.headers().values().stream()
                        .map(PrincipalKeyHeader::version)
                        .anyMatch(version -> version == KeyFileVersion.TDE_3 || version == KeyFileVersion.WEK_1));
        return old ? KeyFileVersion.TDE_3 : KeyFileVersion.TDE_4;
    }

    /**
     * Only a few of the origin's principal keys are needed here: the server's for the new WAL key, and a database's if its keys are new,
     * or if relations were dropped during the backup.
     */
    private RestoredKeys wrapped(
            OriginKeys origin, RelationKeys relations, ReplayedWalEncryption posture, OwnKeys own, KeyRouting routing) {
        Map<String, FetchedKey> keys = new HashMap<>();
        PrincipalWrapping wrapping = new PrincipalWrapping(
                keys,
                own,
                relations.areNew() ? Keep.WRAPPED_ANEW : Keep.AS_WRAPPED,
                version(origin.files()),
                clock.instant(),
                sources.random());
        Set<RelFileLocator> toWrap = new HashSet<>(relations.relations());
        toWrap.removeIf(relation -> wrapping.keep(relation.database()) == Keep.AS_WRAPPED
                && origin.wrapped().contains(relation));
        Set<String> files = new TreeSet<>();
        toWrap.stream()
                .filter(relation -> own.of(relation.database()).isEmpty())
                .forEach(relation -> files.add(TdeFiles.relationKeysName(relation.database())));
        if (posture.cipher() != null && own.ofAll().isEmpty()) {
            files.add(TdeFiles.WAL_KEYS);
        }
        List<String> remarks = new ArrayList<>();
        try {
            for (String file : files) {
                try {
                    keys.put(file, principalKey(origin, file));
                } catch (KeysFailed why) {
                    if (choice.wal() != KeyChoice.Wal.PLAIN || relations.areNew()) {
                        throw unavailable(file, why);
                    }
                    remarks.add("relations that were dropped while the backup ran have no key in pg_tde/" + file
                            + ", because its principal key is not available: " + why.getMessage());
                    toWrap.removeIf(relation -> file.equals(TdeFiles.relationKeysName(relation.database())));
                }
            }
            return made(origin, relations, toWrap, wrapping, posture, routing, remarks);
        } finally {
            keys.values().forEach(FetchedKey::close);
        }
    }

    private FetchedKey principalKey(OriginKeys origin, String file) {
        for (TdeFiles files : origin.allHeaders()) {
            PrincipalKeyHeader header = files.headers().get(file);
            if (header != null) {
                return await(sources.origins().fetch(header, files));
            }
        }
        throw new KeysFailed("no capture of the backup has a header of pg_tde/" + file);
    }

    private static KeysFailed unavailable(String file, KeysFailed why) {
        String what = file.equals(TdeFiles.WAL_KEYS)
                ? "the restored server's WAL cannot be encrypted, because its principal key is not available: "
                : "keys in pg_tde/" + file + " cannot be wrapped, because its principal key is not available: ";
        return new KeysFailed(
                why.reason(),
                what + why.getMessage(),
                "bring back what is missing, or say where it is: cluster.<name>.tde.providers; --principal-key PROVIDER:NAME re-encrypts all keys with one"
                        + " that is available; --plain-wal needs no key, but replayed WAL is then unencrypted on the disk",
                why);
    }

    private RestoredKeys made(
            OriginKeys origin,
            RelationKeys relations,
            Set<RelFileLocator> toWrap,
            PrincipalWrapping wrapping,
            ReplayedWalEncryption posture,
            KeyRouting routing,
            List<String> remarks) {
        WalRangeTable wal = NewWalKeys.of(posture.cipher(), replayed.from(), cluster.segmentSize(), sources.random());
        try {
            SortedMap<String, byte[]> files =
                    NewKeyFiles.of(origin, toWrap, relations::of, wrapping, wrapping.more(replayed.later()), wal);
            routing.omitted().forEach(database -> files.remove(TdeFiles.relationKeysName(database)));
            RestoredKeyRules rules = wrapping.rules(routing, replayed.later());
            if (!rules.fixed().isNone()) {
                files.put(RestoredKeyRules.FILE, rules.content());
            }
            BackupWalRewriter ownWal = new BackupWalRewriter(
                    replayed.redo(),
                    replayed.tablespaces(),
                    rules,
                    wrapping.own()
                            .ofAll()
                            .map(all -> new BackupWalRewriter.Rewrapped(
                                    files, all.key().fetched().bytes(), sources.random()))
                            .orElse(null));
            return new RestoredKeys(
                    cluster,
                    replayed.stop(),
                    origin,
                    relations,
                    posture.wal(),
                    wal,
                    ownWal,
                    files,
                    remarks,
                    wrapping.own().bits(sources.toCreate()));
        } catch (RuntimeException failed) {
            wal.close();
            throw failed;
        }
    }
}
