package io.tidemark.pipeline.repository.catalog.damage;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName.Kind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The damage of one system that matters: what a kept backup needs, or a recovery from one. Damage of objects that have expired is
 * left out, so it ends by itself when new backups have replaced the old ones.
 *
 * @param backups the backups that cannot be restored, each with one reason. Expired backups that can be brought back are included
 * @param blocked the WAL that cannot be replayed
 */
public record KnownDamage(List<Finding> findings, Map<BackupLabel, Damage> backups, List<LogSpan> blocked) {
    public static final KnownDamage NONE = new KnownDamage(List.of(), Map.of(), List.of());

    /** @param backups those that cannot be restored because of it */
    public record Finding(Damage damage, List<BackupLabel> backups) {
        /**
         * Returns the hint for this finding. No repair helps a backup that lacks a part of its cluster, so that has a hint of its own.
         *
         * @param forDamagedObject the hint if an object is corrupt or missing
         */
        public String wayOut(String forDamagedObject) {
            return damage.kind() == Damage.Kind.INCOMPLETE
                    ? "take a new backup now (`tidemark backup`); if the server lacks that part too, it says what to do. Then remove the incomplete one: "
                            + ShownCommand.of("expire", backups.get(0))
                            + ". If no earlier backup is left, it stays until retention.window no longer needs it"
                    : forDamagedObject;
        }

        @Override
        public String toString() {
            return damage.why()
                    + (backups.isEmpty()
                            ? ""
                            : "; " + (backups.size() == 1 ? "backup " : "backups ")
                                    + backups.stream().map(BackupLabel::value).collect(Collectors.joining(", "))
                                    + " cannot be restored");
        }
    }

    public KnownDamage {
        findings = List.copyOf(findings);
        backups = Map.copyOf(backups);
        blocked = List.copyOf(blocked);
    }

    /** Whether damage of such an object is recorded. */
    static boolean isReadByRestores(CatalogName name) {
        return Set.of(
                        Kind.SEGMENT,
                        Kind.AS_FOUND,
                        Kind.HISTORY,
                        Kind.PACK,
                        Kind.MANIFEST,
                        Kind.CAPTURE,
                        Kind.CAPTURE_KEYS)
                .contains(name.kind());
    }

    public boolean isEmpty() {
        return findings.isEmpty();
    }

    public boolean affects(BackupLabel backup) {
        return backups.containsKey(backup);
    }

    public boolean blocks(WalSegmentName segment) {
        return blocked.stream().anyMatch(span -> span.contains(segment));
    }

    /**
     * Returns the same damage, with backups that lack a part of their cluster.
     *
     * @param matters whether a backup is worth a finding
     */
    public KnownDamage and(Map<BackupLabel, Damage> incomplete, Predicate<BackupLabel> matters) {
        if (incomplete.isEmpty()) {
            return this;
        }
        List<Finding> all = new ArrayList<>(findings);
        Map<BackupLabel, Damage> unusable = new HashMap<>(backups);
        incomplete.forEach((label, damage) -> {
            unusable.putIfAbsent(label, damage);
            if (matters.test(label)) {
                all.add(new Finding(damage, List.of(label)));
            }
        });
        return new KnownDamage(all, unusable, blocked);
    }

    /** Returns those of the backups that can be restored. */
    public List<Header> sound(List<Header> some) {
        return some.stream().filter(backup -> !affects(backup.label())).toList();
    }

    /** Returns a copy of the segments without those that cannot be replayed. */
    public SegmentRuns replayable(SegmentRuns wal, WalSegmentSize size) {
        SegmentRuns sound = wal.copy();
        blocked.stream()
                .filter(span -> span.first().fits(size) && span.last().fits(size))
                .forEach(span -> span.names(size, LogSpan.Order.OLDEST_FIRST).forEach(sound::addBroken));
        return sound;
    }
}
