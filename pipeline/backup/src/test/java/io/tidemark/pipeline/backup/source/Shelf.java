package io.tidemark.pipeline.backup.source;

import static java.util.Objects.requireNonNull;

import com.github.luben.zstd.Zstd;
import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Extent;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.testing.FixedKeyring;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/** A repository in a test. The code under test stores objects, and the test reads them back. */
public final class Shelf implements AutoCloseable {
    static final String CLUSTER = "3f0c9a52-7b1e-4c55-9d0e-2b6f0a1c8e77";
    public static final SystemIdentifier SYSTEM = new SystemIdentifier(FakeCluster.SYSTEM);

    /** The system whose backups are read. */
    SystemIdentifier system = SYSTEM;

    private final String name;
    private final ObjectStore store;
    private final FixedKeyring keyring;
    private final SealedObjects objects;

    public Shelf(String name, ObjectStore store, Scheduler cpu) {
        this.name = name;
        this.store = store;
        this.keyring = FixedKeyring.owning(SealingKeyset.create(), CLUSTER);
        this.objects = new SealedObjects(store, CLUSTER, keyring, cpu);
    }

    public BackupTarget target(Requirement requirement) {
        return new BackupTarget(name, requirement, objects);
    }

    PageDigests pageDigests() {
        return keyring.derivations().pages();
    }

    /** Returns the same repository as commands open it, through another store. The shelf closes its keys. */
    public Repository repository(ObjectStore through, Scheduler cpu) {
        return keyring.repository(name, through, CLUSTER, BackupBench.NOW, cpu);
    }

    public SealedObjects objects() {
        return objects;
    }

    public List<String> names() {
        return store.list("")
                .map(object -> object.name().value())
                .collectList()
                .blockOptional()
                .orElseThrow();
    }

    long sizeOf(ObjectName object) {
        return store.stat(object).blockOptional().orElseThrow().sizeBytes();
    }

    List<String> manifests() {
        return names().stream().filter(found -> found.endsWith("/manifest")).toList();
    }

    public List<ManifestLine> manifest(BackupLabel label) {
        return ManifestReader.lines(objects.file(ObjectNames.manifest(system, label)), name + ": " + label)
                .collectList()
                .blockOptional()
                .orElseThrow();
    }

    Facts manifestFacts(BackupLabel label) {
        return objects.facts(ObjectNames.manifest(system, label))
                .blockOptional()
                .orElseThrow();
    }

    Map<String, StoredFile> files(BackupLabel label) {
        return manifest(label).stream()
                .filter(StoredFile.class::isInstance)
                .map(StoredFile.class::cast)
                .collect(Collectors.toMap(file -> file.path().toString(), file -> file));
    }

    public StoredFile file(BackupLabel label, String path) {
        StoredFile file = files(label).get(path);
        if (file == null) {
            throw new AssertionError("no file '" + path + "' in " + label);
        }
        return file;
    }

    /** Returns a file's content, joined from its chunks. */
    public byte[] content(BackupLabel label, StoredFile file) {
        Map<Integer, Pack> packs = manifest(label).stream()
                .filter(Pack.class::isInstance)
                .map(Pack.class::cast)
                .collect(Collectors.toMap(Pack::number, pack -> pack));
        return content(packs, file);
    }

    public byte[] content(Map<Integer, Pack> packs, StoredFile file) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        if (file.layout() != null) {
            Layout layout = layout(packs, file);
            for (Extent extent : layout.extents(file.size(), FakeCluster.PAGE)) {
                byte[] chunk = extent.chunk() instanceof LayoutChunk.Stored stored
                        ? chunk(packs, stored.reference())
                        : new byte[(int) extent.chunk().length()];
                content.write(chunk, (int) extent.offsetInChunk(), (int) extent.length());
            }
        }
        return content.toByteArray();
    }

    public Layout layout(Map<Integer, Pack> packs, StoredFile file) {
        return LayoutLine.read(chunk(packs, requireNonNull(file.layout())));
    }

    private byte[] chunk(Map<Integer, Pack> packs, ChunkReference reference) {
        Pack pack = packs.get(reference.pack());
        if (pack == null) {
            throw new AssertionError("no pack " + reference.pack());
        }
        byte[] frame = content(
                ObjectNames.pack(system, pack.label(), pack.number()),
                ByteRange.of(reference.offset(), reference.storedLength()),
                pack.objectLength());
        byte[] plain = Zstd.decompress(frame, reference.length());
        if (plain.length != reference.length()) {
            throw new AssertionError("chunk of " + plain.length + " bytes, expected " + reference.length());
        }
        return plain;
    }

    public byte[] content(ObjectName object, ByteRange range, long sealedLength) {
        return collected(objects.content(object, range, sealedLength));
    }

    static byte[] collected(Flux<ByteBuf> source) {
        return source.reduceWith(ByteArrayOutputStream::new, (all, buffer) -> {
                    byte[] bytes = new byte[buffer.readableBytes()];
                    buffer.readBytes(bytes).release();
                    all.writeBytes(bytes);
                    return all;
                })
                .blockOptional()
                .orElseThrow()
                .toByteArray();
    }

    @Override
    public void close() {
        keyring.close();
    }
}
