package io.tidemark.pipeline.repository.catalog.cluster;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.heads.WholeCluster;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnavailable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Says for the backups of one system whether they hold a whole cluster. The metadata of a manifest answer that at once. A backup of version 1.4.0
 * or earlier has no such metadata, so it is read when somebody asks for it, and its verdict is remembered. Any thread may use this.
 */
public final class ClusterVerdicts {
    private final Map<BackupLabel, Verdict> verdicts = new ConcurrentHashMap<>();
    private final Set<BackupLabel> statedLacks = ConcurrentHashMap.newKeySet();
    private final AtomicLong linesRead = new AtomicLong();
    private volatile boolean hasNewest;

    /**
     * @param missing the paths that the backup is known to lack
     * @param incomplete the same for reports; null if there are none, or if the backup is {@linkplain RequiredParts#isExcerpt an excerpt}
     * @param failure why the backup could not be judged; null if it was
     */
    public record Verdict(
            List<String> missing,
            @Nullable Damage incomplete,
            @Nullable RuntimeException failure) {
        private static final Verdict WHOLE = new Verdict(List.of(), null, null);

        public boolean isWhole() {
            return missing.isEmpty() && failure == null;
        }
    }

    /** Takes the answer from the metadata of a manifest, if they have one. */
    public void take(BackupLabel label, Facts manifest) {
        if (WholeCluster.isStatedIn(manifest)) {
            verdicts.put(label, Verdict.WHOLE);
        }
    }

    /** Takes over what an earlier look into the repository has found out. Manifests never change. */
    public void takeOver(ClusterVerdicts earlier) {
        statedLacks.addAll(earlier.statedLacks);
        earlier.verdicts.forEach((label, verdict) -> {
            if (verdict.failure() == null) {
                verdicts.putIfAbsent(label, verdict);
            }
        });
    }

    /** Returns the verdict, for which the index may answer. Waits, and fails if the store does not answer. */
    public Verdict of(SealedObjects objects, BackupHeads heads, Header backup) {
        if (!verdicts.containsKey(backup.label())) {
            heads.totals(objects, List.of(backup.label()));
            if (heads.isWhole(backup.label())) {
                return Verdict.WHOLE;
            }
        }
        return confirmed(objects, heads, backup);
    }

    /** Does the same without the index. */
    public Verdict confirmed(SealedObjects objects, BackupHeads heads, Header backup) {
        Verdict verdict = verdicts.get(backup.label());
        if (verdict == null) {
            verdict = read(objects, backup);
            verdicts.put(backup.label(), verdict);
        }
        if (verdict.isWhole()) {
            heads.noteWhole(backup.label());
        }
        return verdict;
    }

    private Verdict read(SealedObjects objects, Header backup) {
        CatalogName manifest = new CatalogName.Manifest(backup.cluster().systemIdentifier(), backup.label());
        ObjectName name = manifest.objectName();
        try {
            Facts facts = await(objects.facts(name));
            Optional<String> stated = WholeCluster.lackIn(facts);
            stated.ifPresent(any -> statedLacks.add(backup.label()));
            List<String> missing = WholeCluster.isStatedIn(facts) || stated.isPresent()
                    ? stated.stream().toList()
                    : new ClusterProof(new BackedUpFiles(
                                    objects,
                                    backup,
                                    ManifestReader.lines(objects.file(name), name.value())
                                            .doOnNext(line -> linesRead.incrementAndGet())))
                            .missing();
            if (missing.isEmpty() || RequiredParts.isExcerpt(backup, missing)) {
                return new Verdict(missing, null, null);
            }
            return new Verdict(
                    missing,
                    Damage.of(
                            manifest,
                            Damage.Kind.INCOMPLETE,
                            ClusterProof.lackOf(backup, missing),
                            backup.stop().time()),
                    null);
        } catch (RuntimeException failure) {
            if (failure instanceof StoreUnavailable || !Unreadable.isFromRepository(failure)) {
                throw failure;
            }
            return new Verdict(List.of(), null, failure);
        }
    }

    /** Whether a backup that was judged has failed when it was taken, because it had found the fault itself. */
    public boolean hasReportedItself(BackupLabel label) {
        return statedLacks.contains(label);
    }

    /** Returns how many lines of manifests the verdicts have cost. */
    public long linesRead() {
        return linesRead.get();
    }

    /** Whether the newest backups were judged. */
    public boolean hasNewest() {
        return hasNewest;
    }

    public void noteNewest() {
        hasNewest = true;
    }

    /** Returns what the backups lack that were judged so far. */
    public SortedMap<BackupLabel, Damage> incomplete() {
        SortedMap<BackupLabel, Damage> all = new TreeMap<>();
        verdicts.forEach((label, verdict) ->
                Optional.ofNullable(verdict.incomplete()).ifPresent(damage -> all.put(label, damage)));
        return all;
    }
}
