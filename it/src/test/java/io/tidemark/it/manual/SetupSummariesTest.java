package io.tidemark.it.manual;

import static io.tidemark.it.manual.ManualHost.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.manual.ManualHost.Layout;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code setup} offers WAL summaries, and changes nothing for those who do not ask for them. */
@ExtendWith(TestEnvironment.Provided.class)
final class SetupSummariesTest {
    private static final String AGAIN = "tidemark setup --data-directory " + DATA;
    private static final String SETUP = AGAIN + " --repository /backup/tidemark";
    private static final String FILE = "/etc/tidemark/tidemark.yaml";
    private static final String SUMMARIZER =
            "SELECT count(*) FROM pg_file_settings WHERE name = 'summarize_wal' AND setting = 'on'";

    @Test
    void summaries_areOffered_andSetUpOnlyOnRequest(TestEnvironment environment) throws IOException {
        try (ManualHost host = new ManualHost(environment, Layout.PLAIN)) {
            host.run("install -d -m 0700 -o postgres /etc/tidemark /backup/tidemark", "as root");
            host.createCluster("fsync = off\n");

            assertThat(host.run(SETUP + " --dry-run").output()).contains("add --summaries", "do not notice");
            assertThat(host.run(SETUP + " --dry-run --summaries").output())
                    .contains("summarize_wal = 'on'")
                    .doesNotContain("offer");
            assertThat(host.attempt("printf '\\ny\\n' | " + SETUP, Map.of()).exit())
                    .isEqualTo(2);
            assertThat(host.run(SETUP + " --yes --recovery-key /run").output()).doesNotContain("summar");
            requireDefault(host);
            Programs.Outcome refused = host.attempt(AGAIN + " --summaries --yes", Map.of());
            assertThat(refused.exit()).isEqualTo(2);
            assertThat(refused.errors()).containsPattern("config set .*backup.changes=summaries");
            host.run("tidemark config set backup.changes=summaries && " + AGAIN);
            assertThat(host.ask("postgres", SUMMARIZER)).isEqualTo("0");
            host.run(AGAIN + " --summaries --yes");
            assertThat(host.ask("postgres", SUMMARIZER)).isEqualTo("1");
            host.ask("postgres", "ALTER SYSTEM RESET summarize_wal");
            host.await("postgres", "SELECT pg_reload_conf() AND current_setting('summarize_wal') = 'off'", "t");

            assertThat(atATerminal(host, environment, "y")).contains("Set this up? [y/N] ", "answer \"summaries\"");
            requireDefault(host);

            assertThat(atATerminal(host, environment, "summaries")).contains("summarize_wal = 'on'");
            host.run("pg_ctl restart -l /run/server.log -D " + DATA);
            host.run(AGAIN);
            host.ask("postgres", "CREATE TABLE later AS SELECT 1");
            assertThat(host.run("tidemark backup --checkpoint fast --json").output())
                    .contains("\"changes\":\"summaries\"");
        }
    }

    private static void requireDefault(ManualHost host) {
        assertThat(host.path(FILE)).content().doesNotContain("changes");
        assertThat(host.ask("postgres", SUMMARIZER)).isEqualTo("0");
    }

    /** Begins anew, and types the answers to both questions ahead. */
    private static String atATerminal(ManualHost host, TestEnvironment environment, String answer) {
        host.run("rm -r /etc/tidemark/* /backup/tidemark/* /run/recovery.key*");
        Programs.Outcome outcome = host.attempt(
                "printf '/run\\n" + answer + "\\n' | script -qec '" + SETUP + "' /dev/null", environment.realJava());
        System.out.println(outcome.said());
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome.output();
    }
}
