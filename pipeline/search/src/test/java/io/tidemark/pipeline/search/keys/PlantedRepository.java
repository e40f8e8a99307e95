package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.keys.Await.one;

import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.keys.OpenedRepository;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import reactor.core.scheduler.Schedulers;

/** A repository in memory with the objects of a server with pg_tde. The test stores each object and chooses its time. */
public final class PlantedRepository implements AutoCloseable {
    static final SystemIdentifier SYSTEM = SystemIdentifier.parse("7710995161739907408");
    static final Node NODE = new Node("db1-0a1b2c");
    private static final int RING_RECORD = 292;
    private static final Compress COMPRESS = new Compress(1, Schedulers.immediate());

    final MemoryStore store = new MemoryStore("/backup/tidemark/prod");
    final Repository repository = OpenedRepository.on(store);
    private final Path directory;

    /** @param directory for key rings */
    public PlantedRepository(Path directory) {
        this.directory = directory;
    }

    /** Returns the result of a full audit. */
    public List<AuditedSystem> audit() {
        return new KeyAudit().of(repository, Progress.silent());
    }

    /** Returns the result of a brief audit. */
    public List<AuditedSystem> brief() {
        return new KeyAudit().brief(repository, info().systems());
    }

    /** Returns the inventory of the repository. */
    public RootInfo info() {
        return RootInfo.of(repository);
    }

    /** Stores a capture that was made while only the principal keys at these places in the key ring could be fetched. */
    public CaptureName capture(TdeSet set, Node node, String time, int... reachable) {
        byte[] all = set.file("keyring.per");
        ByteArrayOutputStream ring = new ByteArrayOutputStream();
        for (int place : reachable) {
            ring.writeBytes(Arrays.copyOfRange(all, place * RING_RECORD, (place + 1) * RING_RECORD));
        }
        TdeFiles files = files(set, time);
        PrincipalKeys keys = new PrincipalKeys(provider -> new FileKeyProvider(
                provider.name(), file(provider.name() + time.hashCode(), ring.toByteArray()), Schedulers.immediate()));
        try (OpenedFiles opened = one(new KeyOpening(keys).open(files, Scope.FULL))) {
            captures(node, time)
                    .put(repository, Captures.nameOf(files), files, Scope.FULL, opened)
                    .block();
        }
        return Captures.nameOf(files);
    }

    /** Stores a capture of a cluster that does not keep internal keys in the repository. */
    CaptureName captureWithoutKeys(TdeSet set, String time) {
        TdeFiles files = files(set, time);
        captures(NODE, time)
                .put(repository, Captures.nameOf(files), files, Scope.FULL, null)
                .block();
        return Captures.nameOf(files);
    }

    /** Stores a capture without internal keys that was made after database 5 was dropped. */
    CaptureName captureAfterDrop(TdeSet set, String time) {
        TdeFiles files = files(set, time).withDropped(Set.of(5L));
        captures(NODE, time)
                .put(repository, Captures.nameOf(files), files, Scope.FULL, null)
                .block();
        return Captures.nameOf(files);
    }

    private static TdeFiles files(TdeSet set, String time) {
        TdeFiles found = TdeDirectory.inside(set.root().resolve(set.keyDirectory()), Scope.FULL);
        Map<String, byte[]> contents = new HashMap<>();
        for (String name : found.names()) {
            contents.put(name, set.keyFile(name));
        }
        return TdeFiles.of(contents, Instant.parse(time));
    }

    private static Captures captures(Node node, String time) {
        return new Captures(SYSTEM, node, "test", COMPRESS, CaptureMemory.none(), clock(time));
    }

    private static Clock clock(String time) {
        return Clock.fixed(Instant.parse(time), ZoneOffset.UTC);
    }

    private Path file(String name, byte[] content) {
        try {
            Path file = directory.resolve(name);
            Files.write(file, content);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static WalSegmentName segment(int number) {
        return new WalSegmentName(TimelineId.FIRST, 0, number);
    }

    /**
     * Stores a segment that is plain inside the seal.
     *
     * @param records changes of keys, in the JSON of an object's facts
     */
    public void wal(int number, String time, String records) {
        wal(segment(number), new byte[] {(byte) number}, WalSegmentSize.DEFAULT, time, records);
    }

    void wal(WalSegmentName segment, byte[] content, WalSegmentSize size, String time, String records) {
        put(
                ObjectNames.segment(SYSTEM, segment),
                content,
                Facts.WAL,
                time,
                facts -> facts.with("node", NODE.name())
                        .with("state", "opened")
                        .with("segmentSize", size.bytes())
                        .with("tdeRecords", JsonParser.parseString(records)));
    }

    /** Stores the beginning of a segment of 1 MiB as a partial segment. Its facts do not list the changes of keys. */
    void partial(WalSegmentName segment, byte[] content, String time) {
        put(
                new CatalogName.Partial(SYSTEM, segment, "3364ee031880bac0").objectName(),
                content,
                Facts.WAL,
                time,
                facts -> facts.with("node", NODE.name())
                        .with("state", "opened")
                        .with("segmentSize", WalSegmentSize.MIN.bytes()));
    }

    /** Stores a part of a segment of 1 MiB as {@code receive} does, and returns the name of the object. */
    ObjectName streamed(WalSegmentName segment, byte[] content, int from, int to, String time) {
        Lsn start = segment.start(WalSegmentSize.MIN);
        ObjectName name = new StreamPiece(SYSTEM, segment.timeline(), start.plus(from), start.plus(to)).objectName();
        put(
                name,
                Arrays.copyOfRange(content, from, to),
                StreamedSegments.KIND,
                time,
                facts -> facts.with("state", "opened").with("segmentSize", WalSegmentSize.MIN.bytes()));
        return name;
    }

    /** Stores a segment that pg_tde has encrypted. */
    public void asFound(int number, Node node, CaptureName capture, String time) {
        put(
                ObjectNames.asFound(SYSTEM, segment(number), node, "3364ee031880bac0"),
                new byte[] {(byte) number},
                Facts.WAL,
                time,
                facts -> facts.with("node", node.name())
                        .with("state", "as-found")
                        .with("tdeCapture", capture.value()));
    }

    /** Stores a backup of a running server, from the beginning of one segment to the middle of another. */
    public BackupLabel backup(String label, int redo, int stop, CaptureName capture, FileState... files) {
        BackupLabel name = new BackupLabel(label);
        ManifestLine.Capture line = new ManifestLine.Capture(NODE, capture);
        ManifestWriter writer = new ManifestWriter();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(writer.line(header(name, redo, stop)));
        text.writeBytes(writer.line(line));
        for (String above : new String[] {"base", "base/5"}) {
            text.writeBytes(writer.line(new ManifestLine.StoredDirectory(
                    FilePath.of(above), FileMode.parse("0700"), Instant.parse("2026-12-18T00:00:00Z"))));
        }
        for (int i = 0; i < files.length; i++) {
            text.writeBytes(writer.line(file(16_384 + i, files[i], line)));
        }
        text.writeBytes(writer.line(writer.footer()));
        put(ObjectNames.manifest(SYSTEM, name), text.toByteArray(), "manifest", "2026-12-18T00:00:00Z", facts -> facts);
        return name;
    }

    private static ManifestLine.Header header(BackupLabel label, int redo, int stop) {
        Instant time = Instant.parse("2026-12-18T00:00:00Z");
        Lsn start = segment(redo).start(WalSegmentSize.DEFAULT).plus(0x28);
        return new ManifestLine.Header(
                label,
                BackupKind.FULL,
                null,
                new ClusterFacts(SYSTEM, 17, 1700, 202406281, WalSegmentSize.DEFAULT, 8192, 8192, 131072, 1),
                NODE,
                BackupOrigin.PRIMARY,
                TimelineId.FIRST,
                start,
                new WalPoint(start, time),
                new WalPoint(segment(stop).start(WalSegmentSize.DEFAULT).plus(0x100), time),
                "START WAL LOCATION: 0/2000028 (file 000000010000000000000002)\n",
                null,
                FileMode.parse("0700"));
    }

    private static ManifestLine.StoredFile file(int relation, FileState state, ManifestLine.Capture capture) {
        return new ManifestLine.StoredFile(
                FilePath.of("base/5/" + relation),
                0,
                FileMode.parse("0600"),
                Instant.parse("2026-12-18T00:00:00Z"),
                new RelationSegment(new RelFileLocator(1663, 5, relation), ForkNumber.MAIN, 0),
                state,
                state == FileState.OPENED ? capture : null,
                PageChecksums.NONE,
                null,
                null);
    }

    private void put(ObjectName name, byte[] content, String kind, String time, UnaryOperator<Facts> more) {
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap(content),
                digest -> more.apply(TestRepository.facts(kind, digest, Instant.parse(time))),
                COMPRESS);
        one(repository.objects().put(name, body));
    }

    @Override
    public void close() {
        repository.close();
    }
}
