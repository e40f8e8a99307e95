package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupFormat;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The packs that some backups of one system name, and which of them the target has. Memory grows with the number of packs. */
final class PackPlan {
    final SystemIdentifier system;
    private final Pass pass;
    private final List<ManifestLine.Header> backups;
    private final Map<Pack, BitSet> users = new HashMap<>();
    private final SortedMap<Integer, List<Pack>> byNumber = new TreeMap<>();
    private final Map<ObjectName, Long> stored = new HashMap<>();
    private final Map<BackupLabel, PageDigests.Kind> kinds = new HashMap<>();

    PackPlan(Pass pass, Inventory source, List<ManifestLine.Header> backups) {
        this.pass = pass;
        this.system = source.system();
        this.backups = backups;
        for (int i = 0; i < backups.size(); i++) {
            for (Pack pack : source.headsWithPacks().packs(backups.get(i).label())) {
                users.computeIfAbsent(pack, any -> new BitSet()).set(i);
            }
        }
        users.keySet()
                .forEach(pack -> byNumber.computeIfAbsent(pack.number(), any -> new ArrayList<>())
                        .add(pack));
        awaitEach(
                pass.to.store().list(ObjectNames.backupPrefix(system)),
                object -> ObjectNames.parse(object.name())
                        .ifPresent(name -> stored.put(name.original().objectName(), object.sizeBytes())));
    }

    /** Returns the packs that the target lacks. A layout refers only to its own pack and to lower numbers, so those come first. */
    List<Pack> lacking() {
        return byNumber.values().stream()
                .flatMap(List::stream)
                .filter(pack -> inTarget(pack).isEmpty())
                .toList();
    }

    boolean hasManifest(BackupLabel label) {
        return stored.containsKey(ObjectNames.manifest(system, label));
    }

    /** Returns the pack that a number means in the layouts of another pack; empty if no backup names both. */
    Optional<Pack> meant(int number, Pack in) {
        List<Pack> found = byNumber.getOrDefault(number, List.of()).stream()
                .filter(pack -> usersOf(pack).intersects(usersOf(in)))
                .toList();
        if (found.size() > 1) {
            throw new IntegrityFailed("the backups that need it disagree about pack " + number);
        }
        return found.stream().findFirst();
    }

    private BitSet usersOf(Pack pack) {
        BitSet found = users.get(pack);
        if (found == null) {
            throw new IntegrityFailed(
                    "the cache below index/backups/ does not know " + oldName(pack) + "; delete that cache");
        }
        return found;
    }

    ObjectName oldName(Pack pack) {
        return ObjectNames.pack(system, pack.label(), pack.number());
    }

    ObjectName newName(Pack pack) {
        return ObjectNames.pack(system, newLabel(pack), pack.number());
    }

    /** An exported backup owns all its packs, as a full backup does. */
    BackupLabel newLabel(Pack pack) {
        return requireNonNullElse(pass.request.backup(), pack.label());
    }

    Optional<Pack> inTarget(Pack pack) {
        return Optional.ofNullable(stored.get(newName(pack)))
                .map(length -> new Pack(pack.number(), newLabel(pack), length));
    }

    void noteStored(ObjectName name, long length) {
        stored.put(name, length);
    }

    int pageBytes(Pack pack) {
        return backups.get(usersOf(pack).nextSetBit(0)).cluster().blockSize();
    }

    /** Returns the kind of digests that layouts will most likely ask of a pack. The other kind costs a second reading. */
    PageDigests.Kind usualKind(Pack pack) {
        return kinds.computeIfAbsent(
                backups.get(usersOf(pack).nextSetBit(0)).label(),
                label -> await(pass.from
                        .objects()
                        .facts(ObjectNames.manifest(system, label))
                        .map(facts -> BackupFormat.of(facts.format()).digests())
                        .onErrorReturn(Unreadable::isDamagedOrMissing, PageDigests.Kind.GMAC)));
    }
}
