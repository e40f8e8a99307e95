package io.tidemark.pipeline.search.timeline;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.KeyAudit;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Doubt;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the {@link RecoveryMap} of a repository from object names, backup headers, history files and facts about WAL. */
public final class RecoveryMapReader {
    private static final int MOST_DAMAGE = 10;

    private final Clock clock;
    private final long searched;

    private RecoveryMapReader(Clock clock, long searched) {
        this.clock = clock;
        this.searched = searched;
    }

    /** Searches all WAL for restore points and damage. */
    public static RecoveryMapReader whole(Clock clock) {
        return new RecoveryMapReader(clock, Long.MAX_VALUE);
    }

    /**
     * Searches only the newest WAL for restore points and damage. For callers that read the map again and again.
     *
     * @param segments how many segments to search in each cluster
     */
    public static RecoveryMapReader recent(Clock clock, long segments) {
        return new RecoveryMapReader(clock, segments);
    }

    /** Reads the map. Fails if the store fails. If a single object cannot be read, the map lists that under {@code doubts}. */
    public RecoveryMap of(Repository repository, @Nullable LocalSystem local) {
        List<Inventory> listed = RootInfo.of(repository).systems();
        return of(repository, listed, new SystemLives(repository.objects(), listed).production(local));
    }

    /** Does the same with a listing that the caller has. Its systems must be read through this repository. */
    public RecoveryMap of(Repository repository, List<Inventory> systems, Production production) {
        List<AuditedSystem> keys = new KeyAudit().brief(repository, systems);
        List<Lane> lanes = new ArrayList<>();
        List<Doubt> doubts = new ArrayList<>();
        Map<SystemIdentifier, Set<TimelineId>> abandoned = new HashMap<>();
        RecoveryWindow window = null;
        for (Inventory system : systems.stream()
                .sorted(Comparator.comparing(one -> production.is(one.system())))
                .toList()) {
            WalSegmentSize size = system.segmentSize();
            WalView reader = new WalView(system);
            List<Lane> own = KeyRotations.into(
                    size == null
                            ? withoutWal(system, doubts)
                            : new SystemReader(reader, size, searched, doubts).lanes(),
                    keys);
            lanes.addAll(Drops.into(own, repository, system, searched, doubts));
            abandoned.put(system.system(), Set.copyOf(system.marks().abandoned()));
            try {
                reader.inUse()
                        .parallel()
                        .forEach(one -> doubts.add(new Doubt("which timeline is production", one.toString())));
                if (production.is(system.system())) {
                    window = reader.window();
                }
            } catch (IntegrityFailed | RefusedForSafety shown) {
                // The lanes already show a missing history file or backup.
            }
        }
        Instant at = clock.instant();
        List<String> damage = systems.stream()
                .flatMap(system -> system.damage().findings().stream())
                .limit(MOST_DAMAGE)
                .map(Object::toString)
                .toList();
        return new RecoveryMap(at, lanes, doubts, abandoned, Rehearsals.NONE, damage, production, null)
                .with(production, window, Rehearsals.ifAllowed(repository.objects(), at, production::isSubjectOf));
    }

    /** Returns the timelines of a cluster that has no WAL that can be read. None of its backups can be restored. */
    private static List<Lane> withoutWal(Inventory system, List<Doubt> doubts) {
        List<Lane> lanes = system.backups().stream()
                .map(RootInfo.Backup::header)
                .filter(Objects::nonNull)
                .map(Header::timeline)
                .distinct()
                .sorted()
                .map(timeline -> new Lane(
                        system.system(),
                        timeline,
                        null,
                        null,
                        null,
                        List.of(),
                        List.of(),
                        backups(system, timeline, any -> false),
                        List.of(),
                        List.of()))
                .toList();
        if (!lanes.isEmpty()) {
            doubts.add(new Doubt("system " + system.system() + " has backups, but no WAL that can be read", ""));
        }
        return lanes;
    }

    /** Returns the complete backups that ended on a timeline, ascending. Corrupt and disputed ones are left out. */
    static List<RecoveryMap.Backup> backups(Inventory system, TimelineId timeline, Predicate<Header> isDisputed) {
        List<RecoveryMap.Backup> all = new ArrayList<>();
        Map<BackupLabel, String> notes = system.notes();
        for (RootInfo.Backup backup : system.backups()) {
            Header header = backup.header();
            if (header != null
                    && header.timeline().equals(timeline)
                    && !system.damage().affects(backup.label())
                    && !isDisputed.test(header)) {
                all.add(new RecoveryMap.Backup(
                        backup.label(),
                        header.backup(),
                        header.stop().time(),
                        backup.expiring() == null ? null : backup.expiring().until(),
                        notes.get(backup.label())));
            }
        }
        all.sort(Comparator.comparing(RecoveryMap.Backup::end));
        return all;
    }
}
