package io.tidemark.pipeline.backup.lengths;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.lengths.Suspects.Suspect;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths.Length;
import io.tidemark.pipeline.repository.catalog.cluster.BackedUpFiles;
import io.tidemark.pipeline.repository.catalog.cluster.BackedUpFiles.Relation;
import io.tidemark.pipeline.repository.catalog.cluster.ClusterProof;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the logged relations of a new backup that have become shorter without a WAL record. PostgreSQL takes the length of a relation from its file, so
 * it does not notice that itself. Only {@link Suspects} cost a look at catalogs, pages and WAL. One use.
 */
public final class LostPages {
    /** PostgreSQL extends a relation by fewer unused pages than these. */
    private static final int MOST_PAGES_LOOKED_AT = 4096;

    private static final int LOWER_AT = 12;
    private static final int EMPTY_LOWER = 24;

    private final SealedObjects objects;
    private final Header backup;
    private final RelationSizes sizes;
    private final Baseline baseline;
    private final Supplier<BackedUpFiles> files;
    private final List<Loss> losses = new ArrayList<>();

    /** @param text for people, to follow the word "lacks" */
    public record Loss(Shortened shortened, String text) {}

    /** @param files returns the same object each time. It is called only if there is a suspect */
    public LostPages(
            SealedObjects objects,
            Header backup,
            RelationSizes sizes,
            Baseline baseline,
            Supplier<BackedUpFiles> files) {
        this.objects = objects;
        this.backup = backup;
        this.sizes = sizes;
        this.baseline = baseline;
        this.files = files;
    }

    /** Waits, and fails if the store does not answer. */
    public List<Loss> find(RecentGrowth recent) {
        keepEarlierOnes();
        if (recent.fits(sizes, baseline)) {
            return losses;
        }
        Set<Long> known =
                losses.stream().map(loss -> loss.shortened().left().relation()).collect(Collectors.toSet());
        Map<Long, Suspect> open = new TreeMap<>();
        for (Suspect suspect : new Suspects(backup, sizes, baseline).in(objects)) {
            if (!known.contains(suspect.had().relation())
                    && relation(suspect.had()).isPresent()) {
                open.put(suspect.had().relation(), suspect);
            }
        }
        if (!open.isEmpty()) {
            judge(open, witnessedByTheSoundBackup(open));
        }
        return losses;
    }

    /** A loss ends if the relation gets another file, or if somebody has put the old pages back. */
    private void keepEarlierOnes() {
        List<Shortened> earlier = baseline.shortened().stream()
                .filter(one ->
                        sizes.pages(one.left().database(), one.left().file()).isPresent())
                .toList();
        if (earlier.isEmpty()) {
            return;
        }
        Map<Long, List<StoredFile>> stored = mainForks(
                files.get(), earlier.stream().map(one -> one.left().relation()).collect(Collectors.toSet()));
        for (Shortened one : earlier) {
            relation(one.left())
                    .filter(any -> !hasUsedPage(files.get(), stored, one.left(), one.found()))
                    .ifPresent(relation -> add(one, relation));
        }
    }

    /** No WAL record adds an unused page. So a standby, or a server after its recovery, may lack some that the sound backup has. */
    private Set<Long> witnessedByTheSoundBackup(Map<Long, Suspect> open) {
        Header sound = baseline.sound();
        Set<Long> witnessed = new HashSet<>(open.keySet());
        witnessed.removeIf(relation -> !requireNonNull(open.get(relation)).isOfBackup());
        if (sound == null || witnessed.isEmpty()) {
            return witnessed;
        }
        ObjectName name = ObjectNames.manifest(backup.cluster().systemIdentifier(), sound.label());
        try {
            BackedUpFiles earlier =
                    new BackedUpFiles(objects, sound, ManifestReader.lines(objects.file(name), name.value()));
            Map<Long, List<StoredFile>> stored = mainForks(earlier, witnessed);
            for (long relation : List.copyOf(witnessed)) {
                if (!hasUsedPage(
                        earlier, stored, left(requireNonNull(open.get(relation)).had()), backup.redo())) {
                    witnessed.remove(relation);
                    open.remove(relation);
                }
            }
        } catch (RuntimeException failure) {
            requireAboutOneObject(failure);
            witnessed.clear();
        }
        return witnessed;
    }

    /**
     * Reads the WAL, which must show that a lost page was written, and that nothing has truncated or removed it since. If a part of that WAL is missing
     * or may be another server's, {@code relpages} decides: VACUUM lowers it when it truncates a table.
     */
    private void judge(Map<Long, Suspect> open, Set<Long> witnessed) {
        if (open.isEmpty()) {
            return;
        }
        Lsn from = open.values().stream()
                .map(Suspect::since)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        Lsn[] reached = {Lsn.INVALID};
        if (!hasConflictingWal(from)) {
            try {
                files.get()
                        .replay(
                                baseline.path(),
                                from,
                                record -> {
                                    reached[0] = record.start().lsn();
                                    replay(record, open, witnessed);
                                },
                                () -> !open.isEmpty());
            } catch (RuntimeException failure) {
                requireAboutOneObject(failure);
            }
        }
        boolean isCertain = !reached[0].isBefore(backup.redo());
        witnessed.stream().sorted().map(open::get).filter(Objects::nonNull).forEach(suspect -> {
            Length left = left(suspect.had());
            relation(left)
                    .filter(relation -> isCertain || relation.knownPages() > left.pages())
                    .ifPresent(relation -> add(new Shortened(left, backup.redo()), relation));
        });
    }

    private void replay(WalRecord record, Map<Long, Suspect> open, Set<Long> witnessed) {
        Lsn at = record.start().lsn();
        Length.truncatedBy(record).filter(left -> !sizes.isShorterThan(left)).ifPresent(left -> {
            witnessed.remove(left.relation());
            open.computeIfPresent(
                    left.relation(), (relation, suspect) -> at.isBefore(suspect.since()) ? suspect : null);
        });
        ClusterProof.replacedBy(record)
                .ifPresent(isReplaced -> open.values().stream()
                        .map(Suspect::had)
                        .filter(isReplaced)
                        .forEach(had -> witnessed.remove(had.relation())));
        if (at.isBefore(backup.redo())) {
            for (BlockReference block : record.blocks()) {
                Length written =
                        new Length(block.relation().database(), block.relation().relation(), block.block() + 1);
                if (block.fork() == ForkNumber.MAIN
                        && open.containsKey(written.relation())
                        && sizes.isShorterThan(written)) {
                    witnessed.add(written.relation());
                }
            }
        }
    }

    private boolean hasConflictingWal(Lsn from) {
        TimelineId first = baseline.path().timelineAt(from);
        return new Inventory(objects, backup.cluster().systemIdentifier())
                .rivalFiles().stream().anyMatch(rival -> rival.timeline().compareTo(first) >= 0);
    }

    private static void requireAboutOneObject(RuntimeException failure) {
        if (!Unreadable.isAboutOneObject(failure) && !(failure instanceof KeysFailed)) {
            throw failure;
        }
    }

    private void add(Shortened shortened, Relation relation) {
        losses.add(
                new Loss(shortened, relation + " from block " + shortened.left().pages() + " on"));
    }

    private Optional<Relation> relation(Length length) {
        return files.get().relation(length.database(), length.file());
    }

    private Length left(Length had) {
        return new Length(
                had.database(),
                had.file(),
                sizes.pages(had.database(), had.file()).orElseThrow());
    }

    private static Map<Long, List<StoredFile>> mainForks(BackedUpFiles backup, Set<Long> relations) {
        return backup.mainForks(one -> relations.contains(key(one))).stream()
                .collect(Collectors.groupingBy(
                        file -> key(requireNonNull(file.relation()).locator())));
    }

    private static long key(RelFileLocator relation) {
        return Length.relation(relation.database(), relation.relation());
    }

    /** Whether a backup has a page beyond a length that is in use, and was last changed before a position. */
    private boolean hasUsedPage(BackedUpFiles in, Map<Long, List<StoredFile>> stored, Length beyond, Lsn before) {
        int pageBytes = backup.cluster().blockSize();
        for (StoredFile file : stored.getOrDefault(beyond.relation(), List.of())) {
            long first = (long) requireNonNull(file.relation()).segment()
                    * backup.cluster().relationSegmentBlocks();
            long end = Math.min(file.size(), (beyond.pages() + MOST_PAGES_LOOKED_AT - first) * pageBytes);
            for (long at = Math.max(0, beyond.pages() - first) * pageBytes; at < end; ) {
                ByteBuffer part = ByteBuffer.wrap(in.part(file, at)).order(ByteOrder.LITTLE_ENDIAN);
                for (int page = 0; page + pageBytes <= part.limit(); page += pageBytes) {
                    Lsn changed = new Lsn(Long.rotateLeft(part.getLong(page), Integer.SIZE));
                    boolean isUsed = changed.isValid() || (part.getShort(page + LOWER_AT) & 0xffff) > EMPTY_LOWER;
                    if (isUsed && (file.state() == FileState.AS_FOUND || !changed.isAfter(before))) {
                        return true;
                    }
                }
                at += part.limit();
            }
        }
        return false;
    }
}
