package io.tidemark.pipeline.tools.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.DroppedDatabases;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Function;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** A {@code pg_tde} directory of a server, or a copy of one, with the providers of the principal keys that open its files. */
public final class KeyDirectory {
    static final String WHO_HAS_THEM =
            "the server that wrote the segment has them in " + TdeFiles.DIRECTORY + "/" + TdeFiles.WAL_KEYS;

    private final Path path;
    private final PrincipalKeys principals;
    private final Scheduler files;

    public KeyDirectory(Path path, PrincipalKeys principals, Scheduler files) {
        this.path = path;
        this.principals = principals;
        this.files = files;
    }

    /** Returns what is in the directory. If a principal key cannot be fetched, the report says so. */
    public KeyReport report() {
        return await(Mono.usingWhen(
                load(() -> withDropped(read(Scope.FULL)), Scope.FULL),
                loaded -> Mono.fromCallable(() -> KeyInventory.report(loaded)),
                loaded -> Mono.fromRunnable(loaded::close)));
    }

    /** Only the directory of a server says which databases were dropped. A copy under another name may be beside any cluster. */
    private TdeFiles withDropped(TdeFiles found) {
        Path dataDirectory = path.toAbsolutePath().getParent();
        return dataDirectory != null && path.endsWith(TdeFiles.DIRECTORY)
                ? DroppedDatabases.marked(found, dataDirectory)
                : found;
    }

    /**
     * Runs work with the keys, and wipes them afterwards.
     *
     * @return fails with {@link KeysFailed} if there are no keys. A missing or empty directory never means that all data is
     *     plain
     */
    <T> Mono<T> use(Scope scope, Function<LoadedKeys, Mono<T>> work) {
        return Mono.usingWhen(load(() -> read(scope), scope), work, loaded -> Mono.fromRunnable(loaded::close));
    }

    /** As {@link #use}, but there may be no keys. For work on a data directory that recognises plain data by its content. */
    <T> Mono<T> useIfAny(Scope scope, Function<LoadedKeys, Mono<T>> work) {
        return Mono.usingWhen(
                load(() -> withDropped(TdeDirectory.inside(path, scope)), scope),
                work,
                loaded -> Mono.fromRunnable(loaded::close));
    }

    /**
     * As {@link #useIfAny}, for a server's own directory and its WAL. {@code wal_keys} may be missing, because pg_tde creates
     * this file only when it has to encrypt WAL.
     *
     * @return fails with {@link KeysFailed} if the directory is missing, because then nothing is known about the WAL
     */
    <T> Mono<T> useOfServer(Function<LoadedKeys, Mono<T>> work) {
        return Mono.usingWhen(
                load(() -> Files.isDirectory(path) ? TdeDirectory.inside(path, Scope.WAL) : read(Scope.WAL), Scope.WAL),
                work,
                loaded -> Mono.fromRunnable(loaded::close));
    }

    private Mono<LoadedKeys> load(Callable<TdeFiles> reading, Scope scope) {
        return Mono.fromCallable(reading)
                .subscribeOn(files)
                .flatMap(found -> new KeyOpening(principals)
                        .open(found, scope)
                        .map(opened -> new LoadedKeys(path, found, opened)))
                .doOnDiscard(LoadedKeys.class, LoadedKeys::close);
    }

    private TdeFiles read(Scope scope) {
        TdeFiles found = TdeDirectory.inside(path, scope);
        if (!found.hasKeys()) {
            Path deeper = path.resolve(TdeFiles.DIRECTORY);
            throw new KeysFailed(
                    Reason.ABSENT,
                    path + (Files.isDirectory(path) ? " holds no pg_tde keys" : " is not a directory"),
                    Files.isDirectory(deeper)
                            ? "name " + deeper
                            : "name the " + TdeFiles.DIRECTORY + " of the server that wrote the data, or a copy of it",
                    null);
        }
        return found;
    }

    /** The files, and their keys as far as they could be opened. */
    record LoadedKeys(Path path, TdeFiles files, OpenedFiles opened) implements AutoCloseable {

        /**
         * Returns the ranges of WAL with their keys, lent.
         *
         * @throws KeysFailed if the keys cannot be fetched, or if there are no keys of WAL
         */
        WalRangeTable ranges() {
            if (!hasRanges()) {
                throw new KeysFailed(
                        Reason.ABSENT,
                        path + " has no WAL keys, so it does not say which WAL is encrypted",
                        WHO_HAS_THEM,
                        null);
            }
            return rangesIfAny();
        }

        /**
         * As {@link #ranges}, for encrypting. It also fails if any range is damaged: WAL that is encrypted under a wrong range
         * would be noticed only by the server that reads it.
         */
        WalRangeTable soundRanges() {
            WalRangeTable ranges = ranges();
            opened.damageIn(TdeFiles.WAL_KEYS).stream().findFirst().ifPresent(damage -> {
                throw damage.why();
            });
            return ranges;
        }

        boolean hasRanges() {
            return files.unreadable().containsKey(TdeFiles.WAL_KEYS)
                    || files.walKeys().isPresent();
        }

        /**
         * As {@link #ranges}, but returns an empty table if there are no keys of WAL.
         *
         * @throws KeysFailed if there are such keys, but they cannot be fetched
         */
        WalRangeTable rangesIfAny() {
            TidemarkException unreadable = files.unreadable().get(TdeFiles.WAL_KEYS);
            if (unreadable != null) {
                throw unreadable;
            }
            opened.walClosed().ifPresent(why -> {
                throw why;
            });
            return opened.keys().wal();
        }

        @Override
        public void close() {
            opened.close();
        }
    }
}
