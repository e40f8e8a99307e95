package io.tidemark.pipeline.restore.tde;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.ReplayRewrite;
import io.tidemark.pipeline.keys.tde.replay.RestoredKeyRules;
import io.tidemark.pipeline.postgres.wal.CopyKey;
import io.tidemark.pipeline.postgres.wal.CreatedTablespaces;
import io.tidemark.pipeline.postgres.wal.FixedKeys;
import io.tidemark.pipeline.postgres.wal.ReplayRules;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Changes the WAL that lies in the backup itself, so that the restored server can replay it. archive-get does the same, but
 * only for WAL that it fetches. Must be closed, to wipe the copy's key.
 */
final class BackupWalRewriter implements AutoCloseable {
    private static final FilePath WAL = FilePath.of("pg_wal");
    private static final String PARTIAL = ".partial";

    private final Lsn redo;
    private final CreatedTablespaces tablespaces;
    private final RestoredKeyRules fixed;
    private final @Nullable Rewrapped keys;

    /**
     * @param redo where replay begins
     * @param keys given; null if the copy keeps the origin's principal key, or has none
     */
    BackupWalRewriter(Lsn redo, CreatedTablespaces tablespaces, RestoredKeyRules fixed, @Nullable Rewrapped keys) {
        this.fixed = fixed;
        this.redo = redo;
        this.tablespaces = tablespaces;
        this.keys = keys;
    }

    /** Makes the rules for a cluster without pg_tde. */
    BackupWalRewriter(Lsn redo, CreatedTablespaces tablespaces) {
        this(redo, tablespaces, new RestoredKeyRules(FixedKeys.NONE, new TimelineId(1)), null);
    }

    /** The keys of a copy that uses another principal key than its origin. */
    static final class Rewrapped implements AutoCloseable {
        private final TdeFiles copy;
        private final ReplayRewrite rewrite;
        private final SecretBytes key;
        private final SecureRandom random;

        /**
         * @param files the copy's {@code pg_tde/} with {@link ReplayRewrite#FILE}
         * @param key the copy's principal key, lent
         * @param random for signatures
         */
        Rewrapped(Map<String, byte[]> files, SecretBytes key, SecureRandom random) {
            this.copy = TdeFiles.of(files, Instant.EPOCH);
            this.rewrite = ReplayRewrite.parse(
                    ReplayRewrite.FILE, ByteBuffer.wrap(requireNonNull(files.get(ReplayRewrite.FILE))));
            this.key = key.duplicate();
            this.random = random;
        }

        /** Null if replay does not need the segment. */
        private @Nullable CopyKey of(WalSegmentName segment) {
            return rewrite.concerns(segment.timeline()) ? rewrite.key(copy, key, random) : null;
        }

        @Override
        public void close() {
            key.close();
        }
    }

    /** Returns the name of the WAL segment that the file holds, complete or partial. Empty for other files. */
    static Optional<WalSegmentName> segment(StoredFile file) {
        if (file.relation() != null || !file.path().isDirectlyBelow(WAL)) {
            return Optional.empty();
        }
        String name = file.path().name();
        String segment = name.endsWith(PARTIAL) ? name.substring(0, name.length() - PARTIAL.length()) : name;
        return WalSegmentName.isName(segment) ? Optional.of(WalSegmentName.parse(segment)) : Optional.empty();
    }

    /**
     * Emits how a segment must be changed.
     *
     * @param plain reads the decrypted segment. Used only if the segment is replayed
     */
    Mono<WalChanges> changes(WalSegmentName segment, WalSegmentSize size, Supplier<Flux<ByteBuf>> plain) {
        return segment.end(size).isAfter(redo)
                ? WalChanges.of(
                        segment,
                        size,
                        new ReplayRules(
                                keys == null ? null : keys.of(segment), fixed.on(segment.timeline()), tablespaces),
                        Flux.defer(plain))
                : Mono.just(WalChanges.NONE);
    }

    /** Returns the rules for a segment of the old cluster. Its tablespaces stay as they are, because only the same cluster replays them. */
    ReplayRules rulesOfOld(WalSegmentName segment) {
        return new ReplayRules(
                keys == null ? null : keys.of(segment), fixed.on(segment.timeline()), CreatedTablespaces.AS_RECORDED);
    }

    @Override
    public void close() {
        if (keys != null) {
            keys.close();
        }
    }
}
