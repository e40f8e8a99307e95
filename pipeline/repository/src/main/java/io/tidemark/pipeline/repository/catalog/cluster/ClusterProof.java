package io.tidemark.pipeline.repository.catalog.cluster;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/**
 * Finds what a backup lacks of its cluster, from what a repository has of the backup. It reads the manifest and a few small catalogs. It reads the
 * backup's WAL only if a part is missing that the server may have created, moved or removed meanwhile.
 *
 * @param manifest emits all its lines to each subscriber; it need not be stored yet
 */
public record ClusterProof(SealedObjects objects, Header backup, Flux<ManifestLine> manifest) {
    private static final int MOST_NAMED = 20;

    /** Returns the paths of the missing parts. Waits, and fails with the errors of the repository. */
    public List<String> missing() {
        BackedUpFiles files = new BackedUpFiles(objects, backup, manifest);
        return missing(files, new CapturedKeyFiles(objects, backup, files.captures()));
    }

    /** Does the same for a caller that has seen pg_tde's files itself. */
    public List<String> missing(KnownKeyFiles keyFiles) {
        return missing(new BackedUpFiles(objects, backup, manifest), keyFiles);
    }

    private List<String> missing(BackedUpFiles files, KnownKeyFiles keyFiles) {
        RequiredParts required = new RequiredParts(backup, files.listing(), files, keyFiles);
        List<MissingPart> certain = required.missingByName();
        try {
            files.readMaps();
            return topmost(unexplained(files, required.missing(), certain));
        } catch (RuntimeException unreadable) {
            if (certain.isEmpty() || !Unreadable.isFromRepository(unreadable)) {
                throw unreadable;
            }
            return topmost(certain);
        }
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
