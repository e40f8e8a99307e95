package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.wal.WalEncryptionRange.Encryption;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.keys.tde.KeyDamage;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Knows which WAL of a server is encrypted by pg_tde, and fetches the keys. It reads the pg_tde files of the data directory
 * that the command runs for. The place of a segment would not lead there, since {@code pg_wal} may be a link.
 */
public final class ServerKeys {
    private static final Pattern WRAPPED = Pattern.compile("pg_tde_(archive|restore).{6}");

    private final Origin origin;
    private final TdeSettings settings;
    private final Supplier<PrincipalKeys> principals;
    private final Scheduler files;

    /** @param principals asked only if something is encrypted */
    public ServerKeys(Origin origin, TdeSettings settings, Supplier<PrincipalKeys> principals, Scheduler files) {
        this.origin = origin;
        this.settings = settings;
        this.principals = principals;
        this.files = files;
    }

    TdeSettings settings() {
        return settings;
    }

    public PrincipalKeys principals() {
        return principals.get();
    }

    /**
     * Refuses a path that comes from one of pg_tde's own wrappers. The wrapper has already decrypted the file, or will encrypt
     * it. To do it twice would make noise of it, or put plain WAL into pg_wal.
     */
    void requireNoWrapper(Path file) {
        Path parent = file.getParent();
        Path directory = parent == null ? null : parent.getFileName();
        if (settings.state() == TdeSettings.State.AUTO
                && directory != null
                && WRAPPED.matcher(directory.toString()).matches()) {
            throw new UsageError(
                    file + " comes from a wrapper of pg_tde, which leaves WAL there unencrypted",
                    "remove the wrapper from archive_command and restore_command: Tidemark decrypts and encrypts WAL by"
                            + " itself");
        }
    }

    /**
     * Returns the keys for a segment that is fetched, given. The key server is asked only if some of the segment is encrypted.
     *
     * @param patience time limit for the principal key
     * @return if a key cannot be fetched, or if the key files are damaged or unknown, the result says so
     */
    Mono<SegmentKeys> of(WalSegmentName segment, Duration patience) {
        return of(segment, principals, Mono.just(patience));
    }

    /**
     * Returns the keys for a segment that is archived, given. Archiving must go on, so the result also says if files that lead
     * to the key, such as a provider's certificate, cannot be used.
     *
     * @param patience time limit for the principal key; subscribed to only if the key is needed
     */
    Mono<SegmentKeys> forArchiving(WalSegmentName segment, Mono<Duration> patience) {
        return of(segment, () -> principals.get().orNone(), patience);
    }

    private Mono<SegmentKeys> of(WalSegmentName segment, Supplier<PrincipalKeys> asked, Mono<Duration> patience) {
        return Mono.fromCallable(this::read).subscribeOn(files).flatMap(found -> {
            TidemarkException unreadable = found.unreadable().get(TdeFiles.WAL_KEYS);
            if (unreadable != null) {
                return Mono.just(SegmentKeys.plain(found, unreadable));
            }
            return hasEncrypted(found, segment)
                    ? patience.flatMap(most -> opened(found, asked.get(), most))
                            .map(opened -> keys(found, opened, segment))
                    : Mono.just(SegmentKeys.plain(found, doubt(found)));
        });
    }

    private SegmentKeys keys(TdeFiles found, OpenedFiles opened, WalSegmentName segment) {
        WalRangeTable part =
                opened.keys().wal().part(start(segment), origin.segmentSize().bytes());
        // Without the key, it cannot be said of a range more than that it is damaged.
        KeysFailed lack = opened.walClosed()
                .or(() -> part.isOpen()
                        ? Optional.empty()
                        : opened.damageIn(TdeFiles.WAL_KEYS).stream()
                                .findFirst()
                                .map(KeyDamage::asMissingKey))
                .orElse(null);
        TidemarkException doubt = opened.damageIn(TdeFiles.WAL_KEYS).stream()
                .findFirst()
                .map(KeyDamage::why)
                .orElse(null);
        return new SegmentKeys(found, opened, part, lack, doubt);
    }

    /** Returns the damage that can be seen without a key. */
    private static @Nullable TidemarkException doubt(TdeFiles found) {
        return found.walKeys().stream()
                .flatMap(keys -> keys.faults().stream())
                .findFirst()
                .map(fault -> KeyDamage.ofRanges(fault).why())
                .orElse(null);
    }

    private TdeFiles read() {
        // Most servers do not use pg_tde. Then its classes are not even loaded.
        return settings.state() == TdeSettings.State.OFF
                        || Files.notExists(origin.directory().resolve(TdeFiles.DIRECTORY))
                ? TdeFiles.none()
                : TdeDirectory.read(origin.directory(), Scope.WAL);
    }

    private boolean hasEncrypted(TdeFiles found, WalSegmentName segment) {
        return found.walKeys()
                .map(keys -> WalRangeTable.locked(keys)
                        .hasEncrypted(start(segment), origin.segmentSize().bytes()))
                .orElse(false);
    }

    /**
     * Returns whether a segment may be written before the server asks for it. If the server has pg_tde, every byte must be encrypted: no
     * plain WAL waits on its disk. That needs no key. Blocks.
     */
    boolean mayWaitOnDisk(WalSegmentName segment) {
        return Files.notExists(origin.directory().resolve(TdeFiles.DIRECTORY))
                || read().walKeys()
                        .map(keys -> WalRangeTable.locked(keys)
                                .part(start(segment), origin.segmentSize().bytes()))
                        .filter(part -> part.at(start(segment)).isPresent()
                                && part.ranges().stream().allMatch(range -> range.encryption() == Encryption.ENCRYPTED))
                        .isPresent();
    }

    private WalLocation start(WalSegmentName segment) {
        return new WalLocation(segment.timeline(), segment.start(origin.segmentSize()));
    }

    private Mono<OpenedFiles> opened(TdeFiles found, PrincipalKeys asked, Duration patience) {
        return new TimeLimit(patience, files)
                .on(new KeyOpening(asked).open(found, Scope.WAL), OpenedFiles::close)
                .onErrorResume(TimeoutException.class, late -> Mono.fromSupplier(() -> outOfReach(found, patience)))
                .doOnDiscard(OpenedFiles.class, OpenedFiles::close);
    }

    private static OpenedFiles outOfReach(TdeFiles found, Duration patience) {
        WalRangeTable locked = WalRangeTable.locked(found.walKeys().orElseThrow());
        KeysFailed why = new KeysFailed(
                Reason.UNREACHABLE,
                "the principal key of pg_tde's WAL did not arrive within " + patience.toSeconds() + " s",
                null,
                null);
        return new OpenedFiles(new InternalKeys(locked, Map.of()), Map.of(), Map.of(TdeFiles.WAL_KEYS, why));
    }

    /**
     * Checks that pg_tde/wal_keys is still the file that was read before. A new range may cover WAL that was read meanwhile;
     * the server writes a range down before it uses it. Blocks.
     *
     * @throws KeysChanged if the file has changed
     */
    void requireSameWalKeys(TdeFiles before) {
        if (!read().content(TdeFiles.WAL_KEYS).equals(before.content(TdeFiles.WAL_KEYS))) {
            throw new KeysChanged();
        }
    }

    /** The segment may have been decrypted with the wrong ranges, and has to be read again. */
    static final class KeysChanged extends Detour {
        private static final long serialVersionUID = 1L;

        KeysChanged() {
            super("pg_tde/wal_keys changed while a segment was read");
        }
    }
}
