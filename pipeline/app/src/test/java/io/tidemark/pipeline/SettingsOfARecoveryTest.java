package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After the loss of a host, somebody takes a backup before the repository is adopted. */
@Tag("slow")
final class SettingsOfARecoveryTest {
    private static final String WINDOW = "cluster.prod.retention.window";
    private static final String RECIPIENT = "keys.recipients.0.provider";

    @Test
    void settingsWithoutRecipients_areUsedOnlyIfNoBackupHasOthers(@TempDir Path directory) throws IOException {
        RecordedCluster cluster = new RecordedCluster(directory).at("keys");
        cluster.unset(RECIPIENT);
        cluster.set(WINDOW + "=11d");
        assertThat(settingsAfterABackup(cluster, 1)).contains("11d").doesNotContain("not used");

        cluster.set(RECIPIENT + "=box");
        cluster.unset(WINDOW);
        cluster.set(WINDOW + "=12d");
        assertThat(settingsAfterABackup(cluster, 2)).contains("12d").doesNotContain("not used");

        cluster.unset(RECIPIENT);
        cluster.unset(WINDOW);
        assertThat(settingsAfterABackup(cluster, 3)).contains("12d", "is newer, but its settings are not used");
    }

    private static String settingsAfterABackup(RecordedCluster cluster, int minute) {
        cluster.later(Duration.ofMinutes(minute));
        cluster.backup();
        return cluster.must("info", "--settings").said().replaceAll("\\s+", " ");
    }
}
