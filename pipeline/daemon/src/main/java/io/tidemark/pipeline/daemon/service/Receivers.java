package io.tidemark.pipeline.daemon.service;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.archive.receive.ReceiveOperation;
import io.tidemark.pipeline.archive.receive.Receiver;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.runtime.Site;
import java.time.Duration;
import java.util.concurrent.Executors;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/** Streams the WAL of the clusters that have {@code receive.in-daemon}, under one configuration. */
public final class Receivers {
    private static final EventKind FAILED =
            new EventKind("TM-RCV-010", Severity.ERROR, "the receiver has failed, and is started again");
    private static final EventKind ENDED =
            new EventKind("TM-RCV-011", Severity.INFO, "the receiver has ended; its replication slot stays");
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private Receivers() {}

    /** Starts the receivers. Disposing of the result ends them. */
    public static Disposable start(Site site) {
        return Disposables.composite(site.configuration().clusters().values().stream()
                .filter(cluster -> cluster.receive().runner() == ReceiveRules.Runner.SERVICE)
                .map(cluster -> start(site, cluster))
                .toList());
    }

    private static Disposable start(Site site, ClusterSettings cluster) {
        EventLog events = site.events(cluster);
        return sequential(Executors.callable(
                        () -> new ReceiveOperation(site, cluster, cluster.receive()).run(Receiver.Refusal.IS_REPORTED)))
                .doOnError(failure -> events.report(
                        Event.of(FAILED).with("cluster", cluster.name()).because(failure)))
                .onErrorComplete()
                .then(Mono.delay(PAUSE, site.files()))
                .repeat()
                .doOnCancel(() -> events.report(Event.of(ENDED).with("cluster", cluster.name())))
                .subscribe();
    }
}
