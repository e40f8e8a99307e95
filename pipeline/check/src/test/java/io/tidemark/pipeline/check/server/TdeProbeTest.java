package io.tidemark.pipeline.check.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.server.TdeProbe.Gaps;
import io.tidemark.pipeline.check.server.TdeProbe.Trigger;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TdeProbeTest {
    private static final Trigger FIRES = new Trigger("public", "");

    @Test
    void pgTde_isFine_withEncryptedWalAndWithout() {
        for (String encrypted : List.of("on", "off")) {
            assertThat(TdeProbe.loaded(loaded(encrypted).state()).verdict()).isEqualTo(Verdict.OK);
        }
        assertThat(TdeProbe.loaded(States.healthy().state()).text()).isEqualTo("not loaded");
    }

    /** After the setting was switched on, the server writes plain WAL until its restart. */
    @Test
    void walEncryptionThatWaitsForARestart_isAWarning() {
        States states = loaded("off");
        states.pendingRestart = Set.of("pg_tde.wal_encrypt");

        Finding finding = TdeProbe.loaded(states.state());

        assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
        assertThat(finding.text()).contains("still off until a restart");
    }

    @Test
    void databaseWhoseTriggersFire_isFine() {
        assertThat(TdeProbe.judged("app", new Gaps(List.of(FIRES, FIRES), 0, List.of())))
                .singleElement()
                .satisfies(finding -> assertThat(finding.verdict()).isEqualTo(Verdict.OK));
    }

    @Test
    void triggersThatDoNotFire_andTablesThatArePlainBecauseOfThat_areWarnings() {
        Trigger asleep = new Trigger("public", "ALTER EVENT TRIGGER pg_tde_ddl_end ENABLE ALWAYS;");

        List<Finding> findings =
                TdeProbe.judged("app", new Gaps(List.of(FIRES, asleep), 7, List.of("cards", "shop.orders", "people")));

        assertThat(findings).allMatch(finding -> finding.verdict() == Verdict.WARN);
        assertThat(findings.get(0).hint()).startsWith("ALTER EVENT TRIGGER pg_tde_ddl_end ENABLE ALWAYS;");
        assertThat(findings.get(1).text())
                .contains("7 tables of tde_heap NOT encrypted: cards, shop.orders, people, …");
    }

    @Test
    void fork_isNamed_andNotTakenForPgTdeWithoutEncryption() {
        Finding finding = TdeProbe.loaded(States.healthy()
                .with("shared_preload_libraries", "auto_explain, \"$libdir/open_pg_tde\"")
                .state());

        assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
        assertThat(finding.text()).contains("open_pg_tde");
    }

    @ParameterizedTest
    @CsvSource({
        "pg_tde 2.2.0, with which Tidemark was tested, pg_tde_rewind are unsafe",
        "pg_tde 2.1.2, tested only with, pg_tde_rewind are unsafe",
        "pg_tde 2.2.1, with which Tidemark was tested, is untested",
        "pg_tde 2.10, tested only with, is untested",
        "'', not known, pg_tde_rewind are unsafe"
    })
    void version_decidesOnTheAdvice(String version, String tested, String rewind) {
        List<Finding> findings = new TdeVersion(version).findings();

        assertThat(findings.get(0).text()).contains(version, tested);
        assertThat(findings.get(0).advice()).isNull();
        assertThat(findings.get(1).text()).contains(rewind);
    }

    private static States loaded(String walEncrypt) {
        return States.healthy().with("shared_preload_libraries", "pg_tde").with("pg_tde.wal_encrypt", walEncrypt);
    }
}
