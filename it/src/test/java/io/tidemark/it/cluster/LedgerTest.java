package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks the ledger itself: with a wrong ledger, every restore would look wrong, or none. */
@ExtendWith(TestEnvironment.Provided.class)
final class LedgerTest {
    private final TestEnvironment environment;

    LedgerTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void ledger_afterManyTransactions_matchesTheServer() throws Exception {
        Ledger ledger = new Ledger(17_003);
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer server = cluster.newServer(Map.of("archive_mode", "off"));
            server.start();
            try (Connection session = server.connect()) {
                ledger.create(session);
                Ledger.Commit last = ledger.write(session, 200);

                assertThat(Ledger.read(session)).isEqualTo(last.state());
                assertThat(ledger.stateAfter(199)).isNotEqualTo(last.state());
                IntegrityCheck.check(session);
            }
        }
    }

    @Test
    void integrityCheck_findsADamagedPage() throws Exception {
        Ledger ledger = new Ledger(17_004);
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer server = cluster.newServer(Map.of("archive_mode", "off"));
            server.start();
            String file;
            try (Connection session = server.connect()) {
                ledger.create(session);
                ledger.write(session, 100);
                file = Cluster.text(session, "SELECT pg_relation_filepath('account')");
            }
            server.stop();
            Damage.flipByte(server.dataDirectory().resolve(file), 8192 + 4000);
            server.start();
            try (Connection session = server.connect()) {
                assertThatThrownBy(() -> IntegrityCheck.check(session)).hasMessageContaining("invalid page");
            }
        }
    }
}
