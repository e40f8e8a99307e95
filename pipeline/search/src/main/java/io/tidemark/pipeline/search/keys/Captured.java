package io.tidemark.pipeline.search.keys;

import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All captures of a system, and the principal keys that they name.
 *
 * @param captures by {@link #place}
 */
record Captured(Map<String, Capture> captures, KnownKeys keys) {
    static Captured of(List<Capture> found, KnownKeys keys) {
        Map<String, Capture> captures = new TreeMap<>();
        for (Capture capture : found) {
            Map<String, PrincipalKeyUse> whole = new TreeMap<>(capture.principals());
            whole.replaceAll((file, use) -> keys.whole(use));
            captures.put(
                    place(capture.node(), capture.name()),
                    new Capture(
                            capture.node(),
                            capture.name(),
                            capture.written(),
                            new TreeMap<>(whole),
                            capture.locked(),
                            capture.walBaseIvs(),
                            capture.leftOver(),
                            capture.problem()));
        }
        return new Captured(captures, keys);
    }

    List<Capture> all() {
        return List.copyOf(captures.values());
    }

    /** Returns a capture; empty if it is missing or does not open. */
    Optional<Capture> sound(Node node, CaptureName name) {
        return Optional.ofNullable(captures.get(place(node, name))).filter(capture -> capture.problem() == null);
    }

    /**
     * Returns whether the repository has internal keys that open the WAL of a capture: those of this capture, or the same keys
     * in a later one.
     */
    boolean keepsWalKeys(Capture of) {
        return since(of).anyMatch(capture -> !capture.locked().contains(TdeFiles.WAL_KEYS));
    }

    /**
     * Returns principal keys of which any one opens the WAL of a capture: the one from the capture's own time, and the one from
     * the last capture with the same internal keys.
     */
    List<PrincipalKeyUse> walKeys(Capture of) {
        List<PrincipalKeyUse> all = since(of)
                .map(capture -> capture.principals().get(TdeFiles.WAL_KEYS))
                .toList();
        return Stream.of(all.get(0), all.get(all.size() - 1)).distinct().toList();
    }

    /**
     * Returns the later captures of the node that have the same WAL keys. If the node was rebuilt since, its captures have
     * other ones.
     */
    private Stream<Capture> since(Capture of) {
        return captures.values().stream()
                .filter(capture -> capture.node().equals(of.node())
                        && capture.name().compareTo(of.name()) >= 0
                        && capture.problem() == null
                        && capture.walBaseIvs().containsAll(of.walBaseIvs())
                        && capture.principals().containsKey(TdeFiles.WAL_KEYS));
    }

    private static String place(Node node, CaptureName name) {
        return node + "/" + name;
    }
}
