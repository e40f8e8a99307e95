package io.tidemark.pipeline.check.recovery;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.Commits;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Warns if a standby was promoted without commits that the archive has. That is the price of {@code archive-get --standby}, and it also
 * happens if the old primary archives its last WAL only after the failover.
 */
public record FailoverProbe(CheckedRepository checked, Clock clock) implements Probe {

    /** The commits can be fetched from a copy only for as long as their WAL is kept. */
    private static final Duration WARNS_FOR = Duration.ofDays(7);

    /** PostgreSQL's reason in the history file if recovery has no target. With a target, later commits were left out on purpose. */
    private static final String WITHOUT_TARGET = "no recovery target specified";

    @Override
    public void examine(ProbeReport report) {
        checked.examine(
                report,
                (weighing, repository) ->
                        await(checked.inventory()).systems().forEach(system -> examine(weighing, repository, system)));
    }

    private void examine(ProbeReport report, Repository repository, Inventory system) {
        WalSegmentSize size = system.segmentSize();
        if (size == null || system.histories().isEmpty()) {
            return;
        }
        WalView wal = new WalView(system.through(repository.objects()));
        ArchivedLog log = wal.log(size);
        for (TimelineId timeline : system.histories()
                .tailSet(TimelineId.of(Math.max(1, system.histories().last().number() - 10)))) {
            StoredHistory stored = awaitOptional(StoredHistory.read(repository.objects(), system.system(), timeline)
                            .onErrorComplete(Unreadable::isAboutOneObject))
                    .orElse(null);
            TimelineHistory.Ancestor parent =
                    stored == null ? null : stored.parent().orElse(null);
            Instant begun = stored == null ? null : stored.begun();
            if (parent == null || begun == null || begun.plus(WARNS_FOR).isBefore(clock.instant())) {
                continue;
            }
            List<LogSpan> own = wal.spans(size).stream()
                    .filter(span -> span.timeline().equals(parent.timeline()))
                    .toList();
            List<LogSpan> after = LogSpan.between(own, parent.end(), LogSpan.END, size);
            long commits = after.isEmpty() || !isWithoutTarget(repository, system, timeline)
                    ? 0
                    : Commits.count(log, after, parent.end());
            if (commits > 0) {
                report.warn(
                        checked + ": timeline " + timeline.number() + " left timeline "
                                + parent.timeline().number() + " at " + parent.end() + ", but the archive has "
                                + commits + (commits == 1 ? " later commit" : " later commits") + " of timeline "
                                + parent.timeline().number() + ", which the promoted server has not replayed",
                        "a copy has those rows: "
                                + ShownCommand.of(
                                        "restore",
                                        "--to",
                                        "DIR",
                                        "--timeline",
                                        parent.timeline().number()) + ". This warning ends " + WARNS_FOR.toDays()
                                + " days after the promotion");
            }
        }
    }

    private static boolean isWithoutTarget(Repository repository, Inventory system, TimelineId timeline) {
        return await(repository
                .objects()
                .smallFile(ObjectNames.history(system.system(), timeline), TimelineHistory.MAX_BYTES, facts -> {})
                .map(text -> StandardCharsets.ISO_8859_1
                        .decode(text)
                        .toString()
                        .strip()
                        .endsWith(WITHOUT_TARGET))
                .onErrorReturn(Unreadable::isAboutOneObject, false));
    }
}
