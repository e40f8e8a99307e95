package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.PackIndexLine;
import io.tidemark.pipeline.repository.catalog.pack.PackIndex;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.repository.stage.FactsFrame;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The chunks and layouts of one pack of the source, authenticated and still compressed. They lie outside of the heap until this is closed. */
final class SourcePack implements AutoCloseable {
    private static final int CHUNKS_IN_TASK = 16;

    final PackIndex index;

    /** The numbers of the index's lines whose frames were read. */
    final BitSet read = new BitSet();

    private final Pass pass;
    private final Pack pack;
    private final ObjectName name;
    private final int pageBytes;
    private final ByteBuf content;

    SourcePack(Pass pass, PackPlan plan, Pack pack) {
        this.pass = pass;
        this.pack = pack;
        this.name = plan.oldName(pack);
        this.pageBytes = plan.pageBytes(pack);
        this.index = await(PackIndex.read(pass.from.objects(), plan.system, pack));
        this.content = Unpooled.directBuffer(Math.toIntExact(SealGeometry.plainLength(pack.objectLength())));
    }

    /** Reads the whole pack. If it is damaged, an export or a user who accepts that gets those of the wanted frames that are sound. */
    void load(BitSet wanted) {
        try {
            awaitDone(Buffers.each(
                    pass.from.objects().content(name, ByteRange.of(0, content.capacity()), pack.objectLength()),
                    this::append));
            requireDigest();
            read.or(wanted);
        } catch (RuntimeException failure) {
            if (!Unreadable.isDamaged(failure) || !pass.request.acceptsDamage() && pass.request.backup() == null) {
                throw failure;
            }
            wanted.stream().forEach(this::loadAlone);
            if (pass.request.acceptsDamage()) {
                pass.problems.add(name, failure.getMessage());
            } else if (!read.equals(wanted)) {
                throw failure;
            }
        }
    }

    // After a cancellation, other threads may still work while this object is closed. So they take its lock.
    private synchronized void append(ByteBuf bytes) {
        if (content.refCnt() > 0) {
            content.writeBytes(bytes);
        }
    }

    /** Returns a copy of a frame. */
    synchronized byte[] frame(PackIndexLine line) {
        if (content.refCnt() == 0) {
            throw new DeadlinePassed("the re-encryption of " + name + " was cancelled");
        }
        byte[] frame = new byte[line.storedLength()];
        content.getBytes((int) line.offset(), frame);
        return frame;
    }

    private void requireDigest() {
        if (!index.facts().isDigestOfFrames()) {
            awaitDone(pass.from.objects().read(name, pass.from.objects()::verified));
            return;
        }
        int footer = content.capacity() - FactsFrame.FOOTER_BYTES;
        int frames = footer
                - FactsFrame.HEADER_BYTES
                - FactsFrame.jsonLength(content.nioBuffer(footer, FactsFrame.FOOTER_BYTES), name.value());
        MessageDigest digest = DigestStage.newSha256();
        digest.update(content.nioBuffer(0, frames));
        if (!HexFormat.of().formatHex(digest.digest()).equals(index.facts().sha256())) {
            throw new IntegrityFailed("its content does not have the sha256 that its metadata says");
        }
    }

    private void loadAlone(int number) {
        PackIndexLine line = index.lines().get(number);
        awaitOptional(Buffers.bytes(pass.from
                                .objects()
                                .content(name, ByteRange.of(line.offset(), line.storedLength()), pack.objectLength()))
                        .onErrorComplete(Unreadable::isDamaged))
                .ifPresent(frame -> {
                    content.setBytes((int) line.offset(), frame);
                    read.set(number);
                });
    }

    byte[] expanded(PackIndexLine line) {
        byte[] plain = new byte[line.length()];
        StoredChunks.expanded(name, line.in(pack.number()), frame(line), 0, length -> ByteBuffer.wrap(plain));
        return plain;
    }

    /** Returns the lines of the chunks that were read, without the layouts. */
    List<PackIndexLine> chunks() {
        return read.stream()
                .mapToObj(index.lines()::get)
                .filter(line -> !line.isLayout())
                .toList();
    }

    /** Expands all chunks, and returns their table. In the new pack they come first, without gaps. */
    ChunkTable table(PageDigests.Kind kind) {
        List<PackIndexLine> chunks = chunks();
        Iterator<LongBuffer> digests = awaitList(Flux.fromIterable(chunks)
                        .buffer(CHUNKS_IN_TASK)
                        .transform(sideBySideInOrder(
                                some -> Mono.fromSupplier(() -> digests(some, kind))
                                        .subscribeOn(pass.from.objects().cpu()),
                                2 * Runtime.getRuntime().availableProcessors(),
                                1))
                        .flatMapIterable(some -> some))
                .iterator();
        ChunkTable table = new ChunkTable();
        long offset = 0;
        for (PackIndexLine line : chunks) {
            table.add(
                    line.in(pack.number()),
                    new ChunkReference(pack.number(), offset, line.storedLength(), line.length()),
                    digests.next());
            offset += line.storedLength();
        }
        return table;
    }

    private List<LongBuffer> digests(List<PackIndexLine> chunks, PageDigests.Kind kind) {
        List<PageDigests> keysets =
                List.of(pass.from.derivations().pages(), pass.to.derivations().pages());
        List<LongBuffer> all = new ArrayList<>();
        for (PackIndexLine line : chunks) {
            byte[] plain = expanded(line);
            LongBuffer digests = LongBuffer.allocate(plain.length / pageBytes * 2);
            for (int at = 0; digests.hasRemaining(); at += pageBytes) {
                for (PageDigests keyset : keysets) {
                    digests.put(keyset.entry(kind, ByteBuffer.wrap(plain, at, pageBytes)));
                }
            }
            all.add(digests);
        }
        return all;
    }

    @Override
    public synchronized void close() {
        content.release();
    }
}
