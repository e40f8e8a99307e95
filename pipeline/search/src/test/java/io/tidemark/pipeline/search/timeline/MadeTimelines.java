package io.tidemark.pipeline.search.timeline;

import static io.tidemark.pipeline.keys.Await.one;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.MadeArchive;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** A repository in memory whose WAL has several timelines, in segments of 1 MiB. */
final class MadeTimelines implements AutoCloseable {
    static final Instant NOW = at("18:00:00");

    final MadeArchive archive = new MadeArchive();
    private int backups;

    /** Returns a time on the day that all tests use. */
    static Instant at(String time) {
        return Instant.parse("2026-11-22T" + time + "Z");
    }

    static Lsn segment(long number) {
        return new Lsn(number << 20);
    }

    static WalSegmentName name(int timeline, long number) {
        return WalSegmentName.of(TimelineId.of(timeline), segment(number), MadeArchive.SIZE);
    }

    RecoveryMap read() {
        return RecoveryMapReader.whole(Clock.fixed(NOW, ZoneOffset.UTC)).of(archive.repository(), null);
    }

    RecoveryMap readNewest(long segments) {
        return RecoveryMapReader.recent(Clock.fixed(NOW, ZoneOffset.UTC), segments)
                .of(archive.repository(), null);
    }

    /**
     * Stores a backup that begins in {@code firstSegment} and ends in {@code lastSegment}. A restore of it needs all WAL from
     * the first one on.
     */
    BackupLabel backup(int timeline, long firstSegment, long lastSegment, Instant end) {
        BackupLabel label = BackupLabel.of(end, ++backups);
        Lsn redo = segment(firstSegment).plus(0x28);
        ManifestWriter writer = new ManifestWriter();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(writer.line(new ManifestLine.Header(
                label,
                BackupKind.FULL,
                null,
                new ClusterFacts(MadeArchive.SYSTEM, 17, 1700, 202406281, MadeArchive.SIZE, 8192, 8192, 131072, 1),
                new Node("db1"),
                BackupOrigin.PRIMARY,
                TimelineId.of(timeline),
                redo,
                new WalPoint(redo, end),
                new WalPoint(segment(lastSegment).plus(0x120), end),
                "START WAL LOCATION: " + redo + "\n",
                null,
                new FileMode(0700))));
        text.writeBytes(ManifestLineWriter.write(writer.footer()));
        put(ObjectNames.manifest(MadeArchive.SYSTEM, label), "manifest", text.toByteArray());
        return label;
    }

    void history(int timeline, String text) {
        put(
                ObjectNames.history(MadeArchive.SYSTEM, TimelineId.of(timeline)),
                "history",
                text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Records that an expiry has removed these segments of the first timeline. */
    void expired(long first, long last) {
        ExpiredWal list = new ExpiredWal(1, NOW, List.of(new ExpiredWal.Range(name(1, first), name(1, last), null)));
        put(ObjectNames.expiredWal(MadeArchive.SYSTEM, 1), "expired", list.write());
    }

    private void put(ObjectName name, String kind, byte[] content) {
        one(archive.repository()
                .objects()
                .put(
                        name,
                        SealedBody.ofBytes(
                                ByteBuffer.wrap(content),
                                digest -> TestRepository.facts(kind, digest, MadeArchive.ARCHIVED),
                                new Compress(1, archive.cpu()))));
    }

    /** Writes the record with which a promoted server begins its timeline. Source: PostgreSQL 17, xl_end_of_recovery. */
    static void promoted(MadeWal wal, Instant time, int timeline, int previous) {
        wal.record(
                0,
                0x90,
                ByteBuffer.allocate(24)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(ChronoUnit.MICROS.between(Instant.parse("2000-01-01T00:00:00Z"), time))
                        .putInt(timeline)
                        .putInt(previous)
                        .putInt(1)
                        .array());
    }

    @Override
    public void close() {
        archive.close();
    }
}
