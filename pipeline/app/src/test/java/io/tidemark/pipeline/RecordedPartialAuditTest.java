package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.segment;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The recorded segment C, which rotates the principal key to {@code second}, is archived only as a partial segment. */
final class RecordedPartialAuditTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void audit_listsTheRotation_withoutAPrincipalKey(boolean stillEncrypted, @TempDir Path directory)
            throws IOException {
        RecordedCluster cluster = new RecordedCluster(directory).at("crashed");
        cluster.leave("C");
        Path wal = cluster.data.resolve("pg_wal");
        Files.move(wal.resolve(segment('C')), wal.resolve(segment('C') + ".partial"));
        if (stillEncrypted) {
            cluster.loseKeyRing();
        }
        cluster.push(segment('C') + ".partial");
        // The next push stores the internal keys.
        cluster.bringKeyRing();
        cluster.archive("B");
        cluster.loseKeyRing();

        String said = cluster.must("keys", "audit").said();

        assertThat(said).contains("rotate-key ring:second");
        assertThat(said.contains("still encrypted, needs no principal key")).isEqualTo(stillEncrypted);
    }
}
