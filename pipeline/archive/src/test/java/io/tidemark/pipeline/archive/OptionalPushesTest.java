package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.archive.ArchiveBench.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.keys.MemoryDirectory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/**
 * An optional repository that hangs costs one push its time, and not every push. Each push here behaves like a process of its
 * own.
 */
@Tag("slow")
final class OptionalPushesTest {
    private static final String SKIPPED = "TM-ARC-031";
    private static final String BACK = "TM-ARC-032";

    @TempDir
    Path directory;

    private final MemoryStore near = new MemoryStore("memory:near");
    private final MemoryStore far = new MemoryStore("memory:far");
    private final AtomicInteger openings = new AtomicInteger();
    private final AtomicReference<Instant> time = new AtomicReference<>(ArchiveBench.CLOCK.instant());
    private final CountDownLatch end = new CountDownLatch(1);
    private ArchiveBench bench;
    private volatile Manner manner = Manner.FAILS_SLOWLY;

    /** The state of the repository "far". */
    private enum Manner {
        HANGS,
        /** Hangs in a system call that nothing interrupts, as on a file server that is gone. */
        HOLDS_ITS_THREAD,
        /** Fails after ten seconds by the clock of the test, which does not wait for them. */
        FAILS_SLOWLY,
        ANSWERS
    }

    @BeforeEach
    void open() throws IOException {
        bench = new ArchiveBench(directory.resolve("data"));
        bench.clock = new Clock() {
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
                return time.get();
            }
        };
        bench.repositoryOutages = new MemoryDirectory(directory.resolve("memory"), bench.files, bench.events::add);
        bench.required("near", near)
                .opening("far", Requirement.OPTIONAL, Mono.defer(this::far))
                .offer(SEGMENT, ArchiveBench.segment(SEGMENT, 1));
    }

    @AfterEach
    void close() {
        end.countDown();
        bench.close();
    }

    private Mono<Repository> far() {
        openings.incrementAndGet();
        return switch (manner) {
            case HANGS -> Mono.never();
            case HOLDS_ITS_THREAD -> Mono.<Repository>fromRunnable(this::holdOn).subscribeOn(bench.files);
            case FAILS_SLOWLY -> {
                time.updateAndGet(now -> now.plusSeconds(10));
                yield Mono.error(new StoreUnavailable("no answer", null));
            }
            case ANSWERS -> Mono.fromSupplier(() -> bench.repository("far", far));
        };
    }

    private void holdOn() {
        while (end.getCount() > 0) {
            try {
                end.await();
            } catch (InterruptedException ignored) {
                continue;
            }
        }
    }

    private void push() {
        bench.events.clear();
        bench.push(SEGMENT).block(Duration.ofMinutes(1));
    }

    /** Moves the clock on by the time for which a repository is skipped. */
    private void passTime(Duration by) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("memory"))) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(
                        file,
                        FileTime.from(
                                Files.getLastModifiedTime(file).toInstant().minus(by)));
            }
        }
    }

    @Test
    void anOptionalRepositoryThatHangs_isWaitedForOnce_andSkippedByTheNextSegments() {
        manner = Manner.HANGS;
        bench.deadline = Duration.ofSeconds(16);
        push();
        assertThat(bench.told()).contains("TM-ARC-004");

        push();
        push();

        assertThat(openings).hasValue(1);
        assertThat(bench.told()).contains(SKIPPED);
        assertThat(bench.events.stream()
                        .filter(event -> event.kind() == ArchiveEvent.OPTIONAL_SKIPPED)
                        .flatMap(event -> event.fields().stream())
                        .map(Event.Field::name))
                .contains("file", "repository", "until");
    }

    @Test
    void anOptionalRepositoryOnADeadFileServer_isRemembered_andThePushSucceeds() throws IOException {
        manner = Manner.HOLDS_ITS_THREAD;
        bench.deadline = Duration.ofSeconds(16);

        push();

        assertThat(near.names()).isNotEmpty();
        assertThat(bench.told()).contains("TM-ARC-004");
        try (Stream<Path> files = Files.list(directory.resolve("memory"))) {
            assertThat(files).anyMatch(file -> file.getFileName().toString().startsWith("away-"));
        }
    }

    @Test
    void aSkippedRepository_isTriedAgain_andSaysThatItHasMissedSomething() throws IOException {
        push();
        manner = Manner.ANSWERS;
        passTime(Duration.ofMinutes(1));

        push();

        assertThat(far.names()).isEqualTo(near.names());
        assertThat(bench.told()).contains(BACK);
        push();
        assertThat(bench.told()).doesNotContain(BACK, SKIPPED);
    }

    @Test
    void aRepositoryThatStaysAway_isLeftAloneForTwiceAsLong_upToABound() throws IOException {
        Duration pause = Duration.ofMinutes(1);
        for (int failures = 1; failures <= 7; failures++) {
            push();
            assertThat(openings).hasValue(failures);
            passTime(pause.minusSeconds(30));
            push();
            assertThat(openings).as("within %s", pause).hasValue(failures);
            passTime(Duration.ofSeconds(30));
            pause = failures < 5 ? pause.plus(pause) : pause;
        }
        assertThat(pause).isEqualTo(Duration.ofMinutes(16));
    }

    /**
     * For example, its file system is not mounted. That shows at once, and when it is back, the repository should miss nothing
     * more.
     */
    @Test
    void aRepositoryThatFailsAtOnce_isTriedAtEachSegment() throws IOException {
        manner = Manner.ANSWERS;
        bench.optional("gone", FaultyStore.of(far, Fault.any().fails(new StoreUnavailable("no such directory", null))));

        push();
        push();

        assertThat(bench.told()).contains("TM-ARC-003").doesNotContain(SKIPPED);
    }

    @Test
    void aClockThatWasSetBack_doesNotKeepARepositoryOut() throws IOException {
        push();
        passTime(Duration.ofDays(-1));
        manner = Manner.ANSWERS;

        push();

        assertThat(far.names()).isEqualTo(near.names());
    }

    @Test
    void aMemoryThatCannotBeWritten_costsTheWaitAndSaysSo() throws IOException {
        Files.writeString(directory.resolve("memory"), "in the way");

        push();
        assertThat(bench.told()).contains("TM-KEY-011", "TM-ARC-003");
        push();

        assertThat(openings).hasValue(2);
    }
}
