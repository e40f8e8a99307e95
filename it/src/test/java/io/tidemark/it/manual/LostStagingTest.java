package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import java.sql.Connection;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host with production and staging is lost with its key file. The printed commands bring staging back in each of three ways. */
@ExtendWith(TestEnvironment.Provided.class)
final class LostStagingTest {
    private static final String ADOPT = " --yes --trust-saved yes --data-directory ";

    private final Ledger ledger = new Ledger(134_003);

    @ParameterizedTest
    @ValueSource(strings = {"its backups", "afresh", "its sheet"})
    void staging_comesBack(String way, TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment);
                ShellNode lost = new ShellNode(cluster, "data");
                ShellNode staging = new ShellNode(cluster, "staging");
                ShellNode next = new ShellNode(cluster, "next")) {
            cluster.giveDirectory();
            lost.withNewServer();
            try (Connection session = lost.connect()) {
                ledger.create(session);
            }
            String sheet = lost.must(
                    "tidemark setup --yes --data-directory $PGDATA --recovery-key $SAFE --set daemon.start=never"
                            + " --repository " + cluster.newDirectory("backups"));
            lost.write(ledger);
            String add = "tidemark setup --yes --cluster staging --copy-of main --data-directory " + staging.data()
                    + " --port " + staging.port();
            String ofStaging = lost.must(add);
            refresh(lost, ofStaging);
            staging.must("pg_ctl stop -s; rm -r $PGDATA");
            lost.lose();
            next.takeOver(sheet, " --set daemon.start=never");
            next.must(LostHost.line("tidemark setup .*", sheet) + ADOPT + "$PGDATA");

            String refusal = next.ended(5, add);

            String root = ofStaging.replaceFirst("(?s).*\nroot +(\\w+).*", "$1");
            switch (way) {
                case "its backups" -> {
                    refresh(
                            next,
                            next.must(ShellNode.printed(refusal, "setup[^`\\n]*=ROOT")
                                    .replace("ROOT", root)));
                    assertThat(next.must("tidemark verify --cluster staging")).contains("2 manifests");
                }
                case "afresh" -> refresh(next, next.must(ShellNode.printed(refusal, "setup[^`\\n]*staging-2[^`\\n]*")));
                default -> {
                    assertThat(refusal).contains("recovery sheet");
                    staging.with(
                            "TIDEMARK_CONFIG",
                            next.etc().resolve("tidemark.yaml").toString());
                    staging.takeOver(ofStaging, " --set daemon.start=never");
                    staging.must(LostHost.line("tidemark setup .*", ofStaging) + ADOPT + "$PGDATA");
                    staging.must("tidemark verify --cluster staging");
                }
            }
            staging.requireRowsOf(ledger);
            next.write(ledger);
        }
    }

    private static void refresh(ShellNode host, String said) {
        host.must(ShellNode.printed(said, "restore[^\\n#]*--become[^\\n#]*"));
        host.must(ShellNode.printed(said, "backup[^\\n#]*") + " --checkpoint fast");
    }
}
