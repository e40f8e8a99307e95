package io.tidemark.it.repository;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.it.cluster.Effort;
import io.tidemark.pipeline.keys.tde.replay.KeyChanges;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.log.MadeIndex;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.server.ParameterChanges;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Generates the past of a cluster: 20 timelines, 3 systems, and a backup each night, of which one a month is a full one. It has 40 days
 * at effort 1, and 400 days with 500 000 segments at effort 100.
 * Segments and packs hold no real data. The index of the WAL lacks the last directory of each timeline.
 */
final class AgedRepository {
    static final WalSegmentSize SIZE = WalSegmentSize.DEFAULT;
    static final TimelineId LAST_TIMELINE = TimelineId.of(18);

    static final int SEGMENTS_A_DAY = 1250;
    static final int DAYS = 20 * Effort.scaled(2, 20);
    static final int SEGMENTS = DAYS * SEGMENTS_A_DAY;
    private static final int SEGMENTS_A_TIMELINE = SEGMENTS / 20;

    /** A reader of metadata fetches the last block of an object, which has 36 KiB on average. As in real segments, it is not the first block. */
    private static final int SEGMENT_BYTES = (64 + 36) << 10;

    private final CountingStore store;
    private final SealedObjects objects;
    private final Instant end;
    private final Random random = new Random(53);
    private final List<ManifestLine> files = new ArrayList<>();
    private final List<Pack> packs = new ArrayList<>();
    private BackupLabel parent;
    private Instant lastDay;

    /** @param objects writes into the memory of the store */
    AgedRepository(CountingStore store, SealedObjects objects, Instant end) {
        this.store = store;
        this.objects = objects;
        this.end = end;
        store.maker = this::segment;
        // With these names a manifest is longer than the 64 KiB that every reader of it must fetch.
        Stream.generate(() -> HexFormat.of().formatHex(noise(120)))
                .limit(600)
                .sorted()
                .forEach(name ->
                        files.add(new ManifestLine.StoredDirectory(FilePath.of(name), new FileMode(0700), end)));
    }

    /** The two systems before production have one timeline each. */
    void write(SystemIdentifier production) {
        ObjectName sample = ObjectNames.segment(production, name(TimelineId.FIRST, 1));
        segment(sample);
        store.promisedBytes = store.made.content(sample.value()).length;
        store.made.uproot(sample.value());
        for (int part = 0; part < SEGMENTS / SEGMENTS_A_TIMELINE; part++) {
            SystemIdentifier system = part < 2 ? new SystemIdentifier(7_000_000_000_000_000_000L + part) : production;
            TimelineId timeline = TimelineId.of(Math.max(1, part - 1));
            int first = part * SEGMENTS_A_TIMELINE;
            LogSpan span =
                    new LogSpan(name(timeline, Math.max(1, first)), name(timeline, first + SEGMENTS_A_TIMELINE - 1));
            span.names(SIZE, LogSpan.Order.OLDEST_FIRST)
                    .forEach(segment -> store.promised.add(
                            ObjectNames.segment(system, segment).value()));
            MadeIndex.write(
                    objects,
                    system,
                    span,
                    this::log,
                    name -> new StoredObject(name, store.promisedBytes, Instant.EPOCH));
            if (part > 2) {
                put(
                        ObjectNames.history(system, timeline),
                        Facts.HISTORY,
                        history(timeline).getBytes(StandardCharsets.UTF_8),
                        time(first),
                        facts -> facts);
            }
            for (int number = first + 10; number < first + SEGMENTS_A_TIMELINE; number += SEGMENTS_A_DAY) {
                if (part <= 2 && number == first + 10 || number / SEGMENTS_A_DAY % 30 == 0) {
                    parent = null;
                    packs.clear();
                }
                backup(
                        new ClusterFacts(system, 15 + Math.min(part, 2), 1700, 202406281, SIZE, 8192, 8192, 131072, 1),
                        timeline,
                        number);
            }
        }
    }

    /** Adds a day's WAL, which the index does not know. */
    void addDay(SystemIdentifier production, LogSpan day) {
        lastDay = Instant.now();
        day.names(SIZE, LogSpan.Order.OLDEST_FIRST)
                .forEach(segment -> store.promised.add(
                        ObjectNames.segment(production, segment).value()));
    }

    static String history(TimelineId timeline) {
        StringBuilder text = new StringBuilder();
        for (int left = 1; left < timeline.number(); left++) {
            text.append(left)
                    .append('\t')
                    .append(position((left + 2) * SEGMENTS_A_TIMELINE))
                    .append("\tno recovery target specified\n");
        }
        return text.toString();
    }

    static WalSegmentName name(TimelineId timeline, int number) {
        return WalSegmentName.of(timeline, position(number), SIZE);
    }

    private static Lsn position(int number) {
        return new Lsn((long) number * SIZE.bytes() + 0x28);
    }

    private Instant time(long number) {
        return number > SEGMENTS ? lastDay : end.minusSeconds((SEGMENTS - number) * 86_400 / SEGMENTS_A_DAY);
    }

    /** Its seam names no record, so it fits to the real segments before and after it. */
    private SegmentLog log(WalSegmentName segment) {
        Instant time = time(segment.start(SIZE).value() / SIZE.bytes());
        return new SegmentLog(
                segment,
                time,
                new LogFacts(
                        100,
                        null,
                        new LogFacts.Ends(10, 0, time, time, segment.start(SIZE).plus(4096)),
                        null,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Set.of(),
                        ChangedFiles.UNKNOWN,
                        new Seam(
                                segment.start(SIZE),
                                segment.end(SIZE),
                                null,
                                Lsn.INVALID,
                                Lsn.INVALID,
                                /* isBroken= */ false)));
    }

    private void segment(ObjectName name) {
        SegmentLog log = log(ObjectNames.walSegment(name));
        put(
                name,
                Facts.WAL,
                noise(SEGMENT_BYTES),
                log.archived(),
                facts -> padded(LogFactsField.into(
                        facts.with("segmentSize", SIZE.bytes())
                                .with("state", "plain")
                                .with(ParameterChanges.FACT, new JsonObject())
                                .with(KeyChanges.FACT, new JsonArray()),
                        log.facts())));
    }

    /** Gives all segments one length, so that a listing can show it before they are made. */
    private static Facts padded(Facts facts) {
        return facts.with("padding", " ".repeat(1024 - facts.toJson().length()));
    }

    private void backup(ClusterFacts cluster, TimelineId timeline, int number) {
        BackupLabel label = BackupLabel.of(time(number), number);
        for (int i = parent == null ? 100 : 5; i > 0; i--) {
            ObjectName name = ObjectNames.pack(cluster.systemIdentifier(), label, packs.size() + 1);
            put(name, "pack", noise(8), time(number), facts -> facts);
            packs.add(new Pack(packs.size() + 1, label, store.made.content(name.value()).length));
        }
        ManifestWriter writer = new ManifestWriter();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(writer.line(new ManifestLine.Header(
                label,
                parent == null ? BackupKind.FULL : BackupKind.INCREMENTAL,
                parent,
                cluster,
                new Node("db1"),
                BackupOrigin.PRIMARY,
                timeline,
                position(number),
                new WalPoint(position(number), time(number)),
                new WalPoint(position(number + 5), time(number + 5)),
                "START WAL LOCATION: " + position(number) + "\n",
                null,
                new FileMode(0700))));
        Stream.concat(packs.stream(), files.stream()).forEach(line -> text.writeBytes(writer.line(line)));
        text.writeBytes(ManifestLineWriter.write(writer.footer()));
        put(
                ObjectNames.manifest(cluster.systemIdentifier(), label),
                "manifest",
                text.toByteArray(),
                time(number + 5),
                facts -> facts);
        parent = label;
    }

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private void put(ObjectName name, String kind, byte[] content, Instant written, UnaryOperator<Facts> more) {
        objects.put(
                        name,
                        SealedBody.ofBytes(
                                ByteBuffer.wrap(content),
                                digest -> more.apply(TestRepository.facts(kind, digest, written)),
                                objects.compress(1)))
                .then()
                .block();
    }
}
