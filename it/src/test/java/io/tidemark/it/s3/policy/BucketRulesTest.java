package io.tidemark.it.s3.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.Minio;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.SignedRequests;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A bucket's own rules can delete objects that Tidemark needs. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class BucketRulesTest {
    @Test
    void init_warnsOfARuleThatDeletesByAge(TestEnvironment environment, S3Servers servers) throws Exception {
        Minio minio = servers.minio();
        String bucket = minio.newBucket();
        String rule =
                "<LifecycleConfiguration><Rule><ID>tidy</ID><Status>Enabled</Status><Filter><Prefix></Prefix></Filter>"
                        + "<Expiration><Days>30</Days></Expiration></Rule></LifecycleConfiguration>";
        String digest = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("MD5").digest(rule.getBytes(StandardCharsets.UTF_8)));
        assertThat(new SignedRequests(minio.endpoint(), minio.owner())
                        .send("PUT", "/" + bucket, Map.of("lifecycle", ""), Map.of("content-md5", digest), rule)
                        .statusCode())
                .isEqualTo(200);

        try (Cluster cluster = new Cluster(environment, 17, List.of("far"))
                .inBucket("far", minio, bucket)
                .warningOnlyOf("tidy")) {
            cluster.initRepositories();

            assertThat(cluster.run("init").errors()).contains("warning", "tidy", "30 days");
        }
    }
}
