package io.tidemark.it.backup;

import io.tidemark.it.backup.RoundTrip.BackupSource;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Makes a {@link RoundTrip} for each major version of PostgreSQL, with small and large WAL segments, and of running and stopped servers. */
@ExtendWith(TestEnvironment.Provided.class)
final class RoundTripVersionsTest {
    /** At effort 100, each version is tested with every segment size. */
    static List<Arguments> clusters() {
        List<Arguments> all = new ArrayList<>(List.of(
                Arguments.of(Cluster.NEWEST, 1, BackupSource.STOPPED),
                Arguments.of(Cluster.NEWEST, 64, BackupSource.ONLINE),
                Arguments.of(15, 16, BackupSource.ONLINE),
                Arguments.of(16, 16, BackupSource.ONLINE),
                Arguments.of(18, 16, BackupSource.ONLINE)));
        if (Effort.atLeast(100)) {
            all.add(Arguments.of(17, 1, BackupSource.STOPPED));
            all.add(Arguments.of(17, 1, BackupSource.ONLINE));
            for (int major = 15; major < Cluster.NEWEST; major++) {
                all.add(Arguments.of(major, major == 17 ? 16 : 1, BackupSource.ONLINE));
                all.add(Arguments.of(major, 64, BackupSource.ONLINE));
            }
        }
        return all;
    }

    @ParameterizedTest(name = "PostgreSQL {0}, segments of {1} MB, {2}")
    @MethodSource("clusters")
    void destroyedCluster_isRestoredToItsLastCommit(
            int major, int segmentMegabytes, BackupSource source, TestEnvironment environment) throws Exception {
        RoundTrip.run(new Cluster(environment, major, List.of("local")), segmentMegabytes, source);
    }
}
