package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.PackIndexLine;
import io.tidemark.pipeline.repository.catalog.pack.PackIndex;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import java.nio.LongBuffer;
import java.util.Base64;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The tables of the packs that the target has. They are a cache in the target's index, so that a later pass need not read the packs again, and
 * memory does not grow with the cluster. A table that is missing is made anew from both packs.
 */
final class ChunkTables {
    /** The fact of a new pack that says which lines of the old pack's index it has, as a bit set. */
    static final String KEPT = "kept";

    private static final String PREFIX = "index/reencrypt/1/";
    private static final int MOST_HELD_BYTES = 8 << 20;
    private static final int MOST_TABLE_BYTES = 256 << 20;

    private final Pass pass;
    private final PackPlan plan;
    private final Map<ObjectName, ChunkTable> recent = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);
    private long heldBytes;

    ChunkTables(Pass pass, PackPlan plan) {
        this.pass = pass;
        this.plan = plan;
    }

    /** @throws IntegrityFailed if the target lacks the pack */
    ChunkTable of(Pack pack, PageDigests.Kind kind) {
        ObjectName name = name(pack, kind);
        ChunkTable known = recent.get(name);
        return known != null
                ? known
                : awaitOptional(pass.to
                                .objects()
                                .smallFile(name, MOST_TABLE_BYTES, any -> {})
                                .onErrorComplete(Unreadable::isDamagedOrMissing))
                        .map(bytes -> hold(name, ChunkTable.read(pack.number(), bytes)))
                        .orElseGet(() -> keep(pack, kind, madeAnew(pack, kind)));
    }

    ChunkTable keep(Pack pack, PageDigests.Kind kind, ChunkTable table) {
        awaitDone(
                SmallDocuments.put(pass.to.objects(), name(pack, kind), "index", table.write(), pass.clock.instant()));
        return hold(name(pack, kind), table);
    }

    private ChunkTable hold(ObjectName name, ChunkTable table) {
        for (Iterator<ChunkTable> oldest = recent.values().iterator();
                heldBytes > MOST_HELD_BYTES && oldest.hasNext();
                oldest.remove()) {
            heldBytes -= oldest.next().heapBytes();
        }
        recent.put(name, table);
        heldBytes += table.heapBytes();
        return table;
    }

    private ChunkTable madeAnew(Pack pack, PageDigests.Kind kind) {
        PackIndex target = await(PackIndex.read(pass.to.objects(), plan.system, required(pack)));
        BitSet kept = BitSet.valueOf(
                Base64.getDecoder().decode(target.facts().text(KEPT).orElse("")));
        try (SourcePack source = new SourcePack(pass, plan, pack)) {
            source.load(kept);
            if (source.read.cardinality() != target.lines().size()) {
                throw new IntegrityFailed(plan.oldName(pack) + " no longer has all chunks that were re-encrypted");
            }
            ChunkTable table = source.table(kind);
            Iterator<PackIndexLine> moved =
                    target.lines().stream().filter(PackIndexLine::isLayout).iterator();
            kept.stream()
                    .mapToObj(source.index.lines()::get)
                    .filter(PackIndexLine::isLayout)
                    .forEachOrdered(old ->
                            table.add(old.in(pack.number()), moved.next().in(pack.number()), LongBuffer.allocate(0)));
            return table;
        }
    }

    /** Returns the pack as the target has it. */
    Pack required(Pack pack) {
        return plan.inTarget(pack)
                .orElseThrow(() ->
                        new IntegrityFailed("it needs " + plan.oldName(pack) + ", which could not be re-encrypted"));
    }

    private ObjectName name(Pack pack, PageDigests.Kind kind) {
        return ObjectName.of(PREFIX + plan.system + "/" + pack.label() + "." + pack.number() + "."
                + required(pack).objectLength() + "." + kind);
    }

    static void deleteAll(SealedObjects target) {
        awaitDone(target.names(PREFIX)
                .transform(
                        sideBySide(target::forget, target.store().capabilities().concurrency(), 1)));
    }
}
