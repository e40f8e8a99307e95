package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.repository.catalog.log.MadeArchive.SIZE;
import static io.tidemark.pipeline.repository.catalog.log.MadeArchive.SYSTEM;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A seeded repository with several timelines and every form of damage. It also notes what it has stored, segment by segment, as an oracle. */
final class RandomRepository implements AutoCloseable {
    private static final Instant START = Instant.parse("2026-11-22T00:00:00Z");
    private static final String DIGEST = "3364ee031880bac0";

    final MadeArchive archive = new MadeArchive();
    final TreeSet<WalSegmentName> normal = new TreeSet<>();
    final TreeSet<WalSegmentName> all = new TreeSet<>();
    final TreeSet<WalSegmentName> removed = new TreeSet<>();
    final TreeSet<WalSegmentName> rivals = new TreeSet<>();

    /** The histories that can be read. */
    final Map<TimelineId, TimelineHistory> histories = new TreeMap<>();

    final Map<BackupLabel, RootInfo.State> states = new TreeMap<>();
    final Set<BackupLabel> kept = new TreeSet<>();
    final Set<BackupLabel> held = new TreeSet<>();

    /** What was done to history files, for messages. */
    final Set<String> oddities = new TreeSet<>();

    private final Random random;
    private final List<ExpiredWal.Range> ranges = new ArrayList<>();
    private int minutes;

    RandomRepository(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        List<String> texts = new ArrayList<>(List.of(""));
        // The first timeline may cross the place where the middle digits of the names change.
        List<Integer> begins = new ArrayList<>(List.of(random.nextBoolean() ? 2 : SIZE.segmentsPerLogId() - 6));
        List<Integer> ends = new ArrayList<>();
        for (int index = 0, count = 1 + random.nextInt(4); index < count; index++) {
            TimelineId timeline = TimelineId.of(index + 1L);
            if (index > 0) {
                int parent = random.nextInt(index);
                begins.add(begins.get(parent) + random.nextInt(ends.get(parent) - begins.get(parent) + 2));
                Lsn fork = start(begins.get(index))
                        .plus(
                                random.nextInt(5) == 0 && !begins.get(index).equals(begins.get(parent))
                                        ? 0
                                        : 0x100L * index);
                texts.add(texts.get(parent) + (parent + 1) + "\t" + fork + "\tno reason\n");
                history(timeline, texts.get(index));
            }
            ends.add(begins.get(index) + random.nextInt(12));
            wal(timeline, begins.get(index), ends.get(index));
        }
        if (!ranges.isEmpty()) {
            put(ObjectNames.expiredWal(SYSTEM, 1), "expired", new ExpiredWal(1, START, ranges).write());
        }
    }

    private static Lsn start(int number) {
        return new Lsn((long) number * SIZE.bytes());
    }

    private Instant now() {
        return START.plusSeconds(60L * minutes++);
    }

    private void history(TimelineId timeline, String text) {
        ObjectName name = ObjectNames.history(SYSTEM, timeline);
        int fate = random.nextInt(16);
        if (fate < 4) {
            oddities.add(List.of("missing", "corrupt", "again", "no history").get(fate));
        }
        if (fate == 1 || fate == 2) {
            corrupt(name);
        }
        if (fate >= 2) {
            put(
                    fate == 2 ? ObjectNames.again(name, DIGEST) : name,
                    "history",
                    (fate == 3 ? "nonsense\n" : text).getBytes(StandardCharsets.US_ASCII));
        }
        if (fate == 2 || fate > 3) {
            histories.put(timeline, TimelineHistory.parse(timeline, text));
        }
        if (random.nextInt(8) == 0) {
            put(
                    new TimelineMark(SYSTEM, timeline, TimelineMark.Subject.TIMELINE, 1).objectName(),
                    "abandoned",
                    new byte[] {'{', '}'});
        }
    }

    private void wal(TimelineId timeline, int first, int last) {
        int expiredFrom = random.nextInt(4) == 0 ? first + random.nextInt(last - first + 1) : Integer.MAX_VALUE - 3;
        int expiredTo = expiredFrom + random.nextInt(3);
        if (expiredFrom <= last) {
            ranges.add(new ExpiredWal.Range(
                    WalSegmentName.of(timeline, start(expiredFrom), SIZE),
                    WalSegmentName.of(timeline, start(expiredTo), SIZE),
                    null));
            IntStream.rangeClosed(expiredFrom, expiredTo)
                    .forEach(number -> removed.add(WalSegmentName.of(timeline, start(number), SIZE)));
        }
        for (int number = first; number <= last; number++) {
            WalSegmentName segment = WalSegmentName.of(timeline, start(number), SIZE);
            if (!removed.contains(segment) || random.nextInt(5) == 0) {
                segment(segment);
            }
            if (random.nextInt(4) == 0) {
                backup(
                        timeline,
                        start(number).plus(0x1000),
                        start(number + random.nextInt(2)).plus(0x2000));
            }
        }
    }

    private void segment(WalSegmentName segment) {
        ObjectName name = ObjectNames.segment(SYSTEM, segment);
        int fate = random.nextInt(24);
        if (fate == 1) {
            putWal(ObjectNames.partial(SYSTEM, segment, DIGEST), segment);
        }
        if (fate == 2 || fate == 3) {
            putWal(ObjectNames.asFound(SYSTEM, segment, new Node("db1"), DIGEST), segment);
            all.add(segment);
        }
        if (fate == 4) {
            corrupt(name);
        }
        if (fate == 5) {
            putWal(ObjectNames.rival(SYSTEM, segment.timeline(), segment.toString(), DIGEST), segment);
            rivals.add(segment);
        }
        if (fate > 2) {
            putWal(fate == 4 ? ObjectNames.again(name, DIGEST) : name, segment);
            normal.add(segment);
            all.add(segment);
        }
    }

    private void putWal(ObjectName name, WalSegmentName segment) {
        Instant time = now();
        Lsn commit = segment.start(SIZE).plus(0x3000);
        LogFacts found = new LogFacts(
                1,
                null,
                random.nextInt(4) == 0 ? null : new LogFacts.Ends(1, 0, time, time, commit),
                null,
                random.nextInt(8) == 0
                        ? List.of(new LogFacts.RestorePoint(commit.plus(0x100), time, "p" + minutes))
                        : List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                random.nextInt(30) == 0 ? List.of(commit) : List.of(),
                Set.of(),
                ChangedFiles.UNKNOWN,
                null);
        put(
                name,
                Facts.WAL,
                new byte[0],
                facts -> LogFactsField.into(
                        facts.with("segmentSize", SIZE.bytes()).with("node", "db1"), found));
    }

    private void backup(TimelineId timeline, Lsn redo, Lsn stop) {
        Instant end = now();
        BackupLabel label = BackupLabel.of(end, minutes);
        int fate = random.nextInt(12);
        corrupt(ObjectNames.pack(SYSTEM, label, 1));
        states.put(
                label,
                fate < 3
                        ? List.of(RootInfo.State.UNFINISHED, RootInfo.State.UNREADABLE, RootInfo.State.REMOVED)
                                .get(fate)
                        : RootInfo.State.COMPLETE);
        if (fate == 1) {
            corrupt(ObjectNames.manifest(SYSTEM, label));
        } else if (fate > 1) {
            ManifestWriter writer = new ManifestWriter();
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            text.writeBytes(writer.line(new ManifestLine.Header(
                    label,
                    BackupKind.FULL,
                    null,
                    new ClusterFacts(SYSTEM, 17, 1700, 202406281, SIZE, 8192, 8192, 131072, 1),
                    new Node("db1"),
                    BackupOrigin.PRIMARY,
                    timeline,
                    redo,
                    new WalPoint(redo, end),
                    new WalPoint(stop, end),
                    "START WAL LOCATION: " + redo + "\n",
                    null,
                    new FileMode(0700))));
            text.writeBytes(writer.line(writer.footer()));
            put(ObjectNames.manifest(SYSTEM, label), "manifest", text.toByteArray());
        }
        if (fate == 2 || fate == 3) {
            put(
                    ObjectNames.tombstone(SYSTEM, label, 1),
                    "tombstone",
                    new Tombstone(label, 1, end, end.plusSeconds(600), "a test").write());
        }
        if (fate == 2) {
            put(
                    ObjectNames.tombstoneDecision(SYSTEM, label, 1),
                    "tombstone",
                    new RemovalDecision(label, 1, RemovalDecision.Verdict.REMOVE, end).write());
        }
        if (fate == 4) {
            put(ObjectNames.hold(SYSTEM, label), "hold", new byte[] {'{', '}'});
            held.add(label);
        }
        if (fate > 3) {
            kept.add(label);
        }
    }

    private void corrupt(ObjectName name) {
        archive.store().plant(name.value(), new byte[200]);
    }

    private void put(ObjectName name, String kind, byte[] content) {
        put(name, kind, content, facts -> facts);
    }

    private void put(ObjectName name, String kind, byte[] content, UnaryOperator<Facts> more) {
        Instant written = now();
        awaitDone(archive.objects()
                .put(
                        name,
                        SealedBody.ofBytes(
                                ByteBuffer.wrap(content),
                                digest -> more.apply(TestRepository.facts(kind, digest, written)),
                                new Compress(1, archive.cpu()))));
    }

    @Override
    public void close() {
        archive.close();
    }
}
