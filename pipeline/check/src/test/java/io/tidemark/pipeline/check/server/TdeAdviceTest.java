package io.tidemark.pipeline.check.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.server.TdeAdvice.Database;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TdeAdviceTest {
    private static final Database WITHOUT_TABLES = new Database("postgres", 0, /* enforces= */ false, 5);

    private static States server(String walEncrypt) {
        return States.healthy().with("pg_tde.wal_encrypt", walEncrypt);
    }

    @Test
    void encryptedTables_withPlainWal_getEachAdvice() {
        List<Finding> findings = TdeAdvice.of(
                server("off").state(), List.of(WITHOUT_TABLES, new Database("Shop", 2, /* enforces= */ false, 7)));

        assertThat(findings)
                .allMatch(finding ->
                        finding.verdict() == Verdict.OK && finding.text().endsWith("in database Shop"))
                .extracting(Finding::advice)
                .containsExactly(Advice.PLAIN_WAL, Advice.ENFORCE_ENCRYPTION, Advice.TEMPORARY_FILES);
        assertThat(findings.get(1).hint()).startsWith("ALTER DATABASE \"Shop\" SET");
        assertThat(findings.get(2).text()).contains("7 such files");
    }

    @Test
    void settingsThatAreOn_orWaitForARestart_getNoAdvice() {
        List<Database> strict = List.of(new Database("shop", 2, /* enforces= */ true, 0));
        States pending = server("off");
        pending.pendingRestart = Set.of("pg_tde.wal_encrypt");

        for (States states : List.of(server("on"), pending)) {
            assertThat(TdeAdvice.of(states.state(), strict))
                    .extracting(Finding::advice)
                    .containsExactly(Advice.TEMPORARY_FILES);
        }
    }

    @Test
    void serverWithoutEncryptedTables_getsNoAdvice() {
        assertThat(TdeAdvice.of(server("off").state(), List.of(WITHOUT_TABLES))).isEmpty();
    }
}
