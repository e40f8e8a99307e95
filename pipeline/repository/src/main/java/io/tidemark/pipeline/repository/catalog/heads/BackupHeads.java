package io.tidemark.pipeline.repository.catalog.heads;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What the manifests of one system say before their files: header, packs and captures. The listing decides which manifests exist. The
 * index only spares reading those that are listed with the same size and date as before. A caller that deletes something, or reports
 * it as missing, reads the manifests concerned itself.
 */
public final class BackupHeads {
    private static final int AT_ONCE = 8;

    /** The index is written again when it lacks so many backups. Systems with fewer have none. */
    private static final int MOST_NEW = 4;

    private final SystemIdentifier system;
    private final Depth depth;
    private final PackTable table;
    private final SortedMap<BackupLabel, Head> heads;
    private final Set<BackupLabel> cached;
    /** The heads whose metadata this object has read. */
    private final Map<BackupLabel, Head> described = new ConcurrentHashMap<>();

    private final Map<BackupLabel, RuntimeException> failures = new ConcurrentHashMap<>();

    /** Whether a backup was found whole, and the index would gain by that. */
    private volatile boolean hasNewVerdicts;

    public enum Depth {
        /** Headers and captures. Memory grows only with the number of backups, as the daemon needs it. */
        HEADERS,
        /** Also the packs, which take about 100 bytes each. */
        PACKS
    }

    private BackupHeads(SystemIdentifier system, Depth depth, HeadIndex.Content known) {
        this.system = system;
        this.depth = depth;
        this.table = known.table();
        this.heads = known.heads();
        this.cached = Set.copyOf(heads.keySet());
    }

    /**
     * Reads the heads. Fails with the store's errors, but not because of one manifest.
     *
     * @param listed for each manifest, a text that changes if its object is replaced
     */
    public static BackupHeads read(
            SealedObjects objects, SystemIdentifier system, SortedMap<BackupLabel, String> listed, Depth depth) {
        HeadIndex.Content known =
                listed.size() <= MOST_NEW ? HeadIndex.Content.empty() : new HeadIndex(objects, system, depth).read();
        // The newest manifest is always read, because most restores depend on it.
        known.heads()
                .entrySet()
                .removeIf(one -> !one.getValue().version().equals(listed.get(one.getKey()))
                        || one.getKey().equals(listed.lastKey()));
        BackupHeads all = new BackupHeads(system, depth, known);
        awaitEach(
                Flux.fromIterable(listed.keySet())
                        .filter(label -> !all.isCached(label))
                        .transform(sideBySideInOrder(
                                label -> all.readLines(objects, label).map(lines -> Map.entry(label, lines)),
                                AT_ONCE,
                                1)),
                read -> all.add(read.getKey(), requireNonNull(listed.get(read.getKey())), read.getValue()));
        return all;
    }

    private Mono<List<ManifestLine>> readLines(SealedObjects objects, BackupLabel label) {
        ObjectName name = ObjectNames.manifest(system, label);
        return ManifestReader.head(objects.file(name), name.value())
                .filter(line -> depth == Depth.PACKS || !(line instanceof Pack))
                .collectList()
                .onErrorResume(
                        Unreadable::isAboutOneObject,
                        why -> Mono.fromRunnable(() -> failures.put(label, (RuntimeException) why)));
    }

    private void add(BackupLabel label, String version, List<ManifestLine> lines) {
        heads.put(
                label,
                new Head(
                        version,
                        lines.get(0),
                        only(ManifestLine.Capture.class, lines),
                        table.add(only(Pack.class, lines)),
                        null,
                        null,
                        null,
                        /* isWhole= */ false));
    }

    private static <T> List<T> only(Class<T> kind, List<ManifestLine> lines) {
        return lines.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Whether the index has answered for this manifest. */
    public boolean isCached(BackupLabel label) {
        return cached.contains(label);
    }

    /** Returns the header, or the line of an abandoned backup. Throws what reading the manifest has thrown, as the next two methods do. */
    public ManifestLine first(BackupLabel label) {
        return head(label).first();
    }

    public List<ManifestLine.Capture> captures(BackupLabel label) {
        return head(label).captures();
    }

    /** Returns the packs that a manifest names, those of earlier backups included. */
    public List<Pack> packs(BackupLabel label) {
        if (depth != Depth.PACKS) {
            throw new IllegalStateException("the packs of backup " + label + " were not read");
        }
        return table.at(head(label).packs());
    }

    private Head head(BackupLabel label) {
        Head head = heads.get(label);
        if (head == null) {
            throw requireNonNull(failures.get(label), label.value());
        }
        return head;
    }

    /** Returns what some backups need of their packs together. */
    public LiveBytes liveBytes(SealedObjects objects, List<BackupLabel> labels) {
        LiveBytes all = new LiveBytes();
        awaitEach(
                described(objects, labels, Head::live),
                one -> all.add(requireNonNull(one.getValue().live()), packs(one.getKey())));
        return all;
    }

    /** Returns the notes of the backups that have one. */
    public Map<BackupLabel, String> notes(SealedObjects objects, List<BackupLabel> labels) {
        Map<BackupLabel, String> notes = new HashMap<>();
        awaitEach(
                described(objects, labels, Head::note),
                one -> notes.put(one.getKey(), requireNonNull(one.getValue().note())));
        notes.values().removeIf(String::isEmpty);
        return notes;
    }

    /** The size of a backup's files, and how many bad blocks it has found in them. */
    public record Totals(long bytes, long badBlocks) {}

    /** Leaves out a backup whose metadata cannot be read. */
    public Map<BackupLabel, Totals> totals(SealedObjects objects, List<BackupLabel> labels) {
        return await(described(
                        objects, labels.stream().filter(heads::containsKey).toList(), Head::totals)
                .collectMap(
                        Map.Entry::getKey, one -> requireNonNull(one.getValue().totals())));
    }

    /** Whether the index, the metadata that were read, or {@link #noteWhole} say that a backup holds a whole cluster. */
    public boolean isWhole(BackupLabel label) {
        return described.getOrDefault(label, head(label)).isWhole();
    }

    /** Whether the metadata of a backup are known, and nothing says yet that it holds a whole cluster. */
    public boolean isUnproven(BackupLabel label) {
        return described.getOrDefault(label, head(label)).totals() != null && !isWhole(label);
    }

    /** Notes for the index that a backup holds a whole cluster. */
    public void noteWhole(BackupLabel label) {
        if (!isWhole(label)) {
            boolean wasUnproven = isUnproven(label);
            described.put(label, described.getOrDefault(label, head(label)).asWhole());
            if (wasUnproven && hasIndex() && !label.equals(heads.lastKey())) {
                hasNewVerdicts = true;
            }
        }
    }

    /** Emits heads that have a fact, and reads the metadata of those that lack it. Leaves out a manifest whose metadata cannot be read. */
    private Flux<Map.Entry<BackupLabel, Head>> described(
            SealedObjects objects, Collection<BackupLabel> labels, Function<Head, @Nullable Object> fact) {
        return Flux.fromIterable(labels)
                .transform(sideBySideInOrder(
                        label -> Mono.just(described.getOrDefault(label, head(label)))
                                .filter(head -> fact.apply(head) != null)
                                .switchIfEmpty(objects.facts(ObjectNames.manifest(system, label))
                                        .map(described.getOrDefault(label, head(label))::with)
                                        .doOnNext(head -> described.put(label, head)))
                                .map(head -> Map.entry(label, head))
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        AT_ONCE,
                        1));
    }

    /** Whether the system has enough backups for an index. */
    public boolean hasIndex() {
        return heads.size() > MOST_NEW;
    }

    /** Writes the index again if enough backups are new. Fails with the store's errors. */
    public void keep(SealedObjects objects, Instant now) {
        if (heads.size() - cached.size() > MOST_NEW) {
            write(objects, now);
        }
    }

    /** Writes the index again if backups were found whole that cannot say so themselves. Fails with the store's errors. */
    public void keepVerdicts(SealedObjects objects, Instant now) {
        if (hasNewVerdicts) {
            write(objects, now);
        }
    }

    private void write(SealedObjects objects, Instant now) {
        hasNewVerdicts = false;
        HeadIndex.Content packs = HeadIndex.Content.empty();
        awaitEach(
                described(objects, heads.keySet(), head -> head.totals() == null ? null : head.live()),
                one -> packs.heads()
                        .put(
                                one.getKey(),
                                one.getValue()
                                        .with(
                                                packs.table().add(packs(one.getKey())),
                                                one.getValue().live())));
        HeadIndex.Content headers = HeadIndex.Content.empty();
        heads.forEach((label, head) ->
                headers.heads().put(label, described.getOrDefault(label, head).with(List.of(), null)));
        new HeadIndex(objects, system, Depth.HEADERS).replace(headers, now);
        new HeadIndex(objects, system, Depth.PACKS).replace(packs, now);
    }

    /** Reads a manifest for which the index has answered. Fails if it cannot be read, or says something else. */
    public void confirm(SealedObjects objects, BackupLabel label) {
        if (!isCached(label)) {
            return;
        }
        ObjectName name = ObjectNames.manifest(system, label);
        // Another expiry may have deleted it meanwhile.
        List<ManifestLine> lines =
                awaitList(ManifestReader.head(objects.file(name), name.value()).onErrorComplete(ObjectMissing.class));
        if (!lines.isEmpty()
                && (!lines.get(0).equals(first(label))
                        || depth == Depth.PACKS && !only(Pack.class, lines).equals(packs(label)))) {
            throw new IntegrityFailed(
                    "the index says something else about backup " + label + " than its manifest",
                    "delete the objects below index/backups/ in the repository; they are only a cache");
        }
    }
}
