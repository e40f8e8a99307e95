package io.tidemark.pipeline.keys.tde;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectMissing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the keys of a node's WAL in its captures.
 *
 * <p>A server only adds ranges to its file {@code wal_keys}, so a later capture may have the keys of an earlier one. But the
 * ranges are always taken from the requested capture, and a later one gives only the keys. That is because a node that was
 * built again has another file of the same name, and a standby may write the same WAL again in a new range.
 */
public final class CapturedKeys {
    /** Enough, because a server makes a few captures a day, and damage is most likely recent. */
    private static final int MOST_EARLIER = 100;

    /** So many of the newest captures are tried, because several of them may be from the same second. */
    private static final int MOST_LATER = 4;

    private final CaptureReader captures;
    private final KeyOpening opening;

    /** @param principals used only if the internal keys were not stored */
    public CapturedKeys(CaptureReader captures, PrincipalKeys principals) {
        this.captures = captures;
        this.opening = new KeyOpening(principals);
    }

    /**
     * Returns the keys for the WAL that the node wrote up to a capture, given. They come from the repository if they were
     * stored with any capture of the node. Otherwise they come from the capture's files, and the principal key that these
     * name is fetched.
     *
     * @return fails with {@link KeysFailed} if the principal key is not available, or if this version does not know the format
     *     of the files. If an entry of the files was damaged, and no other capture has its key, that range has no key.
     */
    public Mono<InternalKeys> of(Node node, CaptureName capture) {
        return kept(node, capture::equals, Function.identity())
                .switchIfEmpty(Mono.defer(() -> captures.files(node, capture)
                        .map(files -> ofFiles(node, capture, files))
                        .onErrorResume(CapturedKeys::isLost, lost -> Mono.just(ofLater(node, capture, lost)))
                        .flatMap(Function.identity())));
    }

    private Mono<InternalKeys> ofFiles(Node node, CaptureName capture, TdeFiles files) {
        TidemarkException unreadable = files.unreadable().get(TdeFiles.WAL_KEYS);
        if (unreadable != null) {
            return Mono.error(new KeyDamage(TdeFiles.WAL_KEYS, null, unreadable).asMissingKey());
        }
        WalKeyFile ranges = files.walKeys()
                .orElseThrow(() -> new IntegrityFailed("capture " + capture + " of node " + node + " has no WAL keys"));
        // A new principal key makes a new capture, but the keys of the WAL stay the same.
        return kept(node, perhapsLater(capture), keys -> within(ranges, keys))
                .switchIfEmpty(ofEarlier(node, capture, ranges, WalRangeTable::isOpen))
                .switchIfEmpty(Mono.defer(() -> opened(files).flatMap(keys -> completed(node, capture, ranges, keys))))
                .onErrorResume(
                        KeysFailed.class,
                        why -> newest(node, capture, files.walBaseIvs(), ranges)
                                // The newer principal key may be on another server, which may answer later.
                                .onErrorMap(KeysFailed.class, newer -> newer.isTransient() ? newer : why)
                                .switchIfEmpty(Mono.error(why)));
    }

    /** Returns keys that are enough for a part of the capture's WAL, from an earlier capture, given. Empty if none has them. */
    Mono<InternalKeys> ofEarlier(Node node, CaptureName capture, Predicate<WalRangeTable> enough) {
        return captures.files(node, capture)
                .flatMap(files -> Mono.justOrEmpty(files.walKeys()))
                .onErrorComplete(Unreadable::isAboutOneObject)
                .flatMap(ranges -> ofEarlier(node, capture, ranges, enough));
    }

    private Mono<InternalKeys> ofEarlier(
            Node node, CaptureName capture, WalKeyFile ranges, Predicate<WalRangeTable> enough) {
        return earlier(node, capture)
                .map(keys -> within(ranges, keys))
                .filter(keys -> enough.test(keys.wal()))
                .doOnDiscard(InternalKeys.class, InternalKeys::close)
                .next();
    }

    /** Emits the keys that were stored with earlier captures, newest first, given. */
    private Flux<InternalKeys> earlier(Node node, CaptureName capture) {
        return captures.keysOf(node)
                .filter(earlier -> earlier.compareTo(capture) < 0)
                .collectList()
                .flatMapIterable(CapturedKeys::newestFirst)
                .take(MOST_EARLIER)
                .transform(inTurn(earlier -> captures.keys(node, earlier).onErrorComplete(CapturedKeys::isLost), 1))
                .onErrorComplete(AccessRefused.class);
    }

    private static boolean isLost(Throwable error) {
        return error instanceof ObjectMissing || error instanceof IntegrityFailed || error instanceof DamagedObject;
    }

    /**
     * Uses the keys of the next capture if this one is lost. Its ranges are most likely the same, and the caller checks the
     * decrypted WAL.
     */
    private Mono<InternalKeys> ofLater(Node node, CaptureName capture, Throwable lost) {
        return kept(node, later(capture), Function.identity()).switchIfEmpty(Mono.error(lost));
    }

    private static Predicate<CaptureName> later(CaptureName than) {
        return capture -> capture.compareTo(than) > 0;
    }

    /** Captures of the same second are in no order. */
    private static Predicate<CaptureName> perhapsLater(CaptureName than) {
        return capture -> !capture.equals(than) && !capture.time().isBefore(than.time());
    }

    /** @param use receives keys, given, and returns the wanted ones; the first result with all keys of WAL is used */
    private Mono<InternalKeys> kept(Node node, Predicate<CaptureName> which, Function<InternalKeys, InternalKeys> use) {
        return captures.keysOf(node)
                .filter(which)
                .transform(inTurn(kept -> captures.keys(node, kept), 1))
                .map(use)
                // The keys of relations may have been available when those of WAL were not.
                .filter(keys -> keys.wal().isOpen())
                .doOnDiscard(InternalKeys.class, InternalKeys::close)
                .next()
                // An archiver may have no permission to read them.
                .onErrorResume(AccessRefused.class, withheld -> Mono.empty());
    }

    /** @param keys given */
    private static InternalKeys within(WalKeyFile ranges, InternalKeys keys) {
        try (keys) {
            return new InternalKeys(WalRangeTable.open(ranges, keys.wal()), Map.of());
        }
    }

    /**
     * Takes missing keys from earlier captures. An entry of the file may have been damaged since then.
     *
     * @param keys given
     */
    private Mono<InternalKeys> completed(Node node, CaptureName capture, WalKeyFile ranges, InternalKeys keys) {
        return keys.wal().isOpen()
                ? Mono.just(keys)
                : earlier(node, capture)
                        .map(earlier -> {
                            try (earlier) {
                                return new InternalKeys(
                                        WalRangeTable.open(ranges, keys.wal(), earlier.wal()), Map.of());
                            }
                        })
                        .filter(whole -> whole.wal().isOpen())
                        .doOnDiscard(InternalKeys.class, InternalKeys::close)
                        .next()
                        .doOnNext(whole -> keys.close())
                        .defaultIfEmpty(keys);
    }

    private Mono<InternalKeys> opened(TdeFiles files) {
        return opening.open(files, Scope.WAL).map(opened -> {
            opened.walClosed().ifPresent(why -> {
                opened.close();
                throw why;
            });
            return opened.keys();
        });
    }

    /**
     * Tries the files of later captures. If the principal key was changed, the old one may no longer exist, but the new one
     * opens the same internal keys.
     */
    private Mono<InternalKeys> newest(Node node, CaptureName than, Set<String> baseIvs, WalKeyFile ranges) {
        return Mono.defer(() -> {
            List<KeysFailed> failures = new ArrayList<>();
            return captures.of(node)
                    .filter(perhapsLater(than))
                    .collectList()
                    .flatMapIterable(CapturedKeys::newestFirst)
                    .transform(inTurn(capture -> captures.files(node, capture), 1))
                    .filter(files -> files.walBaseIvs().containsAll(baseIvs))
                    .take(MOST_LATER)
                    .distinct(CapturedKeys::wayToKey)
                    .transform(inTurn(
                            files -> opened(files)
                                    .doOnError(KeysFailed.class, failures::add)
                                    .onErrorComplete(KeysFailed.class),
                            1))
                    .next()
                    .doOnDiscard(InternalKeys.class, InternalKeys::close)
                    .map(keys -> within(ranges, keys))
                    .switchIfEmpty(Mono.defer(() -> failures.isEmpty() ? Mono.empty() : Mono.error(failures.get(0))));
        });
    }

    private static Optional<List<Object>> wayToKey(TdeFiles files) {
        return files.walKeys()
                .flatMap(WalKeyFile::header)
                .map(header -> List.of(header.info().name(), files.provider(header.info())));
    }

    private static List<CaptureName> newestFirst(List<CaptureName> captures) {
        Collections.reverse(captures);
        return captures;
    }
}
