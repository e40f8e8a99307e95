package io.tidemark.pipeline.repository.catalog.heads;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The packs that the manifests of one system name, each of them once. Incremental backups share most of their packs, so a backup is
 * described by a few ranges of this table. Not thread-safe while packs are added.
 */
final class PackTable {
    private final List<Pack> packs = new ArrayList<>();
    private final Map<Pack, Integer> places = new HashMap<>();

    /** Places in the table; {@code end} is not included. */
    record Range(int first, int end) {}

    /** Adds the packs that are new, and returns the places of all, in the same order. */
    List<Range> add(List<Pack> some) {
        List<Range> ranges = new ArrayList<>();
        for (Pack pack : some) {
            int place = places.computeIfAbsent(pack, any -> packs.size());
            if (place == packs.size()) {
                packs.add(pack);
            }
            boolean continues =
                    !ranges.isEmpty() && ranges.get(ranges.size() - 1).end() == place;
            ranges.add(new Range(continues ? ranges.remove(ranges.size() - 1).first() : place, place + 1));
        }
        return ranges;
    }

    List<Pack> at(List<Range> ranges) {
        List<Pack> some = new ArrayList<>();
        ranges.forEach(range -> some.addAll(packs.subList(range.first(), range.end())));
        return some;
    }

    List<Pack> all() {
        return Collections.unmodifiableList(packs);
    }
}
