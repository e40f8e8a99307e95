package io.tidemark.pipeline.search.timeline;

import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import io.tidemark.pipeline.search.timeline.RecoveryMap.KeyRotation;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds out when pg_tde's principal keys were rotated. Archiving stores a copy of the key files before the first WAL that needs
 * them. If two copies from one node name different keys for the same file, the key was rotated between them.
 */
final class KeyRotations {
    private KeyRotations() {}

    /** Adds each rotation to the timeline that was being written at that time. */
    static List<Lane> into(List<Lane> lanes, List<AuditedSystem> audited) {
        return lanes.stream()
                .map(lane -> lane.with(audited.stream()
                        .filter(one -> one.system().equals(lane.system()))
                        .flatMap(one -> of(one.captures()).stream())
                        .filter(rotation -> writtenAt(lanes, rotation.at()).equals(lane))
                        .toList()))
                .toList();
    }

    private static Lane writtenAt(List<Lane> lanes, Instant at) {
        Lane found = lanes.get(0);
        for (Lane lane : lanes) {
            Instant from = lane.from();
            found = from != null && !from.isAfter(at) ? lane : found;
        }
        return found;
    }

    static List<KeyRotation> of(List<Capture> captures) {
        Map<Node, Map<String, String>> known = new HashMap<>();
        Set<KeyRotation> rotations = new LinkedHashSet<>();
        captures.stream()
                .filter(capture -> capture.problem() == null)
                .sorted(Comparator.comparing(Capture::written))
                .forEach(capture -> capture.principals().forEach((file, key) -> {
                    String before = known.computeIfAbsent(capture.node(), node -> new HashMap<>())
                            .put(file, place(key));
                    if (before != null && !before.equals(place(key))) {
                        // One rotation of the default key changes many files, but is reported once.
                        rotations.add(new KeyRotation(capture.written(), capture.node(), key.provider(), key.key()));
                    }
                }));
        return List.copyOf(rotations);
    }

    private static String place(PrincipalKeyUse key) {
        return key.provider() + "\n" + key.key();
    }
}
