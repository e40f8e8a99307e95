package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.keys.Await.one;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.copy.Copy;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.Intent;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * A cluster that archives one segment an hour into a repository in memory, and takes a backup when a test says so. Its clock
 * moves only when a test moves it.
 */
public final class Estate {
    static final SystemIdentifier SYSTEM = SystemIdentifier.parse("7710995161739907408");
    static final WalSegmentSize SIZE = WalSegmentSize.DEFAULT;
    static final Compress COMPRESS = new Compress(1, Schedulers.immediate());

    private final RepositoryFixture fixture = new RepositoryFixture();
    final MemoryStore store = fixture.store;
    final Repository repository;
    final MovedClock clock = new MovedClock();
    /** How many damaged blocks the next backups have. */
    int badBlocks;

    /** Whether the next backups say that they hold a whole cluster. Without that they are incomplete, because they have no files. */
    boolean areBackupsWhole = true;
    /** The timeline of the next segments and backups. */
    TimelineId timeline = TimelineId.FIRST;

    private int segment = 1;

    private int made;
    private final Map<BackupLabel, List<ManifestLine.Pack>> packs = new HashMap<>();

    public Estate() {
        this(new Turns(0));
    }

    /** @param turns schedules the calls to the repository in a test with several threads */
    Estate(Turns turns) {
        repository = open(turns.through(store));
    }

    /** A clock that only tests move. */
    static final class MovedClock extends Clock {
        volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public Instant instant() {
            return now;
        }
    }

    public static RetentionPolicy keepLast(int count, Duration grace) {
        return new RetentionPolicy(
                new RetentionRules(count, null, null, null, null, null, null, grace), ZoneOffset.UTC);
    }

    static RetentionPolicy window(int last, Duration window, Duration grace) {
        return new RetentionPolicy(
                new RetentionRules(last, null, null, null, null, null, window, grace), ZoneOffset.UTC);
    }

    Repository open(ObjectStore through) {
        return one(new RepositoryAccess(fixture.access(), Schedulers.immediate())
                .open("a", Requirement.REQUIRED, through));
    }

    /** Returns another repository of the cluster, with a copy of everything in this one. */
    MemoryStore twin() {
        return fixture.copy("/b/prod");
    }

    Copy copying() {
        return new Copy(fixture.access(), writer());
    }

    MarkWriter writer() {
        return new MarkWriter(COMPRESS, "test", clock);
    }

    /** Lets days pass, with one backup each. */
    public void days(int days) {
        for (int i = 0; i < days; i++) {
            hours(22);
            backup(null);
        }
    }

    /** Lets hours pass, and archives the WAL. */
    void hours(int hours) {
        for (int i = 0; i < hours; i++) {
            clock.now = clock.now.plus(Duration.ofHours(1));
            archive(segment++);
        }
    }

    void archive(int number) {
        put(ObjectNames.segment(SYSTEM, name(number).withTimeline(timeline)), Facts.WAL, new byte[] {(byte) number});
    }

    /** Goes on with timeline 2, which begins in the last segment that was archived. */
    void promote(String at) {
        timeline = TimelineId.of(2);
        put(
                ObjectNames.history(SYSTEM, timeline),
                "history",
                ("1\t" + at + "\tpromoted\n").getBytes(StandardCharsets.UTF_8));
        archive(segment - 1);
    }

    static WalSegmentName name(int number) {
        return new WalSegmentName(TimelineId.FIRST, number >>> 8, number & 255);
    }

    public BackupLabel label() {
        return BackupLabel.of(clock.now, ++made);
    }

    /** Returns the segment in which the next backup begins. */
    WalSegmentName next() {
        return name(segment);
    }

    /** Takes a backup, which lasts two hours. It has one pack of its own and refers to all packs that its parent refers to. */
    BackupLabel backup(@Nullable BackupLabel parent) {
        BackupLabel label = label();
        intent(label, parent, next(), List.of());
        pack(label, parent);
        publish(label, parent);
        return label;
    }

    public void intent(
            BackupLabel label, @Nullable BackupLabel parent, @Nullable WalSegmentName first, List<BackupLabel> uses) {
        Intent intent = new Intent(
                label,
                1,
                parent == null ? BackupKind.FULL : BackupKind.INCREMENTAL,
                parent,
                new Node("db1"),
                clock.now,
                clock.now.plus(Duration.ofHours(6)),
                null,
                null,
                first,
                uses);
        put(ObjectNames.intent(SYSTEM, label, 1), "intent", intent.write());
    }

    void pack(BackupLabel label, @Nullable BackupLabel parent) {
        List<ManifestLine.Pack> all = new ArrayList<>(parent == null ? List.of() : packs(parent));
        int number = all.size() + 1;
        ObjectName name = ObjectNames.pack(SYSTEM, label, number);
        put(name, "pack", label.value().getBytes(StandardCharsets.UTF_8));
        all.add(new ManifestLine.Pack(number, label, store.content(name.value()).length));
        packs.put(label, all);
    }

    /** Returns all packs that a backup refers to. */
    List<ManifestLine.Pack> packs(BackupLabel label) {
        return Objects.requireNonNull(packs.get(label));
    }

    /** Lets two hours pass until the backup ends, then puts the manifest. */
    void publish(BackupLabel label, @Nullable BackupLabel parent) {
        Lsn redo = name(segment).start(SIZE).plus(0x28);
        Instant start = clock.now;
        hours(2);
        ManifestWriter writer = new ManifestWriter();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(writer.line(new ManifestLine.Header(
                label,
                parent == null ? BackupKind.FULL : BackupKind.INCREMENTAL,
                parent,
                new ClusterFacts(SYSTEM, 17, 1700, 202406281, SIZE, 8192, 8192, 131072, 1),
                new Node("db1"),
                BackupOrigin.PRIMARY,
                timeline,
                redo,
                new WalPoint(redo, start),
                new WalPoint(name(segment - 1).start(SIZE).plus(0x120), clock.now),
                "START WAL LOCATION: " + redo + "\n",
                null,
                new FileMode(0700))));
        packs(label).forEach(pack -> text.writeBytes(writer.line(pack)));
        text.writeBytes(ManifestLineWriter.write(writer.footer()));
        put(ObjectNames.manifest(SYSTEM, label), "manifest", text.toByteArray());
    }

    /** Returns what a restore of the backup would not find. */
    List<String> missing(BackupLabel label) {
        Inventory system = RootInfo.of(repository).systems().get(0);
        return system.backups().stream()
                .filter(backup -> backup.label().equals(label))
                .findFirst()
                .map(backup -> new BackupClosure(repository, system, backup).missing())
                .orElse(List.of("all of it"));
    }

    void put(ObjectName name, String kind, byte[] content) {
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap(content),
                digest -> (areBackupsWhole
                                ? TestRepository.facts(kind, digest, clock.now)
                                : Facts.of(kind, digest, clock.now, "test"))
                        .with("segmentSize", SIZE.bytes())
                        .with("badBlocks", badBlocks),
                COMPRESS);
        one(repository.objects().put(name, body));
    }

    public ExpiryReport expire(RetentionPolicy policy) {
        return expire(policy, RunMode.APPLY);
    }

    ExpiryReport expire(RetentionPolicy policy, RunMode mode) {
        return Estate.expire(repository, policy, writer(), mode);
    }

    /** Returns the numbers of the stored segments. */
    TreeSet<Integer> segments() {
        TreeSet<Integer> there = new TreeSet<>();
        for (String name : store.names()) {
            if (ObjectNames.parse(ObjectName.of(name)).orElse(null) instanceof CatalogName.Segment found) {
                there.add(found.segment().log() << 8 | found.segment().segment());
            }
        }
        return there;
    }

    boolean has(ObjectName name) {
        return store.names().contains(name.value());
    }

    static ExpiryReport expire(Repository repository, RetentionPolicy policy, MarkWriter writer, RunMode mode) {
        return new Expiry(repository, null, policy, writer, mode).run(RootInfo.of(repository), null);
    }

    ExpiryReport expire(BackupLabel label, RetentionPolicy policy) {
        return new Expiry(repository, null, policy, writer(), RunMode.APPLY).run(RootInfo.of(repository), label);
    }
}
