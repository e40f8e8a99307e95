package io.tidemark.pipeline.archive.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.testing.FixedKeyring;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.testing.cloud.CountingBucket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Counts the receiver's requests to a repository with 500 000 segments on 20 timelines. */
final class ReceiverCostTest {
    private static final SystemIdentifier SYSTEM = new SystemIdentifier(7_000_000_000_000_000_001L);
    private static final String CLUSTER = "3f0c9a52-7b1e-4c55-9d0e-2b6f0a1c8e77";
    private static final WalSegmentSize SIZE = WalSegmentSize.DEFAULT;
    private static final TimelineId TIMELINE = TimelineId.of(20);
    private static final int SEGMENTS = 500_000;
    private static final Lsn END = new Lsn((SEGMENTS + 1L) * SIZE.bytes());
    private static final WalSegmentName CURRENT = WalSegmentName.of(TIMELINE, END, SIZE);

    private final SealingKeyset keyset = SealingKeyset.create();
    private final List<Event> events = new ArrayList<>();
    private CountingBucket bucket;
    private Repository repository;
    private Targets targets;

    private void open(CloudSettings.Vendor vendor) {
        bucket = new CountingBucket(vendor);
        repository = FixedKeyring.lent(keyset, keyset.derive(CLUSTER))
                .repository("aged", bucket.store(), CLUSTER, Instant.EPOCH, Schedulers.immediate());
        targets = Targets.open(List.of(Mono.just(repository)));
    }

    /** Each earlier timeline has a mark, and ends with a segment that was only streamed. */
    private void age() {
        for (long number = 1; number <= SEGMENTS; number++) {
            TimelineId timeline = TimelineId.of(Math.min(20, 1 + (number - 1) / 5_000));
            Lsn start = new Lsn(number * SIZE.bytes());
            if (number % 5_000 == 0 && !timeline.equals(TIMELINE)) {
                piece(timeline, start, 100);
                bucket.names.add(new TimelineMark(SYSTEM, timeline, TimelineMark.Subject.TIMELINE, 2)
                        .objectName()
                        .value());
                promoteTo(timeline.number() + 1);
            } else {
                archive(WalSegmentName.of(timeline, start, SIZE));
            }
        }
        piece(TIMELINE, END, 100);
    }

    @AfterEach
    void close() {
        targets.close();
        keyset.close();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void agedRepository_costsFewRequests_alsoWithPiecesThatCannotBeDeleted(CloudSettings.Vendor vendor) {
        open(vendor);
        age();
        targets.requireNewest(SYSTEM, TIMELINE, "db1");
        assertThat(taken("a look at all timelines")).isLessThan(50);
        assertThat(idleDay()).isLessThan(20_000);

        bucket.lock();
        for (long before = 345_000; before > 0; before--) {
            piece(TIMELINE, END.plus(-before * 65_536), 65_536);
        }
        StreamedSegments streamed = new StreamedSegments(repository.objects(), SYSTEM);
        assertThat(streamed.coverWithin(CURRENT, SIZE).block().end()).isEqualTo(END.plus(100));
        assertThat(streamed.names().pieces(TIMELINE, END).count().block()).isOne();
        assertThat(repository
                        .objects()
                        .names(
                                ObjectNames.walPrefix(SYSTEM, TIMELINE),
                                ObjectNames.segment(SYSTEM, CURRENT.previous(SIZE))
                                        .value())
                        .count()
                        .block())
                .isZero();
        assertThat(taken("the listings before a stream")).isLessThan(160);
        assertThat(idleDay()).isLessThan(20_000);
        assertThat(events).hasSize(1);

        piece(TIMELINE, END.plus(0xbL << 48), 100);
        assertThat(streamed.cover(CURRENT, SIZE).block().later()).isNotNull();
    }

    @ParameterizedTest
    @EnumSource
    void promotionAndArchivedSegment_areNoticedAtTheNextLook(CloudSettings.Vendor vendor) {
        open(vendor);
        PromotionWatch promotions = new PromotionWatch(targets, SYSTEM, TIMELINE, "db1");
        PieceSweep sweep = new PieceSweep(repository, SYSTEM, SIZE, events::add);
        promotions.look();
        sweep.run();
        String finished = piece(TIMELINE, END, 100);
        String next = piece(TIMELINE, CURRENT.end(SIZE), 100);
        sweep.finished(CURRENT);
        sweep.run();
        assertThat(bucket.names).contains(finished);

        archive(CURRENT);
        promoteTo(35);
        sweep.run();

        assertThat(bucket.names).contains(next).doesNotContain(finished);
        assertThatThrownBy(promotions::look).hasMessageContaining("stale primary");
    }

    @Test
    void sweep_thatWasRefused_deletesOnceItMay() {
        open(CloudSettings.Vendor.values()[0]);
        AtomicBoolean refuses = new AtomicBoolean(true);
        ObjectStore store = new ForwardingStore(repository.store()) {
            @Override
            public Mono<Void> delete(ObjectName name) {
                return refuses.get() ? Mono.error(new AccessRefused("403", null)) : super.delete(name);
            }

            @Override
            public Mono<Void> deleteAll(List<ObjectName> names) {
                return Flux.fromIterable(names).concatMap(this::delete).then();
            }
        };
        PieceSweep sweep = new PieceSweep(
                repository.through(repository.objects().storedThrough(store)), SYSTEM, SIZE, events::add);
        String finished = piece(TIMELINE, END, 100);
        archive(CURRENT);
        IntStream.range(0, 1000).forEach(minute -> sweep.run());
        assertThat(bucket.names).contains(finished);
        assertThat(events).hasSize(1);

        refuses.set(false);
        IntStream.range(0, 60).forEach(minute -> sweep.run());

        assertThat(bucket.names).doesNotContain(finished);
    }

    private int idleDay() {
        PromotionWatch promotions = new PromotionWatch(targets, SYSTEM, TIMELINE, "db1");
        PieceSweep sweep = new PieceSweep(repository, SYSTEM, SIZE, events::add);
        for (long second = 1; second <= Duration.ofDays(1).toSeconds(); second++) {
            if (second % PromotionWatch.EVERY.toSeconds() == 0) {
                promotions.look();
            }
            if (second % PieceSweep.EVERY.toSeconds() == 0) {
                sweep.run();
                // This test's keyring is fixed. A real one lists the generations and reads the newest.
                bucket.requests.addAndGet(2);
            }
        }
        return taken("an idle day");
    }

    private int taken(String what) {
        int requests = bucket.requests.getAndSet(0);
        System.out.println(what + ": " + requests + " requests");
        return requests;
    }

    private void promoteTo(long timeline) {
        bucket.names.add(ObjectNames.history(SYSTEM, TimelineId.of(timeline)).value());
    }

    private void archive(WalSegmentName segment) {
        bucket.names.add(ObjectNames.segment(SYSTEM, segment).value());
    }

    private String piece(TimelineId timeline, Lsn start, int bytes) {
        String name = ObjectNames.streamPiece(SYSTEM, timeline, start, start.plus(bytes))
                .value();
        bucket.names.add(name);
        return name;
    }
}
