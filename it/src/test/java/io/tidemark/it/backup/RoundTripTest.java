package io.tidemark.it.backup;

import io.tidemark.it.backup.RoundTrip.BackupSource;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Servers;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Makes a {@link RoundTrip} through a bucket. {@link RoundTripVersionsTest} makes it through directories, for the other versions of PostgreSQL. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class RoundTripTest {
    @Test
    void destroyedCluster_isRestoredFromABucket(TestEnvironment environment, S3Servers servers) throws Exception {
        RoundTrip.run(
                new Cluster(environment, 17, List.of("far"))
                        .inBucket("far", servers.s3proxy().http()),
                1,
                BackupSource.ONLINE);
    }
}
