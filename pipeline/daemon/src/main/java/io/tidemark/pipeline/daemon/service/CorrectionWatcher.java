package io.tidemark.pipeline.daemon.service;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.server.online.OnlineCorrections;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/** Corrects and opens the servers that Patroni or an operator has promoted; see {@link OnlineCorrections}. */
public final class CorrectionWatcher {
    private static final Duration EVERY = Duration.ofSeconds(1);
    private static final Duration AFTER_A_FAILURE = Duration.ofSeconds(30);
    private static final EventKind OPENED = new EventKind(
            "TM-DMN-012", Severity.INFO, "the server's indexes and partitions are checked, and it is open");
    private static final EventKind FAILED =
            new EventKind("TM-DMN-013", Severity.ERROR, "the server could not be corrected");

    private CorrectionWatcher() {}

    /** Looks regularly, until the result is disposed. */
    public static Disposable watch(Site site) {
        return Disposables.composite(site.configuration().clusters().values().stream()
                .flatMap(cluster -> Stream.ofNullable(cluster.dataDirectory()).map(data -> watch(site, cluster, data)))
                .toList());
    }

    private static Disposable watch(Site site, ClusterSettings cluster, Path data) {
        return Mono.delay(EVERY, site.files())
                .filter(tick -> Files.exists(data.resolve(UnfinishedRestore.ONLINE_RECORD)))
                .flatMap(tick -> sequential(() -> finish(site, cluster, data)))
                .doOnNext(opened -> opened.ifPresent(notes ->
                        site.events(cluster).report(Event.of(OPENED).with("notes", String.join("; ", notes)))))
                .then()
                .onErrorResume(failure -> {
                    site.events(cluster).report(Event.of(FAILED).because(failure));
                    return Mono.delay(AFTER_A_FAILURE, site.files()).then();
                })
                .repeat()
                .subscribe();
    }

    private static Optional<List<String>> finish(Site site, ClusterSettings cluster, Path data) {
        try (OnlineCorrections corrections = new OnlineCorrections(site, cluster, data)) {
            return corrections.finishIfDue();
        }
    }
}
