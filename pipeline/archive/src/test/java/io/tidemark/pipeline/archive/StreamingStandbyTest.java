package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.sealed.Facts;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

final class StreamingStandbyTest {

    private static final String SEGMENT = ArchiveBench.SEGMENT;
    private static final String LATER = "000000010000000000000012";

    private final MemoryStore store = new MemoryStore("memory:a");
    private final AtomicReference<@Nullable Throwable> storeFailure = new AtomicReference<>();
    private final AtomicReference<@Nullable Throwable> keyFailure = new AtomicReference<>();
    private final AtomicInteger openings = new AtomicInteger();
    private final Marks marks = new Marks();
    private ArchiveBench bench;

    @BeforeEach
    void runAStandby(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).followingTimeline(1);
        ObjectStore failing = new ForwardingStore(store) {
            @Override
            public Flux<ByteBuf> get(ObjectName name) {
                return failure(storeFailure).thenMany(super.get(name));
            }
        };
        bench.probed(
                "a",
                failing,
                failure(storeFailure)
                        .then(failure(keyFailure))
                        .then(Mono.fromSupplier(() -> bench.repository("a", store)))
                        .doOnSubscribe(any -> openings.incrementAndGet()));
        bench.patience = Duration.ZERO;
        start(Duration.ofHours(2));
        Files.createFile(bench.data.resolve("standby.signal"));
    }

    private static Mono<Void> failure(AtomicReference<@Nullable Throwable> failure) {
        return Mono.defer(() -> Mono.justOrEmpty(failure.get()).flatMap(Mono::error));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private void start(Duration ago) throws IOException {
        Files.writeString(
                bench.data.resolve("postmaster.pid"),
                "1\n/data\n" + Instant.now().minus(ago).getEpochSecond() + "\n");
    }

    /** Writes WAL as the WAL receiver does: after the last call, but an hour ago, because the primary is idle. */
    private void stream() throws IOException {
        marks.pass(Duration.ofMinutes(90));
        Files.setLastModifiedTime(
                bench.offer(SEGMENT, new byte[] {1}),
                FileTime.from(Instant.now().minus(Duration.ofHours(1))));
    }

    private void promoteWithoutStore() throws IOException {
        storeFailure.set(new StoreUnavailable("no connection", null));
        Files.createFile(bench.data.resolve("promote"));
    }

    /** Returns whether the server hears "absent" for a file, and whether a promotion could end after that. */
    private boolean isAbsent(String file) throws IOException {
        return isAbsent(file, null);
    }

    private boolean isAbsent(String file, @Nullable String through) throws IOException {
        Answer answer = ask(file, through);
        Path signal = bench.data.resolve("standby.signal");
        if (Files.exists(signal)) {
            assertThat(answer).as("a doubt never stops a standby").isEqualTo(new Answer.Absent());
        }
        if (Files.exists(bench.data.resolve("promote"))) {
            Files.delete(signal);
            answer = ask("00000001.history", through);
            assertThat(Files.exists(signal)).as("it is a standby again").isEqualTo(answer instanceof Answer.InDoubt);
            Files.write(signal, new byte[0]);
        }
        return answer instanceof Answer.Absent;
    }

    private Answer ask(String file, @Nullable String through) {
        return await(bench.fetcher()
                .forStandby(Mono.empty(), marks)
                .fetch(new FetchRequest(
                        WalFileName.parse(file).orElseThrow(),
                        Path.of("pg_wal/RECOVERYXLOG"),
                        through == null ? null : WalSegmentName.parse(through))));
    }

    @Test
    void standbyThatHasStreamed_isPromoted_andTheOutageIsRemembered() throws IOException {
        assertThat(isAbsent(SEGMENT)).isTrue();
        stream();
        promoteWithoutStore();
        openings.set(0);

        assertThat(ask("00000002.history", null)).isEqualTo(new Answer.Absent());
        assertThat(isAbsent(SEGMENT)).isTrue();

        assertThat(openings).hasValue(1);
        assertThat(bench.told()).containsExactly("TM-ARC-051", "TM-ARC-015", "TM-ARC-015", "TM-ARC-052", "TM-ARC-052");
    }

    @Test
    void storeThatIsBack_isAskedAlthoughItsOutageIsRemembered() throws IOException {
        stream();
        storeFailure.set(new StoreUnavailable("no connection", null));
        assertThat(isAbsent(SEGMENT)).isTrue();

        storeFailure.set(null);
        bench.plant(
                store,
                ObjectNames.segment(ArchiveBench.SYSTEM_ID, WalSegmentName.parse(SEGMENT)),
                ArchiveBench.segment(SEGMENT, 1),
                Facts.WAL);
        assertThat(ask(SEGMENT, null)).isEqualTo(new Answer.Found("a"));
    }

    @Test
    void repositoryKeyThatIsAway_stopsThePromotionOnlyIfTheNamesShowMoreWal() throws IOException {
        store.plant(
                ObjectNames.MARKER.value(),
                bench.repository("a", store).marker().toJson());
        stream();
        Files.createFile(bench.data.resolve("promote"));
        keyFailure.set(
                new KeysFailed(KeysFailed.Reason.UNREACHABLE, "the key server does not answer", "start it", null));
        assertThat(isAbsent("00000002.history")).isTrue();
        assertThat(isAbsent(SEGMENT)).isTrue();

        store.plant(
                ObjectNames.segment(ArchiveBench.SYSTEM_ID, WalSegmentName.parse(SEGMENT))
                        .value(),
                new byte[1]);
        assertThat(isAbsent(SEGMENT)).isFalse();
    }

    @Test
    void optionThatWasAddedWhileTheServerStreams_counts() throws IOException {
        stream();
        storeFailure.set(new StoreUnavailable("no connection", null));
        assertThat(isAbsent("00000002.history")).isTrue();
        promoteWithoutStore();

        assertThat(isAbsent(SEGMENT)).isTrue();
    }

    @Test
    void standbyThatOnlyFollowedTheArchive_isNotPromoted() throws IOException {
        assertThat(isAbsent(SEGMENT)).isTrue();
        marks.pass(Duration.ofSeconds(5));
        bench.offer(LATER, new byte[100]);
        promoteWithoutStore();

        assertThat(isAbsent(SEGMENT)).isFalse();
    }

    @Test
    void streamThatEndedLongAgo_orBeforeARestart_doesNotCount() throws IOException {
        stream();
        promoteWithoutStore();
        assertThat(isAbsent(SEGMENT)).isTrue();

        marks.pass(Duration.ofMinutes(5));
        start(Duration.ofMinutes(1));
        assertThat(isAbsent(SEGMENT)).isFalse();
        start(Duration.ofHours(2));
        marks.pass(Duration.ofMinutes(6));
        assertThat(isAbsent(SEGMENT)).isFalse();
    }

    @Test
    void walThatIsKnownToBeLater_stopsThePromotion() throws IOException {
        stream();
        assertThat(isAbsent(SEGMENT)).isTrue();
        promoteWithoutStore();
        assertThat(isAbsent(SEGMENT, LATER)).isFalse();

        storeFailure.set(null);
        marks.pass(Duration.ofMinutes(1));
        store.plant(
                ObjectNames.segment(ArchiveBench.SYSTEM_ID, WalSegmentName.parse(LATER))
                        .value(),
                new byte[1]);
        assertThat(isAbsent(SEGMENT)).isFalse();
        storeFailure.set(new StoreUnavailable("no connection", null));
        assertThat(isAbsent(SEGMENT)).isFalse();
    }

    @Test
    void wrongKey_refusedCredentials_andDamage_stopThePromotion() throws IOException {
        stream();
        Files.createFile(bench.data.resolve("promote"));
        keyFailure.set(new KeysFailed("no key decrypts the keyset"));
        assertThat(isAbsent(SEGMENT)).isFalse();
        keyFailure.set(null);
        storeFailure.set(new AccessRefused("403", null));
        assertThat(isAbsent(SEGMENT)).isFalse();
        storeFailure.set(null);
        store.plant(
                ObjectNames.segment(ArchiveBench.SYSTEM_ID, WalSegmentName.parse(SEGMENT))
                        .value(),
                new byte[100]);
        assertThat(isAbsent(SEGMENT)).isFalse();
        assertThat(bench.told()).doesNotContain("TM-ARC-051");
    }

    @Test
    void secondRepositoryWithAnotherDoubt_stopsThePromotion() throws IOException {
        bench.opening("b", Requirement.REQUIRED, Mono.error(new AccessRefused("403", null)));
        stream();
        promoteWithoutStore();

        assertThat(isAbsent("00000002.history")).isFalse();
    }

    @Test
    void recoveryThatIsNoStandby_isInDoubt() throws IOException {
        stream();
        assertThat(isAbsent(SEGMENT)).isTrue();
        Files.move(bench.data.resolve("standby.signal"), bench.data.resolve("recovery.signal"));
        start(Duration.ofHours(1));
        storeFailure.set(new StoreUnavailable("no connection", null));

        assertThat(isAbsent(SEGMENT)).isFalse();
        assertThat(isAbsent("00000002.history")).isFalse();
    }
}
