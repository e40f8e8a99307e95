package io.tidemark.pipeline.daemon.ahead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.StoreFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * Which files are begun, when repositories show them, and what PostgreSQL is told. The test takes the place of the archiver.
 */
final class ArchiveLineTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    @TempDir
    Path data;

    private final VirtualTimeScheduler files = VirtualTimeScheduler.create();
    private final List<String> begun = new ArrayList<>();
    private final List<String> visible = new ArrayList<>();
    private final Map<String, Sinks.Empty<Void>> work = new HashMap<>();
    private final Disposable.Composite calls = Disposables.composite();
    private ArchiveLine line;

    @BeforeEach
    void open() throws IOException {
        Files.createDirectories(data.resolve("pg_wal/archive_status"));
        line = new ArchiveLine(data, this::archive, 4, files);
    }

    private Mono<Void> archive(Path file, Mono<Void> turn) {
        String name = String.valueOf(file.getFileName());
        return Mono.defer(() -> {
            begun.add(name);
            Sinks.Empty<Void> done = Sinks.empty();
            work.put(name, done);
            return done.asMono().then(turn).then(Mono.fromRunnable(() -> visible.add(name)));
        });
    }

    private static String segment(int number) {
        return "0000000100000000%08X".formatted(number);
    }

    private void ready(String... names) throws IOException {
        for (String name : names) {
            Files.writeString(data.resolve("pg_wal").resolve(name), name);
            Files.createFile(data.resolve("pg_wal/archive_status").resolve(name + ".ready"));
        }
    }

    private void noted(String name) throws IOException {
        Files.delete(data.resolve("pg_wal/archive_status").resolve(name + ".ready"));
    }

    private Mono<Void> asked(String name) {
        return line.pushAndGoOn(Path.of("pg_wal", name));
    }

    private void done(String name) {
        work.get(name).tryEmitEmpty().orThrow();
        files.advanceTime();
    }

    private void answered(String name) {
        StepVerifier verifier =
                StepVerifier.create(asked(name)).expectComplete().verifyLater();
        files.advanceTime();
        verifier.verify(LONG);
        files.advanceTime();
    }

    @Test
    void files_beforeTheServerHasAsked_areLeftAlone() throws IOException {
        ready(segment(1), segment(2));

        line.lookAhead();
        files.advanceTime();

        assertThat(begun).isEmpty();
    }

    @Test
    void files_afterTheServerHasAsked_areBegunInItsOrder_asManyAsMayBe() throws IOException {
        ready(segment(1), segment(2), segment(3), segment(4), segment(5), segment(6), "00000002.history");
        StepVerifier first =
                StepVerifier.create(asked(segment(1))).expectComplete().verifyLater();
        files.advanceTime();

        done(segment(1));

        first.verify(LONG);
        assertThat(begun).containsExactly(segment(1), "00000002.history", segment(2), segment(3), segment(4));
    }

    @Test
    void file_thatIsReadySooner_waitsForThoseBeforeIt() throws IOException {
        ready(segment(1), segment(2), segment(3));
        StepVerifier first =
                StepVerifier.create(asked(segment(1))).expectComplete().verifyLater();
        files.advanceTime();
        done(segment(1));
        first.verify(LONG);

        done(segment(3));
        assertThat(visible).containsExactly(segment(1));
        done(segment(2));

        assertThat(visible).containsExactly(segment(1), segment(2), segment(3));
        answered(segment(2));
        answered(segment(3));
        assertThat(begun).doesNotHaveDuplicates();
    }

    @Test
    void file_thatIsAnotherOneByNow_isArchivedAgain() throws IOException {
        ready(segment(1));
        StepVerifier first =
                StepVerifier.create(asked(segment(1))).expectComplete().verifyLater();
        files.advanceTime();
        done(segment(1));
        first.verify(LONG);
        Files.writeString(data.resolve("pg_wal").resolve(segment(1)), "another content");

        StepVerifier again =
                StepVerifier.create(asked(segment(1))).expectComplete().verifyLater();
        files.advanceTime();

        assertThat(begun).containsExactly(segment(1), segment(1));
        done(segment(1));
        again.verify(LONG);
    }

    @Test
    void failure_aheadOfTime_endsWhatIsBehindIt_andIsToldToNobody() throws IOException {
        ready(segment(1), segment(2), segment(3));
        StepVerifier first =
                StepVerifier.create(asked(segment(1))).expectComplete().verifyLater();
        files.advanceTime();
        done(segment(1));
        first.verify(LONG);
        done(segment(3));

        work.get(segment(2)).tryEmitError(new StoreFailed("full")).orThrow();
        files.advanceTimeBy(Duration.ofMinutes(1));

        assertThat(visible).containsExactly(segment(1));
        assertThat(begun).as("nothing is tried until the server asks").hasSize(3);
        StepVerifier second =
                StepVerifier.create(asked(segment(2))).expectComplete().verifyLater();
        files.advanceTime();
        done(segment(2));
        second.verify(LONG);
        done(segment(3));
        assertThat(visible).containsExactly(segment(1), segment(2), segment(3));
    }

    @Test
    void failure_ofWhatTheServerAsksFor_isItsAnswer() throws IOException {
        ready(segment(1));
        StepVerifier first = StepVerifier.create(asked(segment(1)))
                .expectErrorMessage("full")
                .verifyLater();
        files.advanceTime();

        work.get(segment(1)).tryEmitError(new StoreFailed("full")).orThrow();

        first.verify(LONG);
    }

    @Test
    void server_thatHasNotAskedForLong_isNotArchivedFor() throws IOException {
        ready(segment(1));
        StepVerifier first =
                StepVerifier.create(asked(segment(1))).expectComplete().verifyLater();
        files.advanceTime();
        done(segment(1));
        first.verify(LONG);
        files.advanceTimeBy(Duration.ofMinutes(11));
        ready(segment(2));

        line.lookAhead();
        files.advanceTime();

        assertThat(begun).containsExactly(segment(1));
    }

    private void archiveTheFirstSegment() throws IOException {
        ready(segment(1));
        StepVerifier first =
                StepVerifier.create(asked(segment(1))).expectComplete().verifyLater();
        files.advanceTime();
        done(segment(1));
        first.verify(LONG);
        noted(segment(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"postmaster.pid", "postgresql.conf", "postgresql.auto.conf"})
    void server_thatWasRestartedOrReconfigured_isNotArchivedFor_untilItAsksAgain(String changed) throws IOException {
        Files.writeString(data.resolve(changed), "before");
        archiveTheFirstSegment();

        Files.writeString(data.resolve(changed), "afterwards");
        ready(segment(2), segment(3));
        line.lookAhead();
        files.advanceTime();
        assertThat(begun).containsExactly(segment(1));

        calls.add(asked(segment(2)).subscribe());
        files.advanceTime();
        done(segment(2));
        assertThat(begun).containsExactly(segment(1), segment(2), segment(3));
    }

    @Test
    void server_thatStopsAskingWithoutAnySign_isSoonNotArchivedFor() throws IOException {
        archiveTheFirstSegment();

        files.advanceTimeBy(Duration.ofSeconds(11));
        ready(segment(2));
        line.lookAhead();
        files.advanceTime();

        assertThat(begun).containsExactly(segment(1));
    }

    @Test
    void waitingCall_whenTheLineEnds_fails() throws IOException {
        ready(segment(1));
        StepVerifier first = StepVerifier.create(asked(segment(1)))
                .expectError(CancellationException.class)
                .verifyLater();
        files.advanceTime();

        line.dispose();

        first.verify(LONG);
        assertThat(visible).isEmpty();
    }

    @Test
    void missingFile_isAnError() {
        Mono<Void> push = asked(segment(7));

        StepVerifier verifier = StepVerifier.create(push).expectError().verifyLater();
        files.advanceTime();

        verifier.verify(LONG);
        assertThatThrownBy(() -> work.get(segment(7)).asMono()).isInstanceOf(NullPointerException.class);
    }

    /**
     * Files end, fail and are asked for in any order. The repository never shows a file behind a missing one, and every
     * acknowledged file is there.
     */
    @Test
    void anyOrderOfEvents_leavesNoHole() throws IOException {
        for (long seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            for (int i = 0; i < 12; i++) {
                if (!Files.exists(data.resolve("pg_wal/archive_status").resolve(segment(i) + ".ready"))) {
                    ready(segment(i));
                }
            }
            begun.clear();
            visible.clear();
            work.clear();
            line = new ArchiveLine(data, this::archive, 4, files);
            for (int next = 0; next < 12; ) {
                Set<String> answers = new HashSet<>();
                String wanted = segment(next);
                calls.add(asked(wanted)
                        .subscribe(nothing -> {}, failed -> answers.add("failed"), () -> answers.add("done")));
                files.advanceTime();
                while (answers.isEmpty()) {
                    List<String> open = new ArrayList<>(work.keySet());
                    String any = open.get(random.nextInt(open.size()));
                    Sinks.Empty<Void> one = work.remove(any);
                    if (random.nextInt(5) == 0) {
                        one.emitError(new StoreFailed("seed " + seed), (signal, result) -> false);
                    } else {
                        one.emitEmpty((signal, result) -> false);
                    }
                    files.advanceTime();
                    assertThat(Set.copyOf(visible))
                            .as("seed " + seed)
                            .containsExactlyInAnyOrderElementsOf(
                                    firstSegments(Set.copyOf(visible).size()));
                }
                if (answers.contains("done")) {
                    assertThat(visible).contains(wanted);
                    noted(wanted);
                    next++;
                }
            }
        }
    }

    private static List<String> firstSegments(int count) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            names.add(segment(i));
        }
        return names;
    }

    /** The backlog has 10 000 files, and 100 000 with {@code -Dtidemark.effort=10}. */
    @Test
    @Tag("slow")
    void backlog_isListedOnce_andStoredInItsOrder() throws IOException {
        int backlog = 10_000 * Math.min(10, Integer.getInteger("tidemark.effort", 1));
        List<String> names = IntStream.rangeClosed(1, backlog)
                .mapToObj(number -> "00000001%08X%08X".formatted(number / 256, number % 256))
                .toList();
        ready(names.toArray(String[]::new));
        line = new ArchiveLine(
                data,
                (file, turn) -> turn.doOnSuccess(now -> visible.add(String.valueOf(file.getFileName()))),
                4,
                files);

        for (String name : names) {
            answered(name);
            noted(name);
        }

        assertThat(visible).isEqualTo(names);
        assertThat(line.ready().sorted())
                .as("once, and then the last files after each of them")
                .isLessThan(backlog + 128L * 128);
    }
}
