package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.ReplayRewrite;
import io.tidemark.pipeline.keys.tde.replay.RestoredKeyRules;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces;
import io.tidemark.pipeline.postgres.wal.CopyKey;
import io.tidemark.pipeline.postgres.wal.CreatedTablespaces;
import io.tidemark.pipeline.postgres.wal.FixedKeys;
import io.tidemark.pipeline.postgres.wal.ReplayRules;
import io.tidemark.pipeline.postgres.wal.SegmentRewriter;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.stage.RewriteWal;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Rewrites WAL for a data directory that was restored. Its replay must not create tablespaces where the origin has its own, and
 * must not bring back a principal key or a key provider that the restore has replaced. For
 * every other data directory the WAL stays as it is.
 */
final class ReplayRewriting {
    private final Origin origin;
    private final ServerKeys server;
    private final SecureRandom random;
    private final Scheduler files;

    /** @param random for signatures */
    ReplayRewriting(Origin origin, ServerKeys server, SecureRandom random, Scheduler files) {
        this.origin = origin;
        this.server = server;
        this.random = random;
        this.files = files;
    }

    /** What the data directory says about rewriting a segment. */
    private record Asked(@Nullable ReplayRewrite keys, FixedKeys fixed, CreatedTablespaces tablespaces) {
        boolean isNothing() {
            return keys == null && fixed.isNone() && tablespaces == CreatedTablespaces.AS_RECORDED;
        }

        ReplayRules rulesWithoutKey() {
            return new ReplayRules(keys == null ? null : withoutKey(keys), fixed, tablespaces);
        }
    }

    /**
     * Has a file written, after rewriting it if necessary.
     *
     * @param writing writes the file through the stage that it gets, and leaves nothing behind if it fails. It is called again if a record in the segment
     *     needs the principal key, or creates a tablespace whose place has to be looked at. Few segments have such records, so
     *     the first attempt does without both
     */
    Mono<Void> write(WalFileName file, Function<UnaryOperator<Flux<ByteBuf>>, Mono<Void>> writing) {
        if (!(file instanceof WalFileName.Segment segment)) {
            return writing.apply(UnaryOperator.identity());
        }
        return Mono.fromCallable(() -> asked(segment.name().timeline()))
                .subscribeOn(files)
                .flatMap(asked -> {
                    if (asked.isNothing()) {
                        return writing.apply(UnaryOperator.identity());
                    }
                    Function<ReplayRules, Mono<Void>> attempt =
                            rules -> attempt(rules, () -> writing.apply(stage(segment.name(), rules)));
                    ReplayRewrite keys = asked.keys();
                    return keys == null
                            ? attempt.apply(asked.rulesWithoutKey())
                            : attempt.apply(asked.rulesWithoutKey())
                                    .onErrorResume(
                                            KeyWanted.class,
                                            wanted -> withKey(
                                                    keys,
                                                    key -> attempt.apply(
                                                            new ReplayRules(key, asked.fixed(), asked.tablespaces()))));
                });
    }

    /**
     * Does the same before PostgreSQL has replayed the segments in front of this one. Fails if a record needs the principal key or
     * the place of a tablespace: that replay may still change both.
     */
    Mono<Void> writeAhead(WalSegmentName segment, Function<UnaryOperator<Flux<ByteBuf>>, Mono<Void>> writing) {
        return Mono.fromCallable(() -> asked(segment.timeline()))
                .subscribeOn(files)
                .flatMap(asked -> writing.apply(
                        asked.isNothing() ? UnaryOperator.identity() : stage(segment, asked.rulesWithoutKey())));
    }

    /** Reads small files of the data directory. Blocks. */
    private Asked asked(TimelineId timeline) {
        return new Asked(
                ReplayRewrite.read(origin.directory())
                        .filter(rewrite -> rewrite.concerns(timeline))
                        .orElse(null),
                RestoredKeyRules.read(origin.directory())
                        .map(rules -> rules.on(timeline))
                        .orElse(FixedKeys.NONE),
                RestoredTablespaces.read(origin.directory())
                        .filter(restored -> restored.concerns(timeline))
                        .map(restored -> switch (restored.location()) {
                            case INSIDE -> CreatedTablespaces.INSIDE;
                            case ORIGINAL -> new OriginalPlaces(origin.directory());
                        })
                        .orElse(CreatedTablespaces.AS_RECORDED));
    }

    /** Writes the segment, again for each tablespace whose place has to be looked at first. */
    private Mono<Void> attempt(ReplayRules rules, Supplier<Mono<Void>> writing) {
        return rules.tablespaces() instanceof OriginalPlaces places
                ? Mono.defer(writing)
                        .onErrorResume(
                                OriginalPlaces.Unseen.class,
                                unseen -> Mono.fromRunnable(() -> places.look(unseen))
                                        .subscribeOn(files)
                                        .then(Mono.defer(() -> attempt(rules, writing))))
                : writing.get();
    }

    /** Rewrites without a principal key, which is enough for nearly every segment. */
    private static CopyKey withoutKey(ReplayRewrite asked) {
        return new CopyKey() {
            @Override
            public ByteBuffer addedTo(long database) {
                throw new KeyWanted();
            }

            @Override
            public boolean mayWriteProvider(long database, long place) {
                return asked.mayWriteProvider(database, place);
            }

            @Override
            public void requireDefault(Lsn record) {
                throw new KeyWanted();
            }
        };
    }

    private static UnaryOperator<Flux<ByteBuf>> stage(WalSegmentName segment, ReplayRules rules) {
        return new RewriteWal(out -> new SegmentRewriter(segment, rules, out))::apply;
    }

    private Mono<Void> withKey(ReplayRewrite asked, Function<CopyKey, Mono<Void>> use) {
        return Mono.fromCallable(() -> TdeDirectory.read(origin.directory(), TdeFiles.Scope.WAL))
                .subscribeOn(files)
                .flatMap(copy -> Mono.usingWhen(
                        server.principals().fetch(asked.header().signed(), copy),
                        key -> use.apply(asked.key(copy, key.bytes(), random)),
                        key -> Mono.fromRunnable(key::close)));
    }

    /** A record needs the new principal key, which was not fetched yet. */
    private static final class KeyWanted extends Detour {
        private static final long serialVersionUID = 1L;

        KeyWanted() {
            super("a principal key is needed to rewrite a segment");
        }
    }

    /** Returns whether a restore has left any rules for rewriting in this data directory. Blocks. */
    static boolean mayRewrite(Origin origin) {
        return RecoveryRules.REWRITING.stream().map(origin.directory()::resolve).anyMatch(Files::exists);
    }
}
