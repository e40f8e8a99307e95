package io.tidemark.pipeline.check.recovery;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import java.io.IOException;
import java.nio.file.Path;

/** Fails if a repository has another timeline under the number of the one that the data directory is on. It needs no refused segment for that. */
public record TimelineProbe(CheckedRepository checked, Path dataDirectory) implements Probe {
    @Override
    public void examine(ProbeReport report) {
        SystemIdentifier system;
        TimelineId timeline;
        String own;
        try {
            PgControl control = PgControl.read(dataDirectory);
            system = new SystemIdentifier(control.systemIdentifier());
            timeline = control.latestTimeline();
            own = WholeFile.SMALL.text(dataDirectory.resolve("pg_wal/" + timeline + ".history"));
            if (TimelineHistory.parse(timeline, own).ancestors().isEmpty()) {
                return;
            }
        } catch (IOException | TidemarkException | IllegalArgumentException nothingToCompare) {
            // The first timeline has no such file, and other probes report a directory that cannot be read.
            return;
        }
        checked.examine(report, (weighing, repository) -> {
            if (await(StoredHistory.differs(repository.objects(), system, timeline, own)
                    .defaultIfEmpty(false))) {
                weighing.add(Finding.failed(
                                report.probe(),
                                FailureKind.INTEGRITY,
                                checked + " has another timeline " + timeline.number() + " than " + dataDirectory
                                        + ": two servers were promoted and gave it the same number, so this one's WAL and backups are refused",
                                StoredHistory.NEW_NUMBER)
                        .about(Concern.CONFLICTING_WAL, checked.name()));
            }
        });
    }
}
