package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.PushSettings;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.config.ArchiveGetSettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.keys.NoMemory;
import io.tidemark.pipeline.keys.OutageMemory;
import io.tidemark.pipeline.keys.RepositoryOutages;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.wal.MadeSegment;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.AdmissionMemory;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.testing.FixedKeyring;
import io.tidemark.pipeline.repository.stage.Bytes;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A data directory of a cluster with segments of 1 MiB, and repositories of this cluster in the stores that a test adds. */
public final class ArchiveBench implements AutoCloseable {
    public static final int MIB = 1 << 20;
    static final long SYSTEM = WalFixtures.CLUSTER_SYSTEM;
    static final SystemIdentifier SYSTEM_ID = new SystemIdentifier(SYSTEM);
    static final String CLUSTER = "3f0c9a52-7b1e-4c55-9d0e-2b6f0a1c8e77";
    public static final String SEGMENT = "00000001000000000000000F";
    public static final Clock CLOCK = Clock.fixed(Instant.parse("2026-11-27T03:00:00Z"), ZoneOffset.UTC);

    public final Scheduler cpu = Schedulers.newParallel("cpu", 2);
    public final Scheduler files = Schedulers.newBoundedElastic(16, 1000, "files");
    public final List<Event> events = new CopyOnWriteArrayList<>();
    public final Path data;
    Clock clock = CLOCK;
    public Duration deadline = Duration.ofSeconds(60);
    Duration patience = Duration.ZERO;
    AdmissionMemory admissions = NoMemory.ofAdmissions();
    CaptureMemory captures = CaptureMemory.none();
    OutageMemory outages = NoMemory.ofKeyOutages();
    RepositoryOutages repositoryOutages = NoMemory.ofRepositoryOutages();
    TimeMarks histories = new NoMarks();
    SystemIdentifier system = SYSTEM_ID;
    WalSegmentSize segmentSize = WalSegmentSize.MIN;
    int postgres = 17;
    public String node = "node-000000";
    TdeSettings tde = TdeSettings.STANDARD;
    /** Keys that are used instead of the key ring in the data directory. */
    @Nullable
    public PrincipalKeys principals;

    final SealingKeyset keyset;
    private final KeysetDerivations derivations;
    final List<ConfiguredRepository> repositories = new ArrayList<>();

    public ArchiveBench(Path data) throws IOException {
        this(data, SealingKeyset.create());
    }

    private ArchiveBench(Path data, SealingKeyset keyset) throws IOException {
        this.data = data;
        this.keyset = keyset;
        this.derivations = keyset.derive(CLUSTER);
        Files.createDirectories(data.resolve("global"));
        Files.createDirectories(data.resolve("pg_wal"));
        Files.write(data.resolve("global/pg_control"), Arrays.copyOf(WalFixtures.clusterControl(), 8192));
    }

    /** Makes the server accept writes on this timeline. */
    ArchiveBench onTimeline(int timeline) throws IOException {
        return control(timeline, DatabaseState.IN_PRODUCTION);
    }

    /** Makes the control file say that replay has reached this timeline, although no checkpoint has. */
    ArchiveBench replayedTo(int timeline) throws IOException {
        return control(file -> file.putInt(144, timeline));
    }

    /** Makes the server a standby on this timeline. */
    ArchiveBench followingTimeline(int timeline) throws IOException {
        return control(timeline, DatabaseState.IN_ARCHIVE_RECOVERY);
    }

    private ArchiveBench control(int timeline, DatabaseState state) throws IOException {
        return control(file -> file.putInt(16, state.ordinal()).putInt(48, timeline));
    }

    private ArchiveBench control(Consumer<ByteBuffer> change) throws IOException {
        Path file = data.resolve("global/pg_control");
        ByteBuffer control = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        change.accept(control);
        CRC32C crc = new CRC32C();
        crc.update(control.slice(0, 288));
        control.putInt(288, (int) crc.getValue());
        Files.write(file, control.array());
        return this;
    }

    /** Adds a required repository. */
    public ArchiveBench required(String name, ObjectStore store) {
        repositories.add(configured(name, Requirement.REQUIRED, Mono.fromSupplier(() -> repository(name, store))));
        return this;
    }

    /** Adds a repository whose store {@code archive-get --standby} can ask by itself. */
    ArchiveBench probed(String name, ObjectStore store, Mono<Repository> opening) {
        repositories.add(new ConfiguredRepository(name, Requirement.REQUIRED, "/" + name, opening, Mono.just(store)));
        return this;
    }

    public ArchiveBench optional(String name, ObjectStore store) {
        repositories.add(configured(name, Requirement.OPTIONAL, Mono.fromSupplier(() -> repository(name, store))));
        return this;
    }

    ArchiveBench opening(String name, Requirement requirement, Mono<Repository> opening) {
        repositories.add(configured(name, requirement, opening));
        return this;
    }

    private static ConfiguredRepository configured(String name, Requirement requirement, Mono<Repository> opening) {
        return new ConfiguredRepository(name, requirement, "/" + name, opening, Mono.empty());
    }

    public Repository repository(String name, ObjectStore store) {
        return FixedKeyring.lent(keyset, derivations).repository(name, store, CLUSTER, CLOCK.instant(), cpu);
    }

    WalArchiver archiver() {
        return new WalArchiver(
                repositories,
                origin(),
                server(),
                settings(),
                new Compress(1, cpu),
                new WalArchiver.RememberedAnswers(admissions, captures, outages, repositoryOutages, histories),
                clock,
                files,
                events::add);
    }

    public Origin origin() {
        return new Origin(data, system, segmentSize, postgres);
    }

    PushSettings settings() {
        return new PushSettings(node, "tidemark test", deadline);
    }

    public ServerKeys server() {
        PrincipalKeys ring = new PrincipalKeys(
                provider -> new FileKeyProvider(provider.name(), data.resolve("keyring.per"), files, data));
        return new ServerKeys(origin(), tde, () -> principals == null ? ring : principals, files);
    }

    public Mono<Void> push(String file) {
        return archiver().push(Path.of("pg_wal", file));
    }

    public WalFetcher fetcher() {
        return new WalFetcher(
                repositories,
                origin(),
                server(),
                new ArchiveGetSettings(deadline, patience),
                files,
                new SecureRandom(),
                events::add);
    }

    public Mono<Answer> fetch(String file) {
        return fetch(file, null);
    }

    Mono<Answer> fetch(String file, @Nullable String through) {
        return fetcher()
                .fetch(new FetchRequest(
                        WalFileName.parse(file).orElseThrow(),
                        Path.of("pg_wal", "RECOVERYXLOG"),
                        new RecoveryRules(
                                through == null ? null : WalFixtures.name(through), null, ChosenBranch.none()),
                        BranchPoints.none()));
    }

    public byte[] fetched() throws IOException {
        return Files.readAllBytes(data.resolve("pg_wal/RECOVERYXLOG"));
    }

    /** Returns a whole segment of this cluster, with other content for each seed. */
    public static byte[] segment(String name, long seed) {
        return MadeSegment.of(name, MIB, SYSTEM, seed).full();
    }

    public Path offer(String file, byte[] content) throws IOException {
        return Files.write(data.resolve("pg_wal").resolve(file), content);
    }

    /** Puts a sealed object into a store without the archiver. */
    public void plant(ObjectStore store, ObjectName name, byte[] file, String kind) {
        plant(store, name, file, digest -> Facts.of(kind, digest, CLOCK.instant(), "test"));
    }

    /** Puts an object into a store whose format only a later version knows. */
    public void plantLater(ObjectStore store, ObjectName name) {
        plant(
                store,
                name,
                new byte[100],
                digest -> Facts.of("later", digest, CLOCK.instant(), "test").with("format", 2));
    }

    public void plant(ObjectStore store, ObjectName name, byte[] file, Function<ContentDigest, Facts> facts) {
        PutReceipt receipt = repository("planted", store)
                .objects()
                .put(name, SealedBody.ofFile(() -> Bytes.cut(file, 65_536), facts, new Compress(1, cpu)))
                .block();
        assertThat(receipt).isInstanceOf(PutReceipt.Stored.class);
    }

    public List<String> told() {
        return events.stream().map(event -> event.kind().code()).toList();
    }

    @Override
    public void close() {
        cpu.disposeGracefully().block(Duration.ofSeconds(10));
        files.disposeGracefully().block(Duration.ofSeconds(10));
        derivations.close();
        keyset.close();
    }
}
