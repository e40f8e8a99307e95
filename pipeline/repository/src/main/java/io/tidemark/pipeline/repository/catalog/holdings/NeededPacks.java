package io.tidemark.pipeline.repository.catalog.holdings;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.sinks.ObjectMissing;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The packs of one system that are still needed: those that manifests name, and all packs that running backups may use.
 */
public final class NeededPacks {
    private final Inventory inventory;
    private final SortedMap<BackupLabel, Header> kept = new TreeMap<>();
    private final Set<BackupLabel> confirmed = new HashSet<>();

    private final Map<BackupLabel, BitSet> named = new HashMap<>();
    private final Set<BackupLabel> used = new HashSet<>();

    private NeededPacks(Inventory inventory, UnfinishedBackups live) {
        this.inventory = inventory;
        used.addAll(live.labels());
    }

    /**
     * Lists the manifests anew, and collects the packs of all that were not removed.
     *
     * @param removed further backups to leave out; in a dry run their removal is not recorded in the repository
     * @param live the running backups. They must have been listed before: a backup that ends in between is then found by its
     *     manifest
     * @throws TidemarkException if a manifest cannot be opened, because then nobody knows which packs it names
     */
    public static NeededPacks of(
            Repository repository, SystemIdentifier system, UnfinishedBackups live, Set<BackupLabel> removed) {
        Inventory inventory = new Inventory(repository, system);
        NeededPacks needed = new NeededPacks(inventory, live);
        for (BackupLabel label : inventory.manifests().keySet()) {
            try {
                if (!removed.contains(label) && inventory.headsWithPacks().first(label) instanceof Header header) {
                    needed.kept.put(label, header);
                    inventory.headsWithPacks().packs(label).forEach(needed::add);
                }
            } catch (ObjectMissing gone) {
                throw new IntegrityFailed(
                        ObjectNames.manifest(system, label) + " vanished while it was being read", gone);
            }
        }
        return needed;
    }

    /**
     * Reads the manifests that could name packs of a label, so that the index alone never decides that a pack is deleted. A backup takes over
     * packs only from its parent, or from an interrupted backup just before it. So these are the next backup, and the later ones whose
     * parent is gone.
     */
    public void confirm(BackupLabel label) {
        SortedMap<BackupLabel, Header> later = kept.tailMap(label);
        later.forEach((one, header) -> {
            if ((one.equals(later.firstKey()) || header.parent() != null && !kept.containsKey(header.parent()))
                    && confirmed.add(one)) {
                inventory.headsWithPacks().confirm(inventory.objects(), one);
            }
        });
    }

    private void add(ManifestLine.Pack pack) {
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
