package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.keys.tde.replay.ReplayedKeys;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The origin's key files as they were after the backup. They show what neither the backup nor the WAL records: that the server
 * began to encrypt its WAL, that it took the default key as its own, and the provider and the default key that {@code restore
 * --principal-key} has given it. Each part is {@link TdeFiles#none} if it is not known. Pure.
 *
 * @param inBackup the files of a backup that has no principal key yet, and so no capture
 * @param firstEncrypted the files at the first segment that was encrypted
 * @param atTarget the files at the last segment that is replayed
 * @param latest the files that show how the origin encrypts now
 * @param replay how the WAL changes the keys
 * @param providers what the WAL does to the key providers, and what became of them later
 * @param from the timeline of the backup
 * @param through the last timeline of the recovery
 */
public record LaterKeyFiles(
        TdeFiles inBackup,
        TdeFiles firstEncrypted,
        TdeFiles atTarget,
        List<TdeFiles> latest,
        ReplayedKeys replay,
        Providers providers,
        TimelineId from,
        TimelineId through) {
    private static final long SERVER = PrincipalKeyHeader.Info.SERVER;
    private static final long DEFAULT = PrincipalKeyHeader.Info.DEFAULT;

    public LaterKeyFiles {
        latest = latest.stream()
                .filter(files -> files.unreadable().isEmpty() && files.hasKeys())
                .toList();
    }

    /**
     * The records of key providers after the backup.
     *
     * @param replayed those that replay writes, by their positions
     * @param files later key files, the newest first; read only if a provider does not work
     * @param beyond emits the records in the WAL after the target, by the changes that they belong to; read last of all
     */
    public record Providers(Map<Lsn, Provider> replayed, Flux<TdeFiles> files, Mono<Map<KeyChange, Provider>> beyond) {
        public static final Providers NONE = new Providers(Map.of(), Flux.empty(), Mono.empty());
    }

    /** Returns all later records of key providers. The result remembers what it has read. */
    LaterProviders laterProviders() {
        Map<KeyChange, Provider> replayed = new HashMap<>();
        replay.changes()
                .forEach(change -> Optional.ofNullable(providers.replayed().get(change.lsn()))
                        .ifPresent(provider -> replayed.put(change, provider)));
        Mono<List<LaterProviders.Recorded>> inFiles = Flux.fromIterable(latest)
                .concatWith(providers.files())
                .concatWithValues(atTarget)
                .flatMapIterable(LaterKeyFiles::records)
                .concatWith(Flux.fromIterable(records(replayed)))
                .distinct()
                .collectList()
                .cache();
        Mono<List<LaterProviders.Recorded>> inWal =
                providers.beyond().map(LaterKeyFiles::records).cache();
        return new LaterProviders(inFiles.flatMapIterable(all -> all).concatWith(inWal.flatMapIterable(all -> all)));
    }

    private static List<LaterProviders.Recorded> records(TdeFiles files) {
        return files.providerOwners().stream()
                .flatMap(owner -> files.providers(owner).stream()
                        .flatMap(file -> file.providers().stream())
                        .map(provider -> new LaterProviders.Recorded(owner, provider)))
                .toList();
    }

    private static List<LaterProviders.Recorded> records(Map<KeyChange, Provider> written) {
        return written.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(
                        Comparator.comparing(KeyChange::lsn).reversed()))
                .map(one -> new LaterProviders.Recorded(one.getKey().database(), one.getValue()))
                .toList();
    }

    /** Returns whether the origin encrypts its WAL now, as far as that is known. */
    public boolean encryptsWal() {
        return latest.stream().anyMatch(TdeFiles::encryptsWal);
    }

    /** Returns whether the origin makes its new keys for AES-256. Each start makes a WAL key with the cipher that is set. */
    boolean usesAes256() {
        return latest.stream()
                .anyMatch(files -> files.lastWalKey()
                        .filter(key -> key.cipher() == InternalKey.Cipher.AES_256)
                        .isPresent());
    }

    /** Returns the backup's files with what the restored server needs besides, in order to start and to replay the WAL. */
    TdeFiles completed(TdeFiles captured, KeyChoice.Wal wal) {
        TdeFiles files = captured.hasKeys() ? captured : inBackup;
        boolean encrypts = wal != KeyChoice.Wal.PLAIN && (replay.encrypted() != null || encryptsWal());
        if (encrypts || (isChanged(SERVER, KeyChange.What.ROTATE_KEY) && !isChanged(SERVER, KeyChange.What.ADD_KEY))) {
            for (TdeFiles later : Stream.concat(Stream.of(firstEncrypted, atTarget), latest.stream())
                    .toList()) {
                files = withHeader(files, TdeFiles.WAL_KEYS, later);
            }
        }
        // Only a restore gives a server a default key or a provider without a record, and it begins a timeline.
        if (!from.equals(through)) {
            if (!isChanged(DEFAULT, KeyChange.What.ADD_KEY)) {
                files = withHeader(files, TdeFiles.relationKeysName(DEFAULT), atTarget);
            }
            if (withoutProvider(files, any -> true).isPresent()) {
                files = withProviders(files, atTarget);
            }
        }
        return files;
    }

    private boolean isChanged(long database, KeyChange.What what) {
        return replay.changes().stream().anyMatch(change -> change.database() == database && change.what() == what);
    }

    /** Returns the first change to a key whose provider is neither in these files, nor added by the WAL before. */
    Optional<KeyChange> withoutProvider(TdeFiles files, LongPredicate wanted) {
        return replay.changes().stream()
                .filter(change -> wanted.test(change.database()))
                .filter(change -> change.needsKey() && change.provider() < 0 && !isProviderWrittenBefore(change))
                .filter(change -> files.providers(SERVER)
                        .filter(providers -> providers.hasRecord(change.provider()))
                        .isEmpty())
                .findFirst();
    }

    /** Returns the provider that a change writes. If its record cannot be read, the one that the server had at the target stands for it. */
    Optional<Provider> providerOf(KeyChange write) {
        return Optional.ofNullable(providers.replayed().get(write.lsn()))
                .or(() -> atTarget.providers(write.database()).flatMap(file -> file.provider(write.provider())));
    }

    /** Returns a header that is signed with the key which a change names, if the server still had the key at the target. */
    Optional<PrincipalKeyHeader> headerOf(KeyChange change) {
        return atTarget.headers().values().stream()
                .filter(header -> header.info().database() == change.database()
                        && header.info().provider() == change.provider()
                        && header.info().name().equals(change.name()))
                .findFirst();
    }

    private boolean isProviderWrittenBefore(KeyChange key) {
        return replay.changes().stream()
                .anyMatch(change -> change.what() == KeyChange.What.WRITE_PROVIDER
                        && change.provider() == key.provider()
                        && change.database() == (key.provider() < 0 ? SERVER : key.database())
                        && change.lsn().isBefore(key.lsn()));
    }

    /** Adds a key file that has only the header of a later one, unless the backup has this file. */
    private static TdeFiles withHeader(TdeFiles files, String name, TdeFiles later) {
        PrincipalKeyHeader header = later.headers().get(name);
        return header == null
                        || files.content(name).filter(ByteBuffer::hasRemaining).isPresent()
                ? files
                : withProviders(files.with(name, header.content()), later);
    }

    private static TdeFiles withProviders(TdeFiles files, TdeFiles later) {
        return later.providers(SERVER)
                .map(more -> files.providers(SERVER)
                        .map(own -> own.continuedBy(more))
                        .orElse(more))
                .map(all -> files.with(TdeFiles.providersName(SERVER), all.content()))
                .orElse(files);
    }
}
