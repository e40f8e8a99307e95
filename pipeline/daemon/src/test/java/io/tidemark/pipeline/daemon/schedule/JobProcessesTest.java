package io.tidemark.pipeline.daemon.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.daemon.metrics.FailureWord;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Outcome;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Taken;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.runtime.FileThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** A shell plays the process of the backup. */
final class JobProcessesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final JobMessages.Request REQUEST = new JobMessages.Request(
            JobKind.BACKUP,
            new EffectiveConfiguration.Text("/etc/tidemark.yaml", "# größer\ncluster: { prod: {} }\n"),
            List.of(new Timetable.Slot(Instant.parse("2026-12-24T02:30:00Z"), BackupKind.FULL)));

    @TempDir
    Path directory;

    private final FileThreads threads = new FileThreads("test");
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private JobProcesses jobs;

    @AfterEach
    void end() {
        threads.dispose();
    }

    private Mono<Outcome> run(String script, String... answers) throws IOException {
        Files.write(directory.resolve("answers"), List.of(answers));
        jobs = new JobProcesses(
                List.of(
                        "sh",
                        "-c",
                        "cd \"$0\"; echo $$ > pid; head -n 1 > request; cat answers; " + script,
                        directory.toString()),
                threads);
        return jobs.run("prod", REQUEST, events::add);
    }

    @Test
    void child_getsTheRequest_andItsEventsAndOutcomeArrive() throws IOException {
        Event event = Event.of(ScheduleEvent.LEFT_OUT).with("repository", "far").because(new StoreFailed("is\naway"));

        Outcome outcome = run(
                        "",
                        JobMessages.line(event),
                        "a warning of Java",
                        JobMessages.line(new Taken("label", new IntegrityFailed("bad blocks"))))
                .block(LIMIT);

        assertThat(JobMessages.request(Files.readString(directory.resolve("request"))))
                .isEqualTo(REQUEST);
        assertThat(events).singleElement().satisfies(arrived -> {
            assertThat(arrived.kind()).isEqualTo(event.kind());
            assertThat(arrived.fields()).isEqualTo(event.fields());
            assertThat(FailureWord.of(arrived.cause())).isEqualTo("store");
        });
        assertThat(outcome).isInstanceOfSatisfying(Taken.class, taken -> {
            assertThat(taken.label()).isEqualTo("label");
            assertThat(taken.fault()).isInstanceOf(IntegrityFailed.class).hasMessage("bad blocks");
        });
    }

    @Test
    void failureOfTheChild_keepsItsKind() {
        assertThatThrownBy(() ->
                        run("", JobMessages.line(new Busy("another one runs"))).block(LIMIT))
                .isInstanceOf(Busy.class)
                .hasMessage("another one runs");
    }

    @ParameterizedTest
    @CsvSource({
        "kill -9 $$, killed by signal 9",
        "exit 0, ended with exit code 0",
        "echo java.lang.OutOfMemoryError; exit 3, exit code 3 before it had a result: java.lang.OutOfMemoryError",
        "printf '{\"answer\":\"tak', ended with exit code 0"
    })
    void child_thatEndsWithoutAResult_isAFailure(String script, String message) {
        assertThatThrownBy(() -> run(script).block(LIMIT)).hasMessageContaining(message);
    }

    @Test
    void child_thatIgnoresTheEndOfTheService_isKilled() throws Exception {
        Disposable backup = run("trap '' TERM; exec sleep 600", JobMessages.line(Event.of(ScheduleEvent.BEGUN)))
                .subscribe();
        assertThat(events.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).isNotNull();

        backup.dispose();
        jobs.end().block(LIMIT);

        assertThat(ProcessHandle.of(Long.parseLong(
                        Files.readString(directory.resolve("pid")).strip())))
                .isEmpty();
    }

    @Test
    void request_ofAnotherVersion_isRefused() {
        assertThatThrownBy(() -> JobMessages.request("{\"version\":2}")).isInstanceOf(UsageError.class);
        assertThatThrownBy(() -> JobMessages.request(JobMessages.line(REQUEST).replace("\"backup\"", "\"later\"")))
                .hasMessageContaining("no scheduled job later");
        assertThatThrownBy(() -> JobMessages.request(null)).isInstanceOf(UsageError.class);
    }
}
