package io.tidemark.pipeline.daemon.schedule;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.daemon.Systemd;
import io.tidemark.pipeline.daemon.schedule.JobMessages.Answer;
import io.tidemark.pipeline.daemon.schedule.JobMessages.Request;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Runs each scheduled job as a child process, and watches it. So a job has its own memory, leaves nothing behind in
 * the service, and cannot take archiving with it when it dies. {@link ScheduledJob} is the other side.
 *
 * <p>The child's standard input stays open as long as the service wants the job. The kernel closes it if the service is
 * killed, so the child never outlives the service.
 */
final class JobProcesses {
    /** How long a child may clean up before it is killed. The service itself has three seconds to end. */
    private static final Duration TO_END = Duration.ofSeconds(2);

    /** Java adds this to the number of the signal that ended a process, as shells do. */
    private static final int SIGNALLED = 128;

    private static final int MOST_WORDS = 300;

    private final List<String> command;
    private final Scheduler threads;
    private final Set<Process> running = ConcurrentHashMap.newKeySet();

    /**
     * @param command the launcher and its options; the command of the {@link ScheduledJob} and its cluster are added
     * @param threads each child occupies one as long as it runs
     */
    JobProcesses(List<String> command, Scheduler threads) {
        this.command = List.copyOf(command);
        this.threads = threads;
    }

    /** Returns what {@link SlotWork#run} does, after the child has ended. */
    Mono<Outcome> run(String cluster, Request request, EventLog events) {
        return Mono.using(
                        () -> start(request.job(), cluster),
                        child -> Mono.fromSupplier(() -> follow(child, request, events)),
                        this::stop)
                .subscribeOn(threads)
                .flatMap(result -> result);
    }

    /** Ends all children, and completes when they are gone. */
    Mono<Void> end() {
        return Flux.defer(() -> Flux.fromIterable(List.copyOf(running)))
                .doOnNext(this::stop)
                .transform(sideBySide(child -> Mono.fromFuture(child.onExit()), Integer.MAX_VALUE))
                .then();
    }

    private Process start(JobKind job, String cluster) {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of(job.process(), "--cluster", cluster));
        ProcessBuilder builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().keySet().removeAll(Systemd.VARIABLES);
        try {
            Process child = builder.start();
            running.add(child);
            var unused = child.onExit().thenAccept(running::remove);
            return child;
        } catch (IOException e) {
            throw new UsageError("the process for the " + job.noun() + " cannot be started: " + SystemWords.of(e), e);
        }
    }

    /** Blocks until the child has ended. A failure is returned and not thrown, since nobody may be listening any more. */
    private static Mono<Outcome> follow(Process child, Request request, EventLog events) {
        send(child, request);
        String noun = request.job().noun();
        Mono<Outcome> result = null;
        String words = "";
        try (BufferedReader lines = child.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Answer answer = JobMessages.answer(line).orElse(null);
                if (answer instanceof JobMessages.Happened happened) {
                    events.report(happened.event());
                } else if (answer instanceof JobMessages.Ended ended) {
                    result = Mono.just(ended.outcome());
                } else if (answer instanceof JobMessages.Failed failed) {
                    result = Mono.error(failed.why());
                } else if (words.isEmpty()) {
                    words = line.substring(0, Math.min(line.length(), MOST_WORDS));
                }
            }
            int code = child.waitFor();
            return result == null ? Mono.error(died(noun, child, code, words)) : result;
        } catch (IOException e) {
            return Mono.error(
                    new DeadlinePassed("the " + noun + "'s process cannot be read from: " + SystemWords.of(e), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Mono.error(new DeadlinePassed("the " + noun + " was cancelled", e));
        }
    }

    private static void send(Process child, Request request) {
        try {
            child.getOutputStream().write((JobMessages.line(request) + "\n").getBytes(StandardCharsets.UTF_8));
            child.getOutputStream().flush();
        } catch (IOException endedAlready) {
            // Its exit code says more than the broken pipe.
            return;
        }
    }

    private static DeadlinePassed died(String noun, Process child, int code, String words) {
        return new DeadlinePassed("the " + noun + "'s process " + child.pid()
                + (code > SIGNALLED ? " was killed by signal " + (code - SIGNALLED) : " ended with exit code " + code)
                + " before it had a result"
                + (words.isEmpty() ? "; the service's log, or the kernel's, may say why" : ": " + words));
    }

    /** Returns at once. The timer comes first, because closing the pipe blocks if the child hangs while it is written to. */
    private void stop(Process child) {
        if (child.isAlive()) {
            Disposable killing =
                    threads.schedule(child.toHandle()::destroyForcibly, TO_END.toMillis(), TimeUnit.MILLISECONDS);
            var unused = child.onExit().thenRun(killing::dispose);
            threads.schedule(() -> closeInput(child));
        }
    }

    private static void closeInput(Process child) {
        try {
            child.getOutputStream().close();
        } catch (IOException endedAlready) {
            return;
        }
    }
}
