package io.tidemark.pipeline.catalog.holdings;

import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.sinks.ObjectName;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Flux;

/**
 * The packs of one system that are still needed: those that manifests name, and all packs that running backups may use. Needs
 * one bit for each pack.
 */
public final class NeededPacks {
    private static final int AT_ONCE = 4;

    private final Map<BackupLabel, BitSet> named = new HashMap<>();
    private final Set<BackupLabel> used = new HashSet<>();

    private NeededPacks(UnfinishedBackups live) {
        used.addAll(live.labels());
    }

    /**
     * Reads the first lines of each manifest, except for those of removed backups.
     *
     * @param removed further backups to leave out; in a dry run their removal is not recorded in the repository
     * @param live the running backups. They must have been listed before: a backup that ends in between is then found by its
     *     manifest
     * @throws TidemarkException if a manifest cannot be opened, because then nobody knows which packs it names
     */
    public static NeededPacks of(
            Repository repository, SystemIdentifier system, UnfinishedBackups live, Set<BackupLabel> removed) {
        NeededPacks needed = new NeededPacks(live);
        RemovalMarks marks = RemovalMarks.of(repository.objects(), system);
        awaitDone(repository
                .objects()
                .names(ObjectNames.backupPrefix(system))
                .mapNotNull(name ->
                        ObjectNames.parse(name).map(CatalogName::original).orElse(null))
                .ofType(CatalogName.Manifest.class)
                .filter(manifest -> !removed.contains(manifest.label()))
                .filterWhen(manifest -> marks.exists(manifest.label()))
                .transform(sideBySide(
                        manifest -> packs(repository, manifest.objectName()).doOnNext(needed::add), AT_ONCE, 32)));
        return needed;
    }

    private static Flux<ManifestLine.Pack> packs(Repository repository, ObjectName name) {
        return ManifestReader.head(repository.objects().file(name), name + " in " + repository)
                .ofType(ManifestLine.Pack.class)
                .onErrorMap(
                        io.tidemark.sinks.ObjectMissing.class,
                        gone -> new IntegrityFailed(name + " vanished while it was being read", gone));
    }

    private synchronized void add(ManifestLine.Pack pack) {
        named.computeIfAbsent(pack.label(), label -> new BitSet()).set(pack.number());
    }

    /** Whether any pack of this label is needed. */
    public boolean hasAny(BackupLabel label) {
        return used.contains(label) || named.containsKey(label);
    }

    public boolean has(BackupLabel label, int number) {
        BitSet numbers = named.get(label);
        return used.contains(label) || numbers != null && numbers.get(number);
    }
}
