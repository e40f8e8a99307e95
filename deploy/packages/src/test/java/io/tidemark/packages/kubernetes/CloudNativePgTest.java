package io.tidemark.packages.kubernetes;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The plugin under the real operator. */
@Isolated
final class CloudNativePgTest {
    @Test
    void plainCluster_survivesItsFaults_andIsRecoveredFromTheBucketAndTheKeys() throws IOException {
        try (Operator operator = Operator.start(Node.Server.PLAIN)) {
            new ClusterStory(operator, Node.Server.PLAIN).run();
        }
    }

    @Test
    void encryptedCluster_doesTheSame_andNoVolumeHasPlainText() throws IOException {
        try (Operator operator = Operator.start(Node.Server.PG_TDE)) {
            new ClusterStory(operator, Node.Server.PG_TDE).run();
        }
    }
}
