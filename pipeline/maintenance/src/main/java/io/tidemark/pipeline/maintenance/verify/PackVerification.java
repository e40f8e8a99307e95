package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.maintenance.verify.NeededChunks.Claim;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.pack.PackListing;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.stage.Expand;
import io.tidemark.sinks.ByteRange;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reads one pack from its beginning to its end, and compares its chunks and their pages with what the backups say about them. If
 * that fails, it reads the needed chunks one by one, to find out which backups depend on the damaged part. One use.
 */
final class PackVerification {
    private final SealedObjects objects;
    private final NeededChunks needs;
    private final NeededChunks.Needed needed;
    private final CatalogName.Pack name;
    private final Supplier<PageDigests> digests;
    private final Map<Claim, BitSet> claims;
    private final Map<Long, List<Claim>> byOffset;

    /** @param unread backups whose manifests could not be read to their end, so that their needs are not known */
    static Unit unit(
            SealedObjects objects,
            NeededChunks needs,
            NeededChunks.Needed needed,
            Supplier<PageDigests> digests,
            Set<BackupLabel> unread,
            Clock clock) {
        return Unit.of(
                needs.name(needed),
                needed.pack.objectLength(),
                () -> new PackVerification(objects, needs, needed, digests).run(unread, clock));
    }

    private PackVerification(
            SealedObjects objects, NeededChunks needs, NeededChunks.Needed needed, Supplier<PageDigests> digests) {
        this.objects = objects;
        this.needs = needs;
        this.needed = needed;
        this.digests = digests;
        this.name = needs.name(needed);
        this.claims = needs.claims(needed);
        this.byOffset = claims.keySet().stream()
                .collect(Collectors.groupingBy(claim -> claim.chunk().offset(), TreeMap::new, Collectors.toList()));
    }

    private Unit.Result run(Set<BackupLabel> unread, Clock clock) {
        RuntimeException failure = Unit.damageOf(objects, this::readWhole);
        boolean isWholeRead = failure == null;
        failure = isWholeRead ? needed.layoutFailure : failure;
        if (failure == null) {
            return Unit.Result.of(name, null);
        }
        Damage damage = Damage.of(name, failure, clock.instant());
        if (damage.kind() == Damage.Kind.MISSING || !hasItsLength()) {
            return Unit.Result.of(name, damage);
        }
        BitSet spared = (BitSet) needed.backups.clone();
        spared.andNot(needed.withoutLayout);
        if (!isWholeRead) {
            leaveOutAffected(spared);
        }
        return Unit.Result.of(
                name,
                damage.sparing(needs.labels(spared).stream()
                        .filter(label -> !unread.contains(label))
                        .toList()));
    }

    private void readWhole() {
        AtomicReference<Comparison> last = new AtomicReference<>();
        awaitDone(objects.read(
                name.objectName(),
                found -> objects.exactly().watched(found, () -> {
                    last.set(new Comparison());
                    return requireNonNull(last.get());
                })));
        if (requireNonNull(last.get()).chunks < byOffset.size()) {
            throw new IntegrityFailed(name.objectName() + " is corrupt: a backup needs a chunk that it does not have");
        }
    }

    /** A restore refuses a pack of another length, whichever part of it is needed. */
    private boolean hasItsLength() {
        return await(PackListing.lacking(
                        prefix -> objects.list(name.objectName().value()), name.system(), List.of(needed.pack)))
                .isEmpty();
    }

    private void leaveOutAffected(BitSet spared) {
        PackReader reader = new PackReader(objects, new ReadingTurns(1));
        Comparison comparison = new Comparison();
        byOffset.values().forEach(ofChunk -> {
            ChunkReference chunk = ofChunk.get(0).chunk();
            boolean isRead = !spared.isEmpty()
                    && Unit.damageOf(objects, () -> {
                                byte[] frame = await(reader.read(
                                        name.objectName(),
                                        ByteRange.of(chunk.offset(), chunk.storedLength()),
                                        needed.pack.objectLength()));
                                comparison.begin(chunk.offset());
                                comparison.take(StoredChunks.expanded(
                                        name.objectName(), chunk, frame, 0, ByteBuffer::allocate));
                            })
                            == null;
            ofChunk.stream()
                    .filter(claim -> !isRead || !comparison.holds(claim, chunk.end()))
                    .forEach(claim -> spared.andNot(requireNonNull(claims.get(claim))));
        });
    }

    /** The pages of one chunk that are claimed with one kind of digests, and their digests. */
    private static final class ClaimedPages {
        private final BitSet claimed = new BitSet();
        private final long[] digests;

        ClaimedPages(int most) {
            digests = new long[most];
        }
    }

    /** Computes the digests of the pages about which a backup makes a claim. */
    private final class Comparison implements Expand.FrameWatcher {
        private final PageDigests digest = digests.get();
        private final ByteBuffer page = ByteBuffer.allocate(needs.pageBytes(needed.backups));
        private final Map<PageDigests.Kind, ClaimedPages> byKind = new EnumMap<>(PageDigests.Kind.class);
        private List<Claim> open = List.of();

        private long length;

        /** How many needed chunks were found. */
        private int chunks;

        @Override
        public void begin(long offset) {
            open = byOffset.getOrDefault(offset, List.of());
            byKind.clear();
            open.forEach(claim -> byKind.computeIfAbsent(claim.kind(), kind -> new ClaimedPages(mostPages()))
                    .claimed
                    .set(claim.firstPage(), claim.firstPage() + claim.pages()));
            length = 0;
            page.clear();
        }

        @Override
        public void take(ByteBuffer expanded) {
            while (!open.isEmpty() && expanded.hasRemaining()) {
                int part = Math.min(page.capacity() - (int) (length % page.capacity()), expanded.remaining());
                ByteBuffer bytes = expanded.slice(expanded.position(), part);
                expanded.position(expanded.position() + part);
                long number = length / page.capacity();
                length += part;
                boolean isWhole = part == page.capacity();
                if (number < mostPages()
                        && isClaimed((int) number)
                        && (isWhole || !page.put(bytes).hasRemaining())) {
                    compute((int) number, isWhole ? bytes : page.flip());
                }
                if (length % page.capacity() == 0) {
                    page.clear();
                }
            }
        }

        private int mostPages() {
            return ChunkReference.MAX_CHUNK_BYTES / page.capacity();
        }

        private boolean isClaimed(int number) {
            for (ClaimedPages pages : byKind.values()) {
                if (pages.claimed.get(number)) {
                    return true;
                }
            }
            return false;
        }

        private void compute(int number, ByteBuffer bytes) {
            byKind.forEach((kind, pages) -> {
                if (pages.claimed.get(number)) {
                    pages.digests[number] = digest.entry(kind, bytes.duplicate());
                }
            });
        }

        @Override
        public void end(long offset) {
            for (Claim claim : open) {
                if (!holds(claim, offset)) {
                    throw new IntegrityFailed(name.objectName() + " is corrupt: the chunk at "
                            + claim.chunk().offset() + " does not have the pages that the backup has read");
                }
            }
            chunks += open.isEmpty() ? 0 : 1;
        }

        boolean holds(Claim claim, long end) {
            long[] pages = requireNonNull(byKind.get(claim.kind())).digests;
            return claim.chunk().end() == end
                    && claim.chunk().length() == length
                    && claim.digest() == Claim.digest(claim.firstPage(), claim.pages(), number -> pages[number]);
        }
    }
}
