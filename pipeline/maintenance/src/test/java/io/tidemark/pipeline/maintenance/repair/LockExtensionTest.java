package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.pipeline.base.control.Await.sequential;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreCapabilities;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Which objects are locked again, and until when. */
@Tag("slow")
final class LockExtensionTest {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final String PACK = ObjectNames.pack(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL, 1)
            .value();
    private static final String MANIFEST = ObjectNames.manifest(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL)
            .value();

    private final RepositoryFixture fixture = new RepositoryFixture();

    @Test
    void everythingThatAKeptBackupNeeds_isLockedForTheWholeTime() {
        fixture.segments(1, 4);
        fixture.backup();
        LockingStore store = new LockingStore(fixture.store, MONTH);

        LockReport report = extend(store);

        assertThat(store.locks.keySet())
                .containsExactlyInAnyOrder(
                        "tidemark.json", "keys/00000001.json", PACK, MANIFEST, segment(2), segment(3), segment(4));
        assertThat(store.locks.values())
                .containsOnly(RepositoryFixture.CLOCK.instant().plus(MONTH));
        assertThat(report.extended()).isEqualTo(7);
        assertThat(report.refusedCount()).isZero();
    }

    @Test
    void partialSegmentsAndBackupHistoryFiles_areLockedOnlyFromTheOldestBackupOn() {
        fixture.segments(1, 4);
        fixture.backup();
        List<String> old = List.of(segment(1) + ".00000028.backup", segment(1) + ".partial.0123456789abcdef");
        List<String> needed = List.of(
                segment(2) + ".00000028.backup",
                segment(4) + ".partial.0123456789abcdef",
                ObjectNames.history(RepositoryFixture.SYSTEM, TimelineId.of(2)).value());
        old.forEach(name -> fixture.put(ObjectName.of(name), "wal", new byte[] {1}));
        needed.forEach(name -> fixture.put(ObjectName.of(name), "wal", new byte[] {1}));
        LockingStore store = new LockingStore(fixture.store, MONTH);

        extend(store);

        assertThat(store.locks.keySet()).containsAll(needed).doesNotContainAnyElementsOf(old);
    }

    @Test
    void aBackupThatIsBeingRemoved_isLockedNoLonger() {
        fixture.segments(1, 4);
        fixture.backup();
        Instant now = RepositoryFixture.CLOCK.instant();
        Tombstone tombstone = new Tombstone(RepositoryFixture.LABEL, 1, now, now.plus(MONTH), "a test");
        fixture.put(
                ObjectNames.tombstone(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL, 1),
                "tombstone",
                tombstone.write());
        LockingStore store = new LockingStore(fixture.store, MONTH);

        extend(store);

        assertThat(store.locks.keySet()).containsExactlyInAnyOrder("tidemark.json", "keys/00000001.json");
    }

    @Test
    void aStoreThatDoesNotLock_isAskedNothing() {
        fixture.segments(1, 4);
        fixture.backup();
        LockingStore store = new LockingStore(fixture.store, Duration.ZERO);

        assertThat(extend(store).extended()).isZero();

        assertThat(store.locks).isEmpty();
    }

    @Test
    void refusedLocks_areReported_andTheOthersAreMade() {
        fixture.segments(1, 4);
        fixture.backup();
        LockingStore store = new LockingStore(fixture.store, MONTH) {
            @Override
            public Mono<Void> retain(ObjectName name, Instant until) {
                return name.value().equals(PACK)
                        ? Mono.error(new AccessRefused("403", null))
                        : super.retain(name, until);
            }
        };

        LockReport report = extend(store);

        assertThat(report.refused()).singleElement().asString().startsWith(PACK);
        assertThat(report.extended()).isEqualTo(6);
    }

    private static String segment(int number) {
        return ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(number))
                .value();
    }

    private LockReport extend(ObjectStore store) {
        Mono<LockReport> extended = new RepositoryAccess(fixture.access(), Schedulers.immediate())
                .open("a", Requirement.REQUIRED, store)
                .flatMap(opened -> sequential(() -> LockExtension.run(opened, RepositoryFixture.CLOCK)));
        return Objects.requireNonNull(extended.block(Duration.ofSeconds(30)));
    }

    private static class LockingStore extends ForwardingStore {
        final Map<String, Instant> locks = new TreeMap<>();
        private final Duration retention;

        LockingStore(ObjectStore store, Duration retention) {
            super(store);
            this.retention = retention;
        }

        @Override
        public Mono<Void> retain(ObjectName name, Instant until) {
            return Mono.fromRunnable(() -> locks.put(name.value(), until));
        }

        @Override
        public StoreCapabilities capabilities() {
            return new StoreCapabilities(StoreCapabilities.Durability.PROCESS, 16, Integer.MAX_VALUE, retention);
        }
    }
}
