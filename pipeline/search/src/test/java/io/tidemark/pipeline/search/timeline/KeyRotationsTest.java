package io.tidemark.pipeline.search.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import io.tidemark.pipeline.search.timeline.RecoveryMap.KeyRotation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class KeyRotationsTest {
    private static final Node FIRST = new Node("db1");
    private static final Instant BEGIN = Instant.parse("2026-11-22T10:00:00Z");

    private static Capture capture(Node node, int hour, Map<String, String> keys) {
        TreeMap<String, PrincipalKeyUse> principals = new TreeMap<>();
        keys.forEach((file, key) -> principals.put(file, new PrincipalKeyUse("vault", "vault-v2", key, null, null)));
        Instant written = BEGIN.plusSeconds(hour * 3600L);
        return new Capture(
                node, CaptureName.of(written, 1), written, principals, new TreeSet<>(), Set.of(), Set.of(), null);
    }

    @Test
    void keyThatChangesBetweenCaptures_wasRotated_onceForAllFiles() {
        assertThat(KeyRotations.of(List.of(
                        capture(FIRST, 2, Map.of("wal_keys", "b", "5_keys", "b")),
                        capture(FIRST, 0, Map.of("wal_keys", "a", "5_keys", "a")),
                        capture(FIRST, 1, Map.of("wal_keys", "a", "5_keys", "a", "6_keys", "a")))))
                .containsExactly(new KeyRotation(BEGIN.plusSeconds(7200), FIRST, "vault", "b"));
    }

    @Test
    void otherNodesKey_isNoRotation() {
        assertThat(KeyRotations.of(List.of(
                        capture(FIRST, 0, Map.of("wal_keys", "a")),
                        capture(new Node("db2"), 1, Map.of("wal_keys", "b")))))
                .isEmpty();
    }
}
