package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.backup.run.EncryptionDetector;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.tde.OpenPgTde;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeSource;
import io.tidemark.pipeline.postgres.BaseBackupCommand.ServerVerification;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The keys of a running server's pg_tde. They are read before, during and after the backup, and stored in all of its
 * repositories each time, because relations are dropped and get new keys meanwhile. A file without a key is no fault if it is
 * gone when the backup ends: replay removes it from a copy too.
 */
final class OnlineKeys implements EncryptionDetector.Watch, AutoCloseable {
    private static final int MOST_NAMED = 5;
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private final BackupParts parts;
    private final OnlineServer server;
    private final Node node;
    private final TdeSource source;
    /** Whether the keys are read over the SQL connection, and not from disk. */
    private final boolean isAsked;

    private final SeenKeys seen;
    private final Map<FilePath, KeysFailed> keyless = new TreeMap<>();
    private final List<FilePath> keylessMaps = new ArrayList<>();
    private @Nullable TargetSet targets;
    /** Why the last attempt to read the keys failed; null if it succeeded. */
    private @Nullable PostgresFailed unreadable;

    private int asked;

    /** @param dataDirectory the server's data directory; null if the key files have to be read over the connection */
    OnlineKeys(BackupParts parts, ServerSession session, Node node, @Nullable Path dataDirectory) {
        this.parts = parts;
        this.server = session.server();
        this.node = node;
        this.source = dataDirectory == null ? session.tde() : new TdeDirectory(dataDirectory, parts.files());
        this.isAsked = dataDirectory == null;
        this.seen = parts.keys(source, dataDirectory, node);
    }

    OnlineServer server() {
        return server;
    }

    SeenKeys seen() {
        return seen;
    }

    /**
     * Reads the keys. Fails if they cannot be read although the server certainly has some. If that is uncertain, the files will
     * show it. A server that has not loaded pg_tde is not asked by SQL: most roles may not read its files, and each attempt
     * would write an error into the server's log.
     */
    Mono<Void> look() {
        if (isSpared()) {
            return Mono.empty();
        }
        return read(seen.look()).then(Mono.defer(() -> {
            if (!mayBeLeftOver()) {
                parts.reportClosedKeys(seen);
            }
            return unreadable != null && server.encryptsWal() ? Mono.error(unreadable) : Mono.empty();
        }));
    }

    /** An uninstalled pg_tde leaves its key files behind. */
    private boolean mayBeLeftOver() {
        return server.lacksTde() && !seen.isEmpty() && !seen.files().encryptsWal();
    }

    /** Returns the libraries for the manifest. Beside key files, an empty list is recorded too, because it tells a restore that they are left over. */
    @Nullable
    String libraries() {
        return server.libraries() == null && mayBeLeftOver() ? "" : server.libraries();
    }

    private boolean isSpared() {
        return isAsked && !server.hasTde() && seen.isEmpty();
    }

    private Mono<Void> read(Mono<Void> look) {
        return look.doOnSuccess(seen -> unreadable = null).onErrorResume(PostgresFailed.class, why -> {
            unreadable = why;
            return Mono.empty();
        });
    }

    /** Whether trying again is useless, because a privilege is missing. */
    private boolean isDenied() {
        return unreadable != null
                && unreadable.sqlState().filter(INSUFFICIENT_PRIVILEGE::equals).isPresent();
    }

    /**
     * Stores the keys of the first {@link #look}.
     *
     * @param set the repositories that get these keys and all later ones
     */
    Mono<Void> storeIn(TargetSet set) {
        targets = set;
        return Mono.defer(this::captured);
    }

    @Override
    public Mono<Void> lookAgain(FilePath file) {
        return (isDenied() ? Mono.<Void>empty() : read(isTimeToAsk() ? seen.look() : seen.lookForChanges()))
                .then(Mono.defer(() -> unreadable == null ? captured() : unread(file, unreadable)));
    }

    /**
     * Whether to ask again for principal keys that could not be had: at the first file that needs them, at the second, the
     * fourth, the eighth and so on. So few files stay encrypted after a short outage, and a long outage does not delay the
     * backup at each file.
     */
    private boolean isTimeToAsk() {
        asked++;
        return Integer.bitCount(asked) == 1;
    }

    /**
     * Fails because a file needs keys that cannot be read. Without pg_tde, an unreadable relation is only damaged and needs no
     * keys.
     */
    private Mono<Void> unread(FilePath file, PostgresFailed why) {
        boolean isRelation = !file.isDirectlyBelow(EncryptionDetector.PG_TDE);
        return isRelation && !server.hasTde()
                ? Mono.empty()
                : Mono.error(new PostgresFailed(
                        file + " is there, so this cluster is encrypted, and a backup needs its keys: "
                                + why.getMessage(),
                        why.hint().orElse(""),
                        why));
    }

    @Override
    public void keyless(FilePath file, KeysFailed why) {
        keyless.put(file, why);
    }

    @Override
    public void keylessMap(FilePath file) {
        keylessMaps.add(file);
    }

    /** Emits the maps that had no key, and whose relations were dropped or rewritten since. Any other such map is damaged. */
    Flux<FilePath> goneMaps() {
        return Flux.defer(() -> Flux.fromIterable(List.copyOf(keylessMaps)))
                .transform(inTurn(
                        file -> source.hasContent(file).filter(still -> !still).map(gone -> file)));
    }

    @Override
    public boolean hasTde() {
        return server.hasTde() || seen.hasFiles();
    }

    /**
     * Reads the keys for the last time, then looks for the files that had no key. Fails if one is still there, because no copy
     * could read it.
     */
    Mono<Void> after() {
        return lastLook()
                .then(Mono.defer(this::captured))
                .then(Mono.fromRunnable(this::tellStillClosed))
                .thenMany(Flux.defer(() -> Flux.fromIterable(List.copyOf(keyless.keySet()))))
                .transform(inTurn(
                        file -> source.hasContent(file).filter(still -> still).map(still -> file)))
                .collectList()
                .doOnNext(this::requireNone)
                .then();
    }

    private Mono<Void> lastLook() {
        if (isSpared() || isDenied()) {
            return Mono.empty();
        }
        // If reading has always failed but no file needed a key, none is missing now.
        return unreadable == null ? seen.look() : read(seen.look());
    }

    private void tellStillClosed() {
        seen.closed()
                .forEach((file, why) -> parts.events()
                        .report(Event.of(mayBeLeftOver() ? BackupEvent.KEYS_LEFT_OVER : BackupEvent.KEYS_STILL_CLOSED)
                                .with("file", file)
                                .with("why", SystemWords.of(why))));
    }

    private void requireNone(List<FilePath> left) {
        if (!left.isEmpty()) {
            KeysFailed first = keyless.get(left.get(0));
            if (server.hasFork()) {
                throw new KeysFailed(left.get(0) + " cannot be verified: " + OpenPgTde.FOUND, OpenPgTde.HINT, first);
            }
            if (left.size() == 1 && first != null) {
                throw first;
            }
            List<String> named = new ArrayList<>();
            left.stream().limit(MOST_NAMED).forEach(file -> named.add(file.toString()));
            throw new KeysFailed(
                    KeysFailed.Reason.ABSENT,
                    Plural.of(left.size(), "file is", "files are")
                            + " encrypted, or damaged, and pg_tde has no key for them: " + String.join(", ", named)
                            + (left.size() > MOST_NAMED ? ", …" : ""),
                    "a restored server would start but could not read them: find pg_tde/*_keys as they were, or restore or drop the relations",
                    first);
        }
        keyless.keySet()
                .forEach(file ->
                        parts.events().report(Event.of(BackupEvent.KEY_MISSING).with("file", file)));
    }

    /**
     * Asks the server to verify checksums unless it has encrypted files. It would check their encrypted pages, and now and then
     * fail a backup for no reason.
     */
    ServerVerification verification() {
        return seen.isEmpty() ? server.verification() : ServerVerification.OFF;
    }

    TdeSummary summary() {
        return TdeSummary.of(seen);
    }

    private Mono<Void> captured() {
        TargetSet set = targets;
        return set == null ? Mono.empty() : parts.storeKeyFiles(seen, server.system(), node, set);
    }

    @Override
    public void close() {
        seen.close();
    }
}
