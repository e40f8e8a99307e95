package io.tidemark.pipeline.check.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** The hint for a failed connection must fit the cause. */
final class ConnectionHintsTest {
    private static String hint(TidemarkException failure) {
        Finding finding = Probing.only(
                "connection",
                new ConnectionProbe(new ClusterSettings("prod", null, null, null, null), Mono.error(failure)));
        return String.valueOf(finding.hint());
    }

    @Test
    void damagedKeyFile_givesNoHintAboutARole() {
        assertThat(hint(new UsageError("the certificates for TLS with db1 cannot be used: no private key in db1.key")))
                .contains("cluster.prod.connection")
                .doesNotContain("ROLE");
        assertThat(hint(new KeysFailed("key file of 31 bytes"))).doesNotContain("ROLE");
        assertThat(hint(new PostgresFailed("no connection to db1:5432", "check that the server runs")))
                .isEqualTo("check that the server runs");
    }

    @Test
    void refusedRole_givesAHintWithTheSqlThatCreatesIt() {
        assertThat(hint(new PostgresFailed("role \"tidemark\" does not exist", null, "28000", List.of(), null)))
                .contains("CREATE ROLE tidemark LOGIN REPLICATION");
    }
}
