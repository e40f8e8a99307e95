package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.InternalKeyLines;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The keys with which an instant recovery encrypts the pages that it fetches later. Replay and rotations change {@code pg_tde/}, so the filling
 * keeps its own copy of the keys that the restore has chosen, encrypted under the repository's keyset. Must be closed, to wipe them.
 */
public final class FillingKeys implements FileChange.Choice, AutoCloseable {
    private final InternalKeys written;
    private final InternalKeys stored;
    private final int relationSegmentBlocks;

    /**
     * @param written the keys that the pages get on the disk, given
     * @param stored the origin's keys of files that are stored encrypted and get another key, given
     */
    FillingKeys(InternalKeys written, InternalKeys stored, int relationSegmentBlocks) {
        this.written = written;
        this.stored = stored;
        this.relationSegmentBlocks = relationSegmentBlocks;
    }

    /** Returns the keys of a cluster without pg_tde. */
    public static FillingKeys none() {
        return new FillingKeys(InternalKeys.none(), InternalKeys.none(), 0);
    }

    /** The name binds the keys to one filling. */
    private static ObjectName name(ClaimName claim) {
        return ObjectName.of(claim.objectName().value() + ".keys");
    }

    /** The content is the length of the first list of keys, and both lists. */
    public byte[] encrypted(SealedObjects objects, ClaimName claim) {
        byte[] first = InternalKeyLines.write(written);
        byte[] second = InternalKeyLines.write(stored);
        byte[] both = ByteBuffer.allocate(Integer.BYTES + first.length + second.length)
                .putInt(first.length)
                .put(first)
                .put(second)
                .array();
        try {
            return await(objects.encrypted(name(claim), both));
        } finally {
            List.of(first, second, both).forEach(secret -> Arrays.fill(secret, (byte) 0));
        }
    }

    /** The result is given. Fails with {@code ForeignObject} or {@code IntegrityFailed} if the bytes are damaged or have another keyset. */
    public static FillingKeys decrypted(
            SealedObjects objects, ClaimName claim, byte[] encrypted, int relationSegmentBlocks) {
        byte[] both = await(objects.decrypted(name(claim), encrypted));
        try {
            int end = Integer.BYTES + ByteBuffer.wrap(both).getInt();
            String where = "the keys of the filling";
            return new FillingKeys(
                    InternalKeyLines.read(where, ByteBuffer.wrap(both, Integer.BYTES, end - Integer.BYTES)),
                    InternalKeyLines.read(where, ByteBuffer.wrap(both, end, both.length - end)),
                    relationSegmentBlocks);
        } finally {
            Arrays.fill(both, (byte) 0);
        }
    }

    @Override
    public Mono<FileChange> changeOf(StoredFile file, List<PageSpan> zeros, Supplier<Flux<ByteBuf>> content) {
        return Mono.fromCallable(() -> {
            RelationSegment relation = requireNonNull(file.relation());
            InternalKey old = stored.relation(relation.locator()).orElse(null);
            if (file.state() == FileState.PLAIN || (file.state() == FileState.AS_FOUND && old == null)) {
                return FileChange.NONE;
            }
            InternalKey key = written.relation(relation.locator())
                    .orElseThrow(() -> new IntegrityFailed("the filling has no key for '" + file.path() + "'"));
            return file.state() == FileState.AS_FOUND
                    ? new KeyReplacement(file.path(), relation, relationSegmentBlocks, requireNonNull(old), key)
                    : new RelationEncryption(relation, relationSegmentBlocks, key, zeros, null);
        });
    }

    @Override
    public void close() {
        written.close();
        stored.close();
    }
}
