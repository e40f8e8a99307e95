package io.tidemark.pipeline.repository.catalog.cluster;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths.Length;
import io.tidemark.pipeline.repository.catalog.cluster.ReplayedChange.Kind;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds what a backup lacks of its cluster, from what a repository has of the backup. It reads the manifest and a few small catalogs. It reads the
 * backup's WAL only if a part is missing that the server may have created, moved or removed meanwhile.
 */
public record ClusterProof(BackedUpFiles files) {
    private static final int MOST_NAMED = 20;

    /** Returns the paths of the missing parts; the first ones with the names of their relations. Waits, and fails with the errors of the repository. */
    public List<String> missing() {
        return missing(files.keyFiles(), new HashSet<>());
    }

    /**
     * Does the same for a caller that has seen pg_tde's files itself.
     *
     * @param settled as for {@link RequiredParts}
     */
    public List<String> missing(KnownKeyFiles keyFiles, Set<Long> settled) {
        RequiredParts required = new RequiredParts(files.backup(), files.listing(), files, keyFiles, settled);
        List<MissingPart> certain = required.missingByName();
        try {
            files.readMaps();
            List<String> paths = topmost(unexplained(files, required.missing(), certain));
            return IntStream.range(0, paths.size())
                    .mapToObj(i -> i < MOST_NAMED ? named(paths.get(i)) : paths.get(i))
                    .toList();
        } catch (RuntimeException unreadable) {
            if (certain.isEmpty() || !Unreadable.isFromRepository(unreadable)) {
                throw unreadable;
            }
            return topmost(certain);
        }
    }

    private String named(String path) {
        return RelationSegment.at(FilePath.parse(path))
                .flatMap(file ->
                        files.relation(file.locator().database(), file.locator().relation()))
                .map(relation -> path + " (" + relation.name() + ")")
                .orElse(path);
    }

    /** Whether one of the {@link #missing} parts is only a file of a relation, and not of a basic catalog. */
    public static boolean isRelation(String part) {
        return RelationSegment.at(FilePath.parse(part.split(" ", 2)[0]))
                .filter(file -> file.locator().database() != 0 && !part.endsWith("(" + RelationNames.BASIC + ")"))
                .isPresent();
    }

    private static Collection<MissingPart> unexplained(
            BackedUpFiles files, List<MissingPart> all, List<MissingPart> certain) {
        Set<MissingPart> open = new LinkedHashSet<>();
        Map<ReplayedChange, List<MissingPart>> explaining = new HashMap<>();
        Set<String> absent = paths(certain);
        all.stream()
                .filter(part -> !absent.contains(part.path()) && !isBelow(part.path(), absent))
                .forEach(open::add);
        open.forEach(part -> part.unless()
                .forEach(change -> explaining
                        .computeIfAbsent(change, first -> new ArrayList<>())
                        .add(part)));
        files.replay(
                record -> ReplayedChange.in(record)
                        .forEach(change -> requireNonNullElse(explaining.remove(change), List.<MissingPart>of())
                                .forEach(open::remove)),
                () -> !open.isEmpty());
        return Stream.concat(certain.stream(), open.stream()).toList();
    }

    private static Set<String> paths(Collection<MissingPart> parts) {
        return parts.stream().map(MissingPart::path).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the paths of the parts. If a whole directory is missing, the list names only the directory, and not the files in it. */
    private static List<String> topmost(Collection<MissingPart> parts) {
        Set<String> paths = paths(parts);
        return paths.stream().filter(path -> !isBelow(path, paths)).toList();
    }

    private static boolean isBelow(String path, Set<String> directories) {
        int slash = path.lastIndexOf('/');
        return slash > 0
                && (directories.contains(path.substring(0, slash)) || isBelow(path.substring(0, slash), directories));
    }

    /** Returns a test for the relations whose files a record creates, moves or removes; empty for most records. */
    public static Optional<Predicate<Length>> replacedBy(WalRecord record) {
        return Optional.of(ReplayedChange.in(record))
                .filter(changes -> !changes.isEmpty())
                .map(Set::copyOf)
                .map(changes -> relation -> changes.contains(Kind.RELATION.of(relation.database(), relation.file()))
                        || changes.contains(Kind.DATABASE.of(relation.database()))
                        || changes.contains(Kind.MANY_RELATIONS.any()));
    }

    /** Returns a sentence about a stored backup. */
    public static String lackOf(Header backup, List<String> missing) {
        return "backup " + backup.label() + " lacks " + text(missing) + ", which its cluster needs";
    }

    /** Returns the first paths for a message. */
    public static String text(List<String> missing) {
        return String.join(", ", missing.subList(0, Math.min(MOST_NAMED, missing.size())))
                + (missing.size() > MOST_NAMED ? " and " + (missing.size() - MOST_NAMED) + " more" : "");
    }
}
