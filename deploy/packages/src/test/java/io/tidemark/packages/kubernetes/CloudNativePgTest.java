package io.tidemark.packages.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
    void mistakesAndOutages_neitherStopTheDatabase_norLeadToWrongRows() throws IOException {
        try (Operator operator = Operator.start(Node.Server.PLAIN)) {
            new FaultScenes(operator).run();
        }
    }

    @ParameterizedTest
    @EnumSource
    void replicaCluster_takesOverWithExactRows_andGivesBack(Node.Server server) throws IOException {
        try (Operator operator = Operator.start(server)) {
            new ReplicaStory(operator, server).run();
        }
    }

    /** The server with pg_tde stands for a newer major version here, and encrypts nothing. */
    @Test
    void majorUpgrade_needsNoInit() throws IOException {
        String newer = System.getProperty("tidemark.pg_tde", "");
        assumeFalse(newer.isEmpty(), "needs: a second major version");
        try (Operator operator = Operator.start(Node.Server.PLAIN, newer + ":" + newer)) {
            new FaultScenes(operator).upgrade(newer);
        }
    }

    @Test
    void encryptedCluster_doesTheSame_andNoVolumeHasPlainText() throws IOException {
        try (Operator operator = Operator.start(Node.Server.PG_TDE)) {
            new ClusterStory(operator, Node.Server.PG_TDE).run();
        }
    }
}
