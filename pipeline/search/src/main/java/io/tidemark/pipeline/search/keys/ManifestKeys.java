package io.tidemark.pipeline.search.keys;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.search.keys.AuditedSystem.Backup;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from a manifest's lines which keys its files need. It keeps no lines of files in memory. One thread at a time may
 * use it, and each manifest needs a new object.
 */
final class ManifestKeys {
    private final Captured captured;
    private final Depth depth;
    private final List<ManifestLine.Capture> captures = new ArrayList<>();
    /** The captures and key files from which the decrypted files have their keys. */
    private final Set<Source> sources = new LinkedHashSet<>();
    /** The relations whose keys are in an older capture that lacks its internal keys, unless a newer one is known to have them. */
    private final Map<RelFileLocator, Source> onlyOlder = new HashMap<>();

    /** Key files that may have the keys of files that are stored as found, in any of the captures. */
    private final Set<String> wanted = new TreeSet<>();

    private ManifestLine.@Nullable Header header;
    private long opened;
    private long asFound;

    /** How much of a manifest is read. */
    enum Depth {
        /** Only its beginning. All keys of its captures then count as needed, whether a file uses them or not. */
        HEAD,
        /** All files, if the backup has captures. */
        FILES
    }

    private record Source(ManifestLine.Capture capture, String file) {}

    ManifestKeys(Captured captured, Depth depth) {
        this.captured = captured;
        this.depth = depth;
    }

    /** Returns whether the lines after this one are not needed. */
    boolean isEnough(ManifestLine line) {
        return line instanceof ManifestLine.Abandoned
                || line instanceof ManifestLine.Entry && (depth == Depth.HEAD || captures.isEmpty());
    }

    void add(ManifestLine line) {
        if (line instanceof ManifestLine.Header found) {
            header = found;
        } else if (line instanceof ManifestLine.Capture capture) {
            captures.add(capture);
        } else if (line instanceof ManifestLine.StoredFile file && depth == Depth.FILES) {
            add(file);
        }
    }

    private void add(ManifestLine.StoredFile file) {
        String keys = file.relation() == null
                ? TdeFiles.WAL_KEYS
                : TdeFiles.relationKeysName(file.relation().locator().database());
        switch (file.state()) {
            case PLAIN -> {}
            case OPENED -> {
                opened++;
                if (file.tdeKey() != null) {
                    Source source = new Source(file.tdeKey(), keys);
                    RelationSegment relation = file.relation();
                    sources.add(source);
                    if (relation != null && isLocked(source) && !source.equals(newest(keys))) {
                        onlyOlder.put(relation.locator(), source);
                    }
                }
            }
            case AS_FOUND -> {
                asFound++;
                wanted.add(keys);
            }
        }
    }

    /** Returns the newest capture, if {@link #findIn} must see its files to tell which keys the backup needs. */
    Optional<ManifestLine.Capture> toLookInto() {
        return onlyOlder.isEmpty() ? Optional.empty() : Optional.of(captures.get(captures.size() - 1));
    }

    /** A restore takes a relation's key from the newest capture that has it, wrapped with the principal key of that time. */
    void findIn(TdeFiles newest) {
        for (long database : newest.databases()) {
            newest.relationKeys(database).stream()
                    .flatMap(file -> file.entries().stream())
                    .forEach(entry ->
                            onlyOlder.remove(new RelFileLocator(entry.tablespace(), database, entry.relation())));
        }
    }

    /** Returns the backup; empty if the manifest describes none. */
    Optional<Backup> result() {
        ManifestLine.Header found = header;
        if (found == null) {
            return Optional.empty();
        }
        WalSegmentSize size = found.cluster().segmentSize();
        boolean inside = found.origin() == BackupOrigin.STOPPED
                || (found.ownWal() != null && !found.redo().isBefore(found.archivedUntil()));
        Set<String> leftOver = leftOver(found);
        return Optional.of(new Backup(
                found.label(),
                found.node(),
                found.timeline(),
                found.redo(),
                found.stop().lsn(),
                inside ? null : WalSegmentName.of(found.timeline(), found.redo(), size),
                inside
                        ? null
                        : WalSegmentName.of(
                                found.timeline(), found.archivedUntil().plus(-1), size),
                captures.stream().map(ManifestLine.Capture::capture).toList(),
                principals(leftOver),
                needs(found.origin() == BackupOrigin.STOPPED || found.ownWal() != null, leftOver),
                depth == Depth.FILES ? opened : -1,
                depth == Depth.FILES ? asFound : -1));
    }

    /**
     * Returns a message if a capture of the backup is missing or does not open, because then it is not known which keys the
     * backup needs. Returns null if all captures open.
     */
    @Nullable
    String doubt() {
        return captures.stream()
                .filter(line -> captured.sound(line.node(), line.capture()).isEmpty())
                .findFirst()
                .map(line -> "backup " + (header == null ? "" : header.label()) + " needs capture " + line.capture()
                        + " of node " + line.node() + ", which is missing or cannot be decrypted")
                .orElse(null);
    }

    /**
     * An incremental backup also names captures of earlier backups, for the files that have not changed. Their principal keys may
     * be retired. The restored server gets only the newest version of each key file.
     */
    private List<PrincipalKeyUse> principals(Set<String> leftOver) {
        return captures.stream()
                .flatMap(line -> capture(line).stream())
                .flatMap(capture -> capture.principals().keySet().stream())
                .distinct()
                .filter(file -> !leftOver.contains(file))
                .flatMap(file -> principal(newest(file)))
                .distinct()
                .toList();
    }

    /**
     * Returns the files of databases that were dropped before the backup began. Replay may still write into a database that was
     * dropped later. That also holds for any backup of a standby, whose replay begins at an old checkpoint.
     */
    private Set<String> leftOver(ManifestLine.Header backup) {
        return captures.stream()
                .flatMap(line -> capture(line).stream())
                .filter(capture -> switch (backup.origin()) {
                    case STOPPED -> true;
                    case PRIMARY -> !capture.written().isAfter(backup.start().time());
                    case STANDBY -> false;
                })
                .max(Comparator.comparing(Capture::written))
                .map(Capture::leftOver)
                .orElse(Set.of());
    }

    private List<PrincipalKeyUse> needs(boolean stopped, Set<String> leftOver) {
        Set<String> files = new TreeSet<>(wanted);
        if (depth == Depth.HEAD) {
            captures.stream()
                    .flatMap(line -> capture(line).stream())
                    .forEach(capture -> files.addAll(capture.locked()));
            files.removeAll(leftOver);
            // If the server was running, its WAL is not part of the backup's files.
            files.removeIf(file -> !stopped && file.equals(TdeFiles.WAL_KEYS));
        }
        sources.stream().filter(this::isLocked).forEach(source -> files.add(source.file()));
        return Stream.concat(files.stream().map(this::newest).filter(this::isLocked), onlyOlder.values().stream())
                .flatMap(this::principal)
                .distinct()
                .toList();
    }

    /** Returns the newest capture that has a key file; the last one if none has it. */
    private Source newest(String file) {
        return new Source(
                captures.stream()
                        .filter(line -> capture(line)
                                .filter(capture -> capture.principals().containsKey(file))
                                .isPresent())
                        .reduce((older, newer) -> newer)
                        .orElseGet(() -> captures.get(captures.size() - 1)),
                file);
    }

    private boolean isLocked(Source source) {
        return capture(source.capture())
                .filter(capture -> capture.locked().contains(source.file()))
                .isPresent();
    }

    private Stream<PrincipalKeyUse> principal(Source source) {
        return capture(source.capture()).map(capture -> capture.principals().get(source.file())).stream();
    }

    private Optional<Capture> capture(ManifestLine.Capture line) {
        return captured.sound(line.node(), line.capture());
    }
}
