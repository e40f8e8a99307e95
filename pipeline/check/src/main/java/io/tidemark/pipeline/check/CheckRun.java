package io.tidemark.pipeline.check;

import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Runs all probes at the same time. Each one runs to its end, or until the deadline that they share. */
public final class CheckRun {
    private final List<Map.Entry<String, Probe>> probes = new ArrayList<>();
    private final Mono<ServerState> server;
    private final Duration deadline;
    private final Scheduler timer;

    /** @param deadline for all probes together */
    public CheckRun(Mono<ServerState> server, Duration deadline, Scheduler timer) {
        this.server = server.cache();
        this.deadline = deadline;
        this.timer = timer;
    }

    /** Returns the state of the server. It is asked only once, even if several probes need it. */
    public Mono<ServerState> server() {
        return server;
    }

    /** @param name in the report, one or two words */
    public void add(String name, Probe probe) {
        probes.add(Map.entry(name, probe));
    }

    /**
     * Returns what the probes find, in the order in which they were added. Nothing runs before the subscription. The flux never fails: an
     * error of a probe becomes its last finding. Cancelling ends all probes.
     */
    public Flux<Finding> findings() {
        return Flux.defer(() -> {
            Mono<Long> end = Mono.delay(deadline, timer).cache();
            return Flux.fromIterable(probes)
                    .transform(sideBySideInOrder(
                            probe -> until(end, probe.getKey(), probe.getValue()), Math.max(1, probes.size())));
        });
    }

    /** The deadline is watched from outside, because a probe may hang in a call of the operating system. */
    private Flux<Finding> until(Mono<Long> end, String name, Probe probe) {
        AtomicBoolean late = new AtomicBoolean();
        Flux<Finding> findings = Flux.create(sink -> {
            Disposable running = sequential(() -> {
                        probe.examine(new ProbeReport(name, finding -> {
                            var unused = sink.next(finding);
                        }));
                        return name;
                    })
                    .subscribe(done -> {}, sink::error, sink::complete);
            var unused = sink.onDispose(running);
        });
        Finding noAnswer = Finding.failed(
                name,
                FailureKind.DEADLINE,
                "no answer within " + deadline.toSeconds() + " s",
                "archiving would hang at the same step; use --timeout to give check more time");
        return findings.takeUntilOther(end.doOnNext(now -> late.set(true)))
                .concatWith(Mono.just(noAnswer).filter(any -> late.get()))
                .onErrorResume(failure -> Flux.just(Finding.failed(name, failure)));
    }
}
