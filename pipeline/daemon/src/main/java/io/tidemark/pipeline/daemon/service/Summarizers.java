package io.tidemark.pipeline.daemon.service;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.restore.settings.SummarizerSetting;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Switches the WAL summarizer of the configured clusters on again after a restore; see {@link SummarizerSetting}. */
public final class Summarizers {

    private static final Duration EVERY = Duration.ofSeconds(10);

    private static final EventKind RESUMED =
            new EventKind("TM-DMN-011", Severity.INFO, "summarize_wal is as it was before the restore");

    private Summarizers() {}

    /** Looks regularly, until the result is disposed. */
    public static Disposable watch(Site site) {
        return Mono.delay(EVERY, site.files())
                .doOnNext(tick -> site.configuration().clusters().values().forEach(cluster -> look(site, cluster)))
                .onErrorComplete()
                .repeat()
                .subscribe();
    }

    private static void look(Site site, ClusterSettings cluster) {
        try {
            Path data = cluster.dataDirectory();
            if (data != null && SummarizerSetting.resume(data)) {
                site.events(cluster).report(Event.of(RESUMED));
            }
        } catch (IOException | TidemarkException later) {
            // The next look tries again. Until then, backups say that they compare pages because summarize_wal is off.
        }
    }
}
