package io.tidemark.pipeline.repository.catalog.log;

import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The index of a busy cluster's log. The product itself writes the index, from facts that this class makes. Only a few of the
 * segments are real; the others are objects without content. Each segment has 16 MiB, 20 seconds of work and a hundred commits.
 */
public final class MadeIndex {
    public static final SystemIdentifier SYSTEM = SystemIdentifier.parse(Long.toUnsignedString(MadeWal.SYSTEM));

    private static final WalSegmentSize SIZE = new WalSegmentSize(16 << 20);
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
    private static final long SECONDS = 20;

    private final SealedObjects objects;

    private final int runs;

    /** @param runs number of directories with 256 segments each */
    public MadeIndex(SealedObjects objects, int runs) {
        this.objects = objects;

        this.runs = runs;
    }

    /** Returns the time of the last commit in a segment. */
    public static Instant time(int segment) {
        return BEGIN.plusSeconds(SECONDS * segment);
    }

    /** @param stored segments that are really stored, besides the first and the last one */
    public void write(int... stored) {
        segment(0);
        segment(runs * 256 - 1);
        for (int number : stored) {
            segment(number);
        }
        Flux.range(0, runs * 256)
                .flatMap(
                        number -> objects.store()
                                .putIfAbsent(ObjectNames.segment(SYSTEM, name(number)), ObjectBody.of(new byte[1])),
                        8)
                .then()
                .block();
        write(
                objects,
                SYSTEM,
                new LogSpan(name(0), name(runs * 256)),
                segment -> {
                    int number = 256 * segment.log() + segment.segment();
                    return new SegmentLog(segment, time(number), facts(number));
                },
                name -> objects.store().stat(name).block());
    }

    private static void done(Mono<Void> work) {
        work.block(Duration.ofMinutes(1));
    }

    private static WalSegmentName name(int number) {
        return WalSegmentName.of(TimelineId.FIRST, new Lsn((long) number * SIZE.bytes()), SIZE);
    }

    private static LogFacts facts(int number) {
        Lsn start = new Lsn((long) number * SIZE.bytes());
        Instant time = time(number);
        List<LogFacts.Transaction> largest = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            largest.add(new LogFacts.Transaction(1000L + 100L * number + i, 900 - i, 100_000 - i));
        }
        return new LogFacts(
                150_000,
                new LogFacts.XidRange(1000L + 100L * number, 1099L + 100L * number),
                new LogFacts.Ends(99, 1, time.minusSeconds(SECONDS - 1), time, start.plus(9 << 20)),
                null,
                number % 4000 == 17
                        ? List.of(new LogFacts.RestorePoint(start.plus(4096), time, "release-" + number))
                        : List.of(),
                number % 15 == 0 ? List.of(new LogFacts.Checkpoint(start.plus(8192), start, time)) : List.of(),
                List.of(),
                // A nightly job rewrites some tables.
                number % 4320 < 5
                        ? List.of(new LogFacts.Removal(
                                start.plus(5 << 20),
                                1050L + 100L * number,
                                time,
                                5,
                                List.of(),
                                List.of(16_400L),
                                List.of(16_500L)))
                        : List.of(),
                List.of(),
                List.of(),
                List.of(),
                largest,
                List.of(),
                Set.of(),
                ChangedFiles.UNKNOWN,
                null);
    }

    /** Stores a real segment, full to its end. */
    private void segment(int number) {
        MadeWal wal = MadeWal.from(new Lsn((long) number * SIZE.bytes()), SIZE.bytes());
        for (int i = 0; i < 100; i++) {
            wal.commit(1000 + 100 * number + i, time(number).minusMillis(100L * (99 - i)));
            for (int noop = 0; noop < 19; noop++) {
                wal.record(0, 0x20, new byte[8000]);
            }
        }
        wal.switched();
        byte[] content = wal.bytes();
        if (content.length != SIZE.bytes()) {
            throw new IllegalStateException("a segment of " + content.length + " bytes");
        }
        SealedBody body = SealedBody.ofFile(
                () -> Flux.just(Unpooled.wrappedBuffer(content)),
                digest -> LogFactsField.into(
                        Facts.of(Facts.WAL, digest, time(number), "test").with("segmentSize", SIZE.bytes()),
                        facts(number)),
                new Compress(1, Schedulers.parallel()));
        done(objects.put(ObjectNames.segment(SYSTEM, name(number)), body).then());
    }

    /** Writes the index of one timeline, without its last directory. */
    public static void write(
            SealedObjects objects,
            SystemIdentifier system,
            LogSpan timeline,
            Function<WalSegmentName, SegmentLog> logs,
            Function<ObjectName, StoredObject> listed) {
        LogIndex index = new LogIndex(objects, system);
        Map<String, List<RunLog>> groups = new TreeMap<>();
        timeline.runs(SIZE, LogSpan.Order.OLDEST_FIRST)
                .filter(run -> !run.contains(timeline.last()))
                .forEach(run -> {
                    List<IndexLine> segments = run.names(SIZE, LogSpan.Order.OLDEST_FIRST)
                            .map(segment -> new IndexLine(
                                    logs.apply(segment),
                                    null,
                                    IndexLine.version(listed.apply(ObjectNames.segment(system, segment)))))
                            .toList();
                    done(index.keepRun(run.first().run(), segments, null));
                    groups.computeIfAbsent(LogIndex.group(run.first().run()), any -> new ArrayList<>())
                            .add(RunLog.of(run.first().run(), segments));
                });
        groups.forEach((group, all) -> done(index.keepGroup(group, all, null)));
    }
}
