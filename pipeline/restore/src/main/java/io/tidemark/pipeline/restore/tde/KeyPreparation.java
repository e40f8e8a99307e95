package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.tde.CaptureReader;
import io.tidemark.pipeline.tde.KeyOpening;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.pipeline.tde.TdeFiles;
import io.tidemark.pipeline.tde.replay.KeyChange;
import io.tidemark.pipeline.tde.replay.ReplayedKeys;
import io.tidemark.pipeline.wal.CreatedTablespaces;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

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
     */
    public record Replayed(WalLocation from, Lsn redo, Lsn stop, LaterKeyFiles later, CreatedTablespaces tablespaces) {}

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
        this.elsewhere = sources.origins();
        this.rings = rings;
        this.sources = sources.withOrigins(rings.over(sources.origins()));
        this.cluster = cluster;
        this.replayed = replayed;
        this.clock = clock;
    }

    /**
     * Returns the keys, which are given. Each call makes another WAL key. Fails with {@link KeysFailed} if a needed key cannot be had, and names it; with
     * {@code UsageError} if pg_tde could not use the principal key that the user has asked for; and with {@code IntegrityFailed} if a capture of key files
     * is missing or damaged.
     */
    private RestoredKeys keys(CaptureReader captures) {
        OriginKeys origin = OriginKeys.read(
                captures,
                new KeyOpening(sources.origins()),
                encrypted,
                need(),
                files -> replayed.later().completed(files, choice.wal()));
        RelationKeys relations = new RelationKeys.Kept(origin, encrypted.allOpened());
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
                relations = new NewInternalKeys(origin, encrypted, choice.cipher(), sources.random());
            }
            KeyChoice.Named other = choice.principalKey();
            return other == null ? underOrigins(origin, relations, posture) : under(other, origin, relations, posture);
        } catch (RuntimeException | Error failed) {
            relations.close();
            origin.close();
            throw failed;
        }
    }

    private OriginFiles.Need need() {
        if (choice.internalKeys() != null) {
            return OriginFiles.Need.OF_ENCRYPTED_RELATIONS;
        }
        return choice.principalKey() == null ? OriginFiles.Need.OF_PLAIN_RELATIONS : OriginFiles.Need.ALL;
    }

    /** Returns the keys for a run, together with the principal keys that the plan has found missing in the copy's key rings. */
    public RestoredKeys keys(CaptureReader captures, KeyPlan plan) {
        RestoredKeys keys = keys(captures);
        try {
            return keys.withRings(plan.rings(), rings.records(plan.rings(), elsewhere));
        } catch (RuntimeException | Error failed) {
            keys.close();
            throw failed;
        }
    }

    /**
     * Returns what the plan says. Gets all keys once and wipes them again, and finds out which principal keys the server will ask
     * for. Fails as {@link #keys}, and with {@link NotInThisVersion} if the WAL has a record that cannot be replayed under
     * another principal key.
     */
    public KeyPlan plan(CaptureReader captures) {
        try (RestoredKeys keys = keys(captures)) {
            rings.forget();
            List<NeededKey> needed =
                    needed(keys.origin().files(), replayed.later().replay());
            requireInRings();
            return KeyPlan.of(encrypted, keys, needed, replayed.later(), rings, choice);
        }
    }

    /**
     * Fails if the server will look for a key in the copy's key ring that is nowhere. The server would stop in the middle of
     * its recovery. With {@code --plain-wal} the user accepts this.
     */
    private void requireInRings() {
        KeysFailed nowhere = rings.missingKey();
        if (nowhere != null && choice.wal() != KeyChoice.Wal.PLAIN) {
            throw nowhere;
        }
    }

    private List<NeededKey> needed(TdeFiles files, ReplayedKeys replay) {
        KeyChoice.Named other = choice.principalKey();
        if (other == null) {
            LaterKeyFiles later = replayed.later();
            later.withoutProvider(files)
                    .filter(change -> replay.unread().isEmpty())
                    .ifPresent(change -> {
                        throw withoutProvider(change);
                    });
            return new NeededKeys(sources.origins(), files, change -> later.providersAt(change, files))
                    .of(replay.changes());
        }
        for (KeyChange change : replay.changes()) {
            if (change.what() == KeyChange.What.UNKNOWN) {
                throw new NotInThisVersion(
                        "the WAL cannot be replayed under another principal key: pg_tde's record at " + change.lsn()
                                + " is of a kind that is not known",
                        "restore without --principal-key, and change the key afterwards");
            }
        }
        List<String> all = List.copyOf(new TreeSet<>(files.headers().keySet()));
        return List.of(new NeededKey(all, PrincipalKeyHeader.Info.SERVER, other.provider(), other.key(), null));
    }

    private static KeysFailed withoutProvider(KeyChange change) {
        return new KeysFailed(
                "recovery would stop at " + change.lsn() + ", where the WAL changes to principal key \"" + change.name()
                        + "\": neither the backup, nor the WAL, nor a later capture of pg_tde's files has its provider",
                "choose a later backup, or --principal-key PROVIDER:NAME, which needs none of the origin's keys");
    }

    private RestoredKeys under(
            KeyChoice.Named named, OriginKeys origin, RelationKeys relations, ReplayedWalEncryption posture) {
        try (NewPrincipalKey key = NewPrincipalKey.fetch(named, sources)) {
            NewPrincipalKey.Placed placed = key.placed(origin.files().providers(PrincipalKeyHeader.Info.SERVER));
            NewKeyFiles.Wrapping wrapping = PrincipalWrapping.under(
                    key,
                    placed,
                    version(origin.files()),
                    replayed.later().through(),
                    clock.instant(),
                    sources.random());
            return made(
                    origin,
                    relations,
                    relations.relations(),
                    wrapping,
                    posture,
                    key.fetched().bytes(),
                    List.of());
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
     * Keeps the origin's principal keys. Only a few of them are needed: the server's for the new WAL key, and a database's if
     * relations were dropped during the backup.
     */
    private RestoredKeys underOrigins(OriginKeys origin, RelationKeys relations, ReplayedWalEncryption posture) {
        Set<RelFileLocator> toWrap = new HashSet<>(relations.relations());
        if (!relations.areNew()) {
            toWrap.removeAll(origin.wrapped());
        }
        Set<String> files = new TreeSet<>();
        toWrap.forEach(relation -> files.add(TdeFiles.relationKeysName(relation.database())));
        if (posture.cipher() != null) {
            files.add(TdeFiles.WAL_KEYS);
        }
        Map<String, FetchedKey> keys = new HashMap<>();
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
                }
            }
            toWrap.removeIf(relation -> !keys.containsKey(TdeFiles.relationKeysName(relation.database())));
            NewKeyFiles.Keep keep = relations.areNew() ? NewKeyFiles.Keep.WRAPPED_ANEW : NewKeyFiles.Keep.AS_WRAPPED;
            return made(origin, relations, toWrap, PrincipalWrapping.origins(keys, keep), posture, null, remarks);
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
                "say where it is: cluster.<name>.tde.providers; --principal-key PROVIDER:NAME re-encrypts all keys with one"
                        + " that is available; --plain-wal needs no key, but replayed WAL is then unencrypted on the disk",
                why);
    }

    /** @param own the copy's own principal key, lent; null if the copy keeps the origin's */
    private RestoredKeys made(
            OriginKeys origin,
            RelationKeys relations,
            Set<RelFileLocator> toWrap,
            NewKeyFiles.Wrapping wrapping,
            ReplayedWalEncryption posture,
            @Nullable SecretBytes own,
            List<String> remarks) {
        InternalKey.Cipher cipher = posture.cipher();
        InternalKey key = cipher == null ? null : InternalKey.random(cipher, sources.random());
        WalRangeTable wal =
                WalRangeTable.of(key == null ? List.of() : List.of(WalEncryptionRange.encrypted(replayed.from(), key)));
        NewKeyFiles.Range range = key == null ? null : new NewKeyFiles.Range(replayed.from(), key);
        try {
            SortedMap<String, byte[]> files =
                    NewKeyFiles.of(origin, toWrap, relations::of, wrapping, range, sources.random());
            OwnWal ownWal = new OwnWal(
                    replayed.redo(),
                    replayed.tablespaces(),
                    own == null ? null : new OwnWal.Rewrapped(files, own, sources.random()));
            return new RestoredKeys(
                    cluster, replayed.stop(), origin, relations, posture.wal(), wal, ownWal, files, remarks);
        } catch (RuntimeException failed) {
            wal.close();
            throw failed;
        }
    }
}
