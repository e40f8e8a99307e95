package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.maintenance.change.Deletion;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreCapabilities;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** How many requests 100 000 segments cost when they are locked and deleted. */
final class ManySegmentsTest {
    private static final int SEGMENTS = 100_000;
    private static final int DIRECTORIES = SEGMENTS / 256 + 1;
    private static final Duration RETENTION = Duration.ofDays(28);
    private static final Instant NOW = Instant.parse("2026-11-27T02:00:00Z");

    private final RepositoryFixture fixture = new RepositoryFixture();
    private final CountingBucket bucket = new CountingBucket(fixture.store);

    @Test
    @Tag("slow")
    void dailyBackups_lockEachSegmentOnceAWeek_andNoLockIsTooShort() {
        List<ObjectName> names = names(SEGMENTS);
        int cheapDays = 0;
        for (int day = 0; day < 8; day++) {
            Instant now = NOW.plus(Duration.ofDays(day));
            bucket.requests = 0;

            assertThat(lock(names, now)).isEqualTo(SEGMENTS);

            cheapDays += bucket.requests == DIRECTORIES ? 1 : 0;
            assertThat(Collections.min(bucket.locks.values())).isAfterOrEqualTo(now.plus(RETENTION));
            assertThat(Collections.max(bucket.locks.values()))
                    .isBefore(now.plus(RETENTION).plus(Duration.ofDays(7)).plusSeconds(257));
        }
        assertThat(cheapDays).isEqualTo(6);
    }

    @Test
    void segmentThatWasRefusedOrCameLate_isLockedByTheNextRun() {
        List<ObjectName> names = names(256);
        List<ObjectName> withGap = new ArrayList<>(names);
        ObjectName late = withGap.remove(7);
        bucket.refused = names.get(9);
        assertThat(lock(withGap, NOW)).isEqualTo(254);

        bucket.refused = null;
        assertThat(lock(withGap, NOW)).isEqualTo(255);
        assertThat(bucket.locks).containsKey(names.get(9)).doesNotContainKey(late);

        assertThat(lock(names, NOW)).isEqualTo(256);
        assertThat(bucket.locks).containsKey(late);
    }

    @Test
    @Tag("slow")
    void deletion_takesOneRequestForAThousand_andGoesOneByOneWhereOneIsRefused() {
        List<ObjectName> names = names(SEGMENTS);
        names.forEach(name -> fixture.store.plant(name.value(), new byte[1]));
        bucket.refused = names.get(4321);
        Deletion deletion = new Deletion(
                await(new RepositoryAccess(fixture.access(), Schedulers.immediate())
                        .open("a", Requirement.REQUIRED, bucket)),
                RunMode.APPLY);

        deletion.delete(bucket.list(ObjectNames.walPrefix(RepositoryFixture.SYSTEM)));

        assertThat(bucket.requests).isEqualTo(SEGMENTS / 1000 + 1000);
        assertThat(deletion.objects()).isEqualTo(SEGMENTS - 1);
        assertThat(deletion.refused().named())
                .singleElement()
                .asString()
                .startsWith(names.get(4321).value());
        assertThat(awaitList(bucket.list(ObjectNames.walPrefix(RepositoryFixture.SYSTEM))))
                .hasSize(1);
    }

    private long lock(List<ObjectName> names, Instant now) {
        return await(new Locks(bucket, now).byDirectory(Flux.fromIterable(names)));
    }

    private static List<ObjectName> names(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> ObjectNames.segment(
                        RepositoryFixture.SYSTEM,
                        WalSegmentName.parse(
                                String.format(Locale.ROOT, "00000001%08X%08X", number / 256, number % 256))))
                .toList();
    }

    /** Locks and deletes as S3 does, and counts these requests. */
    private static final class CountingBucket extends ForwardingStore {
        final Map<ObjectName, Instant> locks = new HashMap<>();

        @Nullable
        ObjectName refused;

        int requests;

        CountingBucket(ObjectStore store) {
            super(store);
        }

        @Override
        public Mono<Void> retain(ObjectName name, Instant until) {
            return request(List.of(name))
                    .then(Mono.fromRunnable(
                            () -> locks.merge(name, until, (old, asked) -> old.isAfter(asked) ? old : asked)));
        }

        @Override
        public Mono<Instant> lockedUntil(ObjectName name) {
            return request(List.of()).then(Mono.fromSupplier(() -> locks.get(name)));
        }

        @Override
        public int deletedAtOnce() {
            return 1000;
        }

        @Override
        public Mono<Void> delete(ObjectName name) {
            return deleteAll(List.of(name));
        }

        @Override
        public Mono<Void> deleteAll(List<ObjectName> names) {
            return request(names).then(store().deleteAll(names));
        }

        private Mono<Void> request(List<ObjectName> names) {
            return Mono.defer(() -> {
                requests++;
                return refused != null && names.contains(refused)
                        ? Mono.error(new AccessRefused("403", null))
                        : Mono.empty();
            });
        }

        @Override
        public StoreCapabilities capabilities() {
            return new StoreCapabilities(StoreCapabilities.Durability.PROCESS, 16, Integer.MAX_VALUE, RETENTION);
        }
    }
}
