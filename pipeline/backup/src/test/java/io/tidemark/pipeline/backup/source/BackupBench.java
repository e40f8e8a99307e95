package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.backup.tde.TdeAccess;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A test's environment for backups: a cluster, repositories, few threads, and a clock that stands still. */
public final class BackupBench implements AutoCloseable {
    public static final long SEED = 20_261_127;
    public static final Instant NOW = Instant.parse("2026-11-27T02:00:00Z");

    private final Path scratch;
    private final Scheduler cpu = Schedulers.newParallel("test-cpu", 2);
    private final Scheduler files = Schedulers.newBoundedElastic(4, 100, "test-files");
    private final Random random = new Random(SEED);
    private final List<Shelf> shelves = new ArrayList<>();
    private final List<BackupTarget> targets = new ArrayList<>();
    public final FakeCluster cluster;
    public BackupSettings settings;
    /** File with the principal keys of an encrypted cluster. */
    Path keyRing = Path.of("none");

    BackupDefaults.Changes changes = BackupDefaults.Changes.COMPARE;
    BackupKind wanted = BackupKind.INCREMENTAL;

    /** The run of the schedule; null if a person takes the backup. */
    @Nullable
    String slot;

    EventLog events = EventLog.silent();

    @Nullable
    TimelineId said;

    /** Where the files of a served cluster can be read; null if the server has to send them. */
    @Nullable
    Path dataDirectory;

    BackupDefaults.Reading reading = BackupDefaults.Reading.AUTO;

    public BackupBench(Path scratch) throws IOException {
        this.scratch = scratch;
        this.cluster = FakeCluster.at(scratch.resolve("data"), SEED);
        // Packs and sort runs are small, so that small clusters have several.
        this.settings = new BackupSettings(3, 4, 512 << 10, 1, 2_000, scratch, "tidemark test");
    }

    public Scheduler cpu() {
        return cpu;
    }

    public Path scratch(String name) {
        return scratch.resolve(name);
    }

    /** Returns a new required repository in memory. */
    public Shelf shelf() {
        return shelf("local", new MemoryStore(), Requirement.REQUIRED);
    }

    public Shelf shelf(String name, ObjectStore store, Requirement requirement) {
        Shelf shelf = new Shelf(name, store, cpu);
        shelves.add(shelf);
        targets.add(shelf.target(requirement));
        return shelf;
    }

    public DirectoryBackup backup() {
        return backup(targets, shelves.get(0));
    }

    /** Returns a backup into this repository only. The caller closes the bench. */
    DirectoryBackup backupTo(Shelf shelf, Requirement requirement) {
        return backup(List.of(shelf.target(requirement)), shelf);
    }

    private DirectoryBackup backup(List<BackupTarget> to, Shelf first) {
        return new DirectoryBackup(
                parts(to, first, Clock.fixed(NOW, ZoneOffset.UTC), EventLog.silent()),
                new Node("db1-0a1b2c"),
                List.of());
    }

    private BackupParts parts(List<BackupTarget> to, Shelf first, Clock clock, EventLog log) {
        TdeAccess tde = new TdeAccess(
                directory -> new PrincipalKeys(provider -> new FileKeyProvider(provider.name(), keyRing, files)),
                TdeSettings.InternalKeys.KEPT);
        BackupParts.Claim claim =
                new BackupParts.Claim("bench", slot, BackupParts.Rivals.RESPECTED, "", SavedSettings.NONE);
        return new BackupParts(
                to,
                wanted,
                claim,
                first::pageDigests,
                tde,
                settings,
                clock,
                random,
                cpu,
                files,
                log,
                Progress.silent());
    }

    public BackupResult run() {
        return backup().run(cluster.root());
    }

    /** Returns a backup of a served cluster into all shelves made so far. */
    OnlineBackup online(ServerSession served, Clock clock) {
        return new OnlineBackup(
                parts(targets, shelves.get(0), clock, events),
                server -> new OnlineBackup.Site(new Node("db1-0a1b2c"), dataDirectory, null, List.of()),
                Mono.just(served),
                new OnlineBackup.Request(CheckpointMode.FAST, null, Duration.ofSeconds(60), said, reading, changes));
    }

    OnlineBackup online(ServerSession served) {
        return online(served, Clock.fixed(NOW, ZoneOffset.UTC));
    }

    /** Puts the WAL segment that a served backup needs into a repository, as archive-push would. */
    void archiveWal(Shelf shelf) {
        assertThat(wal(shelf).block()).isNotNull();
    }

    /** Does the same with this content. */
    void archiveWal(Shelf shelf, MadeWal wal) {
        WalSegmentName segment = WalSegmentName.of(TimelineId.FIRST, ServedCluster.START, FakeCluster.SEGMENT);
        assertThat(put(shelf, ObjectNames.segment(shelf.system, segment), "wal", wal.wholeSegments())
                        .block())
                .isNotNull();
    }

    void archiveHistory(Shelf shelf, TimelineId timeline, String text) {
        byte[] content = text.getBytes(StandardCharsets.US_ASCII);
        assertThat(put(shelf, ObjectNames.history(Shelf.SYSTEM, timeline), "history", content)
                        .block())
                .isNotNull();
    }

    /** Stores an object under any name. */
    public Mono<PutReceipt> put(Shelf shelf, ObjectName name, String kind, byte[] content) {
        return shelf.objects()
                .put(
                        name,
                        SealedBody.ofBytes(
                                ByteBuffer.wrap(content),
                                digest -> Facts.of(kind, digest, NOW, "tidemark test"),
                                new Compress(3, cpu)));
    }

    Mono<PutReceipt> wal(Shelf shelf) {
        return wal(shelf, ServedCluster.START);
    }

    /** Stores the segment that contains this position. */
    Mono<PutReceipt> wal(Shelf shelf, Lsn lsn) {
        WalSegmentName segment = WalSegmentName.of(TimelineId.FIRST, lsn, FakeCluster.SEGMENT);
        return put(shelf, ObjectNames.segment(shelf.system, segment), "wal", new byte[100]);
    }

    /** Stores the segment as archive-push does while pg_tde's key is away. */
    void archiveWalAsFound(Shelf shelf) {
        WalSegmentName segment = WalSegmentName.of(TimelineId.FIRST, ServedCluster.START, FakeCluster.SEGMENT);
        assertThat(put(
                                shelf,
                                ObjectNames.asFound(shelf.system, segment, new Node("db1"), "0123456789abcdef"),
                                "wal",
                                new byte[100])
                        .block())
                .isNotNull();
    }

    @Override
    public void close() {
        shelves.forEach(Shelf::close);
        // After a cancellation, these threads still release buffers.
        cpu.disposeGracefully().block(Duration.ofSeconds(10));
        files.disposeGracefully().block(Duration.ofSeconds(10));
    }
}
