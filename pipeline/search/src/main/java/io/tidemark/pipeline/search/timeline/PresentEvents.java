package io.tidemark.pipeline.search.timeline;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry.Kind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.search.gaps.GapReport;
import io.tidemark.pipeline.search.gaps.LostPeriod;
import io.tidemark.pipeline.search.gaps.WalGap;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.KeyAudit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the events that a repository shows by itself, until an expiry deletes their traces. The methods block, and fail as the store does. */
public record PresentEvents(Repository repository, List<WalView> views, List<AuditedSystem> keys) {

    public static PresentEvents of(Repository repository, List<WalView> views) {
        return new PresentEvents(
                repository,
                views,
                new KeyAudit()
                        .brief(repository, views.stream().map(WalView::system).toList()));
    }

    /** Returns the backups, the rotations of principal keys, and the periods that cannot be restored. */
    public List<JournalEntry> all() {
        return all(any -> true);
    }

    /**
     * Returns the events that an expiry adds to the journal. It leaves out a period that has not ended, and asks no segment that the index
     * lacks. A later expiry records what these show.
     */
    public List<JournalEntry> ended() {
        return all(any -> false).stream()
                .filter(event -> event.kind() != Kind.UNRESTORABLE || event.until() != null)
                .toList();
    }

    private List<JournalEntry> all(Predicate<WalSegmentName> mayAsk) {
        List<JournalEntry> all = new ArrayList<>();
        for (WalView view : views) {
            Inventory system = view.system();
            system.completeBackups().stream()
                    .filter(backup -> backup.backup() != BackupKind.EXTRA)
                    .forEach(backup -> all.add(backup(system, backup)));
            GapReport.of(repository, view, mayAsk).stream()
                    .flatMap(report -> report.gaps().stream())
                    .forEach(gap -> lost(gap).ifPresent(all::add));
            for (LostPeriod period : LostPeriod.of(repository, system, system.damage())) {
                if (all.stream()
                        .noneMatch(one ->
                                one.kind() == Kind.UNRESTORABLE && one.at().equals(period.from()))) {
                    all.add(unrestorable(
                            period.from(), period.until(), period.timeline(), "a backup or its WAL is damaged"));
                }
            }
        }
        keys.stream()
                .flatMap(system -> KeyRotations.of(system.captures()).stream())
                .forEach(one -> all.add(JournalEntry.of(
                        Kind.PRINCIPAL_KEY,
                        one.at(),
                        one.key(),
                        "at provider " + one.provider() + ", on node " + one.node(),
                        null)));
        return all;
    }

    private static JournalEntry backup(Inventory system, Header backup) {
        long badBlocks = system.badBlocks(backup.label());
        String problem = system.whole().of(backup).incomplete() != null
                ? "it is incomplete"
                : system.damage().affects(backup.label())
                        ? "it is damaged"
                        : badBlocks > 0 ? "it has " + badBlocks + " damaged blocks" : null;
        return JournalEntry.of(
                Kind.BACKUP,
                backup.stop().time(),
                backup.label().value(),
                backup.backup() + ", of node " + backup.node() + " on timeline "
                        + backup.timeline().number(),
                problem);
    }

    private static Optional<JournalEntry> lost(WalGap gap) {
        return Optional.ofNullable(gap.lost())
                .filter(any -> gap.why() == WalGap.Why.LOST)
                .map(lost -> unrestorable(
                        lost.from(),
                        lost.to(),
                        gap.first().timeline(),
                        "WAL " + gap.first() + " " + gap.cause().words()));
    }

    private static JournalEntry unrestorable(Instant from, @Nullable Instant until, TimelineId timeline, String why) {
        return new JournalEntry(
                Kind.UNRESTORABLE, from, until, "timeline " + timeline.number(), /* good= */ false, why, null, null);
    }
}
