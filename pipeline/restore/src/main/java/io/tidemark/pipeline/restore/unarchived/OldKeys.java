package io.tidemark.pipeline.restore.unarchived;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.CapturedKeys;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.keys.tde.KeyDamage;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Gets pg_tde's keys of the cluster that a restore replaces: from its own {@code pg_tde/}, or from the repository if that
 * directory or its principal key is lost. It holds them until it is closed, because the restore moves or removes the key files
 * before it reads the WAL for the last time. Thread-safe.
 */
public final class OldKeys implements AutoCloseable {
    /** How many of the newest captures are looked at for WAL that has lost its key files. */
    private static final int MOST_CAPTURES = 32;

    private final PrincipalKeys principals;
    private final Scheduler files;
    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();

    public OldKeys(PrincipalKeys principals, Scheduler files) {
        this.principals = principals.orNone();
        this.files = files;
    }

    /** Returns the keys of the relations in a data directory, lent. Those that cannot be had are left out. */
    public InternalKeys ofRelations(Path cluster) {
        try {
            return opened(
                            await(new TdeDirectory(cluster, files).read(TdeFiles.Scope.FULL)),
                            cluster,
                            TdeFiles.Scope.FULL)
                    .keys();
        } catch (TidemarkException unreadable) {
            return InternalKeys.none();
        }
    }

    /** Returns the keys of a directory with WAL. A key that cannot be had is a part of the result. */
    public WalKeys of(WalSource source, ClusterFacts cluster, CaptureReader captures) throws IOException {
        try {
            TdeFiles found = await(new TdeDirectory(source.keyHome(), files).read(TdeFiles.Scope.WAL));
            if (found.content(TdeFiles.WAL_KEYS)
                    .filter(ByteBuffer::hasRemaining)
                    .isPresent()) {
                return own(found, source.keyHome(), captures);
            }
            return source.cluster() == null ? fitting(source, cluster, captures) : WalKeys.none();
        } catch (PostgresFailed unreadable) {
            return lacking(new KeysFailed(SystemWords.of(unreadable), unreadable));
        }
    }

    private static WalKeys lacking(KeysFailed why) {
        return new WalKeys(TdeFiles.none(), WalRangeTable.of(List.of()), why);
    }

    private WalKeys own(TdeFiles found, Path home, CaptureReader captures) {
        OpenedFiles opened = opened(found, home, TdeFiles.Scope.WAL);
        KeysFailed lack = opened.walClosed()
                .or(() ->
                        opened.damageIn(TdeFiles.WAL_KEYS).stream().findFirst().map(KeyDamage::asMissingKey))
                .orElse(null);
        WalRangeTable ranges = opened.keys().wal();
        if (ranges.isOpen()) {
            return new WalKeys(found, ranges, lack);
        }
        List<WalRangeTable> known =
                awaitList(captured(captures).map(WalKeys::ranges).startWith(ranges));
        WalRangeTable joined = WalRangeTable.open(found.walKeys().orElseThrow(), known.toArray(WalRangeTable[]::new));
        held.add(joined::close);
        return new WalKeys(found, joined, joined.isOpen() ? null : lack);
    }

    private OpenedFiles opened(TdeFiles found, Path home, TdeFiles.Scope scope) {
        return await(new KeyOpening(principals.by(providers -> provider -> providers.of(within(home, provider))))
                .open(found, scope)
                .doOnNext(keys -> held.add(keys::close)));
    }

    /** A key ring with a relative path has moved together with its data directory. */
    private static ProviderFile.Provider within(Path home, ProviderFile.Provider provider) {
        return provider.options() instanceof ProviderFile.FileOptions ring && Files.exists(home.resolve(ring.path()))
                ? new ProviderFile.Provider(
                        provider.id(),
                        provider.name(),
                        new ProviderFile.FileOptions(home.resolve(ring.path()).toString()))
                : provider;
    }

    /** Returns the captured keys that decrypt the most segments of a directory; none if more of them are plain. */
    private WalKeys fitting(WalSource source, ClusterFacts cluster, CaptureReader captures) throws IOException {
        List<WalKeys> all = awaitList(captured(captures));
        WalKeys best = null;
        int most = Math.max(1, WalListing.written(source, cluster, WalKeys.none()));
        for (WalKeys keys : all) {
            int written = WalListing.written(source, cluster, keys);
            if (written > most || (written == most && best == null)) {
                best = keys;
                most = written;
            }
        }
        return best != null
                ? best
                : all.stream()
                        .map(WalKeys::lack)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .map(OldKeys::lacking)
                        .orElseGet(WalKeys::none);
    }

    /** Emits the WAL keys of the newest captures, newest first. A capture is left out if a newer one has all of its keys. */
    private Flux<WalKeys> captured(CaptureReader captures) {
        List<Set<String>> seen = new ArrayList<>();
        return captures.all()
                .sort(Comparator.comparing(CatalogName.Capture::capture).reversed())
                .take(MOST_CAPTURES)
                .transform(inTurn(
                        capture -> captures.files(capture.node(), capture.capture())
                                .map(found -> found.within(TdeFiles.Scope.WAL))
                                .filter(found -> !found.walBaseIvs().isEmpty()
                                        && seen.stream().noneMatch(newer -> newer.containsAll(found.walBaseIvs()))
                                        && seen.add(found.walBaseIvs()))
                                .flatMap(found -> new CapturedKeys(captures, principals)
                                        .of(capture.node(), capture.capture())
                                        .doOnNext(keys -> held.add(keys::close))
                                        .map(keys -> new WalKeys(found, keys.wal(), null)))
                                .onErrorResume(KeysFailed.class, why -> Mono.just(lacking(why)))
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        1));
    }

    @Override
    public void close() {
        for (Runnable wiping = held.poll(); wiping != null; wiping = held.poll()) {
            wiping.run();
        }
    }
}
