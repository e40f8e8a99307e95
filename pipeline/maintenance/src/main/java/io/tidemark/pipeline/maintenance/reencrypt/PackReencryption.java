package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;

import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.PackIndexLine;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.sinks.ObjectName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;

/**
 * Re-encrypts one pack. The frames of its chunks stay as they are, and its layouts follow them with new page lists. A layout that refers to a pack
 * which has expired is left out, because no backup needs it. One use.
 */
final class PackReencryption {
    /** Layouts are held in batches of this much text, and each batch looks at the table of another pack once. */
    private static final int BATCH_BYTES = 4 << 20;

    private final Pass pass;
    private final PackPlan plan;
    private final ChunkTables tables;
    private final Selection selection;
    private final Pack pack;
    private final SourcePack source;
    private final ZstdCompressCtx zstd;
    private final Map<PageDigests.Kind, ChunkTable> own = new EnumMap<>(PageDigests.Kind.class);
    private final Map<PageDigests.Kind, Long> zeros = new EnumMap<>(PageDigests.Kind.class);

    /** The frames after the chunks. */
    private final List<byte[]> newFrames = new ArrayList<>();

    private final ByteArrayOutputStream index = new ByteArrayOutputStream();
    private final MessageDigest digest = DigestStage.newSha256();
    private long length;
    private long plainBytes;

    private record Wanted(int pack, PageDigests.Kind kind) {}

    /** The source and the compressor are lent. */
    PackReencryption(
            Pass pass, Selection selection, ChunkTables tables, Pack pack, SourcePack source, ZstdCompressCtx zstd) {
        this.pass = pass;
        this.selection = selection;
        this.plan = selection.packs;
        this.tables = tables;
        this.pack = pack;
        this.source = source;
        this.zstd = zstd;
    }

    void run(LongPredicate isNeeded) {
        List<PackIndexLine> lines = source.index.lines();
        source.load(IntStream.range(0, lines.size())
                .filter(i -> isNeeded.test(lines.get(i).offset()))
                .collect(BitSet::new, BitSet::set, BitSet::or));
        ChunkTable table = own.computeIfAbsent(plan.usualKind(pack), source::table);
        source.chunks().forEach(line -> append(line, source.frame(line), line.length()));

        Map<Integer, NewLayout> batch = new LinkedHashMap<>();
        long batchBytes = 0;
        for (int line :
                source.read.stream().filter(i -> lines.get(i).isLayout()).toArray()) {
            batch.put(line, layout(lines.get(line)));
            batchBytes += lines.get(line).length();
            if (batchBytes >= BATCH_BYTES) {
                appendLayouts(batch, table);
                batch.clear();
                batchBytes = 0;
            }
        }
        appendLayouts(batch, table);

        Facts facts = appendIndex();
        Flux<byte[]> frames =
                Flux.fromIterable(source.chunks()).map(source::frame).concatWith(Flux.fromIterable(newFrames));
        ObjectName name = plan.newName(pack);
        plan.noteStored(
                name,
                await(pass.put(name, SealedBody.ofFrames(() -> frames.map(Unpooled::wrappedBuffer), () -> facts))));
        tables.keep(pack, plan.usualKind(pack), table);
    }

    private NewLayout layout(PackIndexLine line) {
        int pageBytes = plan.pageBytes(pack);
        try {
            return new NewLayout(
                    LayoutLine.read(source.expanded(line)),
                    pageBytes,
                    kind -> zeros.computeIfAbsent(
                            kind, any -> pass.to.derivations().pages().entry(kind, ByteBuffer.allocate(pageBytes))));
        } catch (IllegalArgumentException wrong) {
            throw new IntegrityFailed("the layout of " + line.path() + " cannot be read: " + wrong.getMessage(), wrong);
        }
    }

    private void appendLayouts(Map<Integer, NewLayout> batch, ChunkTable table) {
        Map<Wanted, List<NewLayout>> users = new LinkedHashMap<>();
        for (NewLayout layout : batch.values()) {
            layout.packs()
                    .forEach(number -> users.computeIfAbsent(
                                    new Wanted(number, layout.kind().orElse(plan.usualKind(pack))),
                                    any -> new ArrayList<>())
                            .add(layout));
        }
        users.forEach((wanted, layouts) -> {
            ChunkTable other = table(wanted);
            layouts.forEach(layout -> layout.take(wanted.pack(), other));
        });
        batch.forEach((number, layout) -> {
            PackIndexLine line = source.index.lines().get(number);
            if (layout.state() == NewLayout.State.SOUND) {
                byte[] text = layout.write();
                byte[] frame = zstd.compress(text);
                newFrames.add(frame);
                table.add(line.in(pack.number()), append(line, frame, text.length), LongBuffer.allocate(0));
            } else if (layout.state() == NewLayout.State.WRONG && !pass.request.acceptsDamage()) {
                throw new IntegrityFailed(
                        "the chunks of " + line.path() + " do not have the pages that the backup has read");
            } else {
                source.read.clear(number);
            }
        });
    }

    /** A pack is never written twice. So it leaves a layout out only if no repair of the source can make a backup need it. */
    private ChunkTable table(Wanted wanted) {
        if (wanted.pack() == pack.number()) {
            return own.computeIfAbsent(wanted.kind(), source::table);
        }
        Optional<Pack> other = plan.meant(wanted.pack(), pack);
        if (pass.request.acceptsDamage()) {
            other = other.filter(one -> plan.inTarget(one).isPresent());
        } else if (other.isEmpty() && selection.hasUnreadableBackup()) {
            throw new IntegrityFailed("it may be needed by a backup whose manifest cannot be read");
        }
        return other.map(one -> tables.of(one, wanted.kind())).orElseGet(ChunkTable::new);
    }

    private ChunkReference append(PackIndexLine old, byte[] frame, int expanded) {
        PackIndexLine line = new PackIndexLine(length, frame.length, expanded, old.path(), old.what());
        index.writeBytes(line.write());
        digest.update(frame);
        length += frame.length;
        plainBytes += expanded;
        return line.in(pack.number());
    }

    private Facts appendIndex() {
        byte[] frame = zstd.compress(index.toByteArray());
        newFrames.add(frame);
        return source.index
                .facts()
                .describing(
                        new ContentDigest(HexFormat.of().formatHex(digest.digest(frame)), plainBytes + index.size()))
                .digestOfFrames()
                .with("label", plan.newLabel(pack).value())
                .with("index", length)
                .with(ChunkTables.KEPT, Base64.getEncoder().encodeToString(source.read.toByteArray()));
    }
}
