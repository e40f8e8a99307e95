package io.tidemark.it.s3.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.Minio;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.SignedRequests;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A bucket's own rules can delete objects that Tidemark needs, or lock them in another mode than its own. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class BucketRulesTest {
    @Test
    void init_warnsOfARuleThatDeletesByAge(TestEnvironment environment, S3Servers servers) throws Exception {
        Minio minio = servers.minio();
        String bucket = minio.newBucket();
        String rule =
                "<LifecycleConfiguration><Rule><ID>tidy</ID><Status>Enabled</Status><Filter><Prefix></Prefix></Filter>"
                        + "<Expiration><Days>30</Days></Expiration></Rule></LifecycleConfiguration>";
        new SignedRequests(minio.endpoint(), minio.owner()).configure(bucket, "lifecycle", rule);

        try (Cluster cluster = new Cluster(environment, 17, List.of("far"))
                .inBucket("far", minio, bucket)
                .warningOnlyOf("tidy")) {
            cluster.initRepositories();

            assertThat(cluster.run("init").errors()).contains("warning", "tidy", "30 days");
        }
    }

    @Test
    void locksInAnotherMode_areExtendedAfterTheStepsThatTheErrorsName(TestEnvironment environment, S3Servers servers)
            throws Exception {
        Minio minio = servers.minio();
        String bucket = minio.newComplianceBucket();
        String retention = "--set=repository.far.s3.object-lock.retention=9d";
        String mode = "--set=repository.far.s3.object-lock.mode=compliance";
        try (ChaosProxy proxy = new ChaosProxy(minio.endpoint());
                Cluster cluster = new Cluster(environment, 17, List.of("far")).inBucket("far", minio, bucket)) {
            PolicyGate gate = new PolicyGate(minio.owner());
            proxy.setGate(gate);
            String[] asService =
                    gate.options(cluster, proxy, "service", Policy.of("service", bucket, "it/prod"), retention, mode);
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();

            Programs.Outcome refused = cluster.startBackup(server, retention).outcome(Duration.ofMinutes(5));

            assertThat(refused.exit()).as(refused.said()).isEqualTo(6);
            assertThat(refused.errors())
                    .contains(
                            "is stored",
                            "object-lock.mode is governance",
                            "set object-lock.mode to compliance",
                            "tidemark repair");
            // That backup has locked its own objects in the weaker mode.
            assertThat(cluster.product().run("repair", asService).said())
                    .contains("REFUSED", "s3:BypassGovernanceRetention");
            cluster.run("repair", retention, mode);
            cluster.backup(server, asService);
        }
    }
}
