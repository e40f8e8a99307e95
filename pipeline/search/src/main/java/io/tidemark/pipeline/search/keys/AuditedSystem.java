package io.tidemark.pipeline.search.keys;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the objects of one system in a repository need from pg_tde's keys. All lists are empty for a cluster without such keys.
 *
 * @param captures by node and name
 * @param backups by label; only those that have a manifest
 * @param wal ascending; a brief audit has only the stretches that are stored as found
 * @param changes of principal keys that are recorded in the WAL, ascending; none in a brief audit
 * @param doubts the first objects that could not be read. It is not known which keys they need
 */
public record AuditedSystem(
        SystemIdentifier system,
        List<Capture> captures,
        List<Backup> backups,
        List<Stretch> wal,
        List<LoggedChange> changes,
        List<String> doubts) {
    public AuditedSystem {
        captures = List.copyOf(captures);
        backups = List.copyOf(backups);
        wal = List.copyOf(wal);
        changes = List.copyOf(changes);
        doubts = List.copyOf(doubts);
    }

    /** Returns whether anything here uses pg_tde's keys. */
    public boolean hasKeys() {
        return !captures.isEmpty() || wal.stream().anyMatch(Stretch::isAsFound);
    }

    /** Returns the principal keys that the captures and the WAL name. A key may be in it several times. */
    public Stream<PrincipalKeyUse> uses() {
        return Stream.concat(
                captures.stream().flatMap(capture -> capture.principals().values().stream()),
                changes.stream().flatMap(change -> change.named().stream()));
    }

    /**
     * Returns whether any object, of those that could be read, needs a principal key because its internal keys are not in the
     * repository.
     */
    public boolean needsPrincipalKeys() {
        return wal.stream().anyMatch(stretch -> stretch.reading() == Reading.PRINCIPAL_KEY)
                || backups.stream().anyMatch(backup -> !backup.needs().isEmpty());
    }

    /** Returns the principal keys that are needed to read a backup's files, or the WAL that makes it consistent. */
    public List<PrincipalKeyUse> needed(Backup backup) {
        return Stream.concat(
                        backup.needs().stream(),
                        wal.stream().filter(backup::replays).flatMap(stretch -> stretch.keys().stream()))
                .distinct()
                .toList();
    }

    /** Returns the changes of principal keys that were made during a backup. */
    public List<LoggedChange> during(Backup backup) {
        return changes.stream()
                .filter(change -> change.timeline().equals(backup.timeline())
                        && !change.lsn().isBefore(backup.redo())
                        && change.lsn().isBefore(backup.stop()))
                .toList();
    }

    /**
     * A copy of the key files in one node's {@code pg_tde/}.
     *
     * @param written when the capture was stored
     * @param principals the principal key that each key file needs, by the file's name
     * @param locked the key files whose internal keys are not in the repository, so that they need their principal key
     * @param walBaseIvs base IVs of the WAL's keys. A later capture that has them, too, opens the same WAL
     * @param leftOver the files of databases that were dropped before the capture
     * @param problem why the capture or its internal keys do not open; null if both were read and are authentic
     */
    public record Capture(
            Node node,
            CaptureName name,
            Instant written,
            SortedMap<String, PrincipalKeyUse> principals,
            SortedSet<String> locked,
            Set<String> walBaseIvs,
            Set<String> leftOver,
            @Nullable String problem) {
        public Capture {
            walBaseIvs = Set.copyOf(walBaseIvs);
            leftOver = Set.copyOf(leftOver);
            principals = Collections.unmodifiableSortedMap(new TreeMap<>(principals));
            locked = Collections.unmodifiableSortedSet(new TreeSet<>(locked));
        }

        /** Returns whether the repository has the internal keys of all key files of its existing databases. */
        public boolean keepsKeys() {
            return problem == null && leftOver.containsAll(locked);
        }
    }

    /**
     * A backup and its keys.
     *
     * @param first the first segment that makes the backup consistent; null, like {@code last}, if the backup contains this WAL
     *     itself
     * @param captures by name; of {@code node}
     * @param principals the keys that its newest captures name. A restore with the origin's own keys needs them
     * @param needs the principal keys without which some of its files cannot get their internal keys back
     * @param opened number of encrypted files that are stored in plain inside the seal; -1 if the files were not read
     * @param asFound number of files that are stored as pg_tde has encrypted them; -1 if the files were not read
     */
    public record Backup(
            BackupLabel label,
            Node node,
            TimelineId timeline,
            Lsn redo,
            Lsn stop,
            @Nullable WalSegmentName first,
            @Nullable WalSegmentName last,
            List<CaptureName> captures,
            List<PrincipalKeyUse> principals,
            List<PrincipalKeyUse> needs,
            long opened,
            long asFound) {
        public Backup {
            captures = List.copyOf(captures);
            principals = List.copyOf(principals);
            needs = List.copyOf(needs);
        }

        /** Returns whether the backup cannot be restored without this stretch. */
        boolean replays(Stretch stretch) {
            return first != null
                    && last != null
                    && stretch.first().compareTo(last) <= 0
                    && stretch.last().compareTo(first) >= 0;
        }
    }

    /** What is needed to read a stretch of WAL. */
    public enum Reading {
        /** Only the repository's own keys. */
        PLAIN,
        /** It is stored as pg_tde has encrypted it, and the repository has its internal keys. */
        KEPT_KEYS,
        /** It is stored as pg_tde has encrypted it, and only a principal key opens it. */
        PRINCIPAL_KEY,
        /** It is stored as pg_tde has encrypted it, and its keys could not be read. */
        UNKNOWN
    }

    /**
     * Segments of one timeline that need the same keys.
     *
     * @param segments how many there are; some between the first and the last may be missing
     * @param from when the first segment was archived
     * @param to when the last segment was archived
     * @param keys any one of them opens it; empty if none is needed
     */
    public record Stretch(
            WalSegmentName first,
            WalSegmentName last,
            long segments,
            Instant from,
            Instant to,
            Reading reading,
            List<PrincipalKeyUse> keys) {
        public Stretch {
            keys = List.copyOf(keys);
        }

        public boolean isAsFound() {
            return reading != Reading.PLAIN;
        }
    }
}
