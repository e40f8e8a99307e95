package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.setup.units.Systemctl;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Brings a lost host back with the two commands of its recovery sheet, and shows that the new host is protected as the old one was.
 * The cluster is called main, and the shell has {@code TIDEMARK_CONFIG} and the variables for psql.
 */
final class LostHost implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String SECRET = "secret-of-the-webhook";
    private static final Pattern RESTORE = Pattern.compile("(?m)^  tidemark restore (.*\\\\\n)+.*");

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final ScriptedHttp receiver;
    private final Supplier<Programs> programs;
    private final Path home;
    private final Path url;

    /** @param etc the directory of Tidemark's configuration, which is lost with the host */
    LostHost(Supplier<Programs> programs, Path home, Path etc) throws IOException {
        this.programs = programs;
        this.home = home;
        this.url = etc.resolve("webhook.url");
        this.receiver = new ScriptedHttp(call -> {
            calls.add(call.method() + " " + call.uri());
            return Reply.of(200, "ok");
        });
    }

    /** Returns the options of {@code setup} that give the first host its protection. */
    String protection() {
        return " --set 'cluster.main.backup.schedule=* * * * *' --set cluster.main.retention.keep-last=1"
                + " --set cluster.main.retention.grace=0s --set cluster.main.receive.in-daemon=true --set daemon.metrics=off"
                + " --set backup.checkpoint=fast --set notify.webhook=file:" + url + " --set notify.heartbeat=file:"
                + url;
    }

    void writeSecret() {
        must("umask 077; echo " + receiver.endpoint() + "/" + SECRET + " > " + url);
    }

    /** Returns the sheet's command for a drill, and that for the real case. */
    static List<String> restores(String sheet) {
        List<String> commands =
                RESTORE.matcher(sheet).results().map(MatchResult::group).toList();
        assertThat(commands).as(sheet).hasSize(2);
        return commands;
    }

    /** Returns the options that the sheet adds if pg_tde's keys are lost. */
    static String withoutKms(String sheet) {
        return line("--principal-key .*\\\\\n.*", sheet);
    }

    static String line(String pattern, String sheet) {
        return Pattern.compile("(?m)^  " + pattern)
                .matcher(sheet)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(sheet))
                .group();
    }

    /** Runs the second command. Other tests have servers on this host too, so this one is named. */
    void adopt(String sheet, String data) {
        String adopt = line("tidemark setup .*", sheet) + " --yes --data-directory " + data;
        assertThat(ended(2, adopt)).contains("notify.webhook: file:" + url, "--trust-saved yes");
        must("test ! -e $TIDEMARK_CONFIG");

        String said = must(adopt + " --trust-saved yes");

        assertThat(said)
                .contains(
                        "missing         " + url + ", for notify.webhook",
                        Systemctl.serviceCommand().orElse("tidemark daemon    #"))
                .doesNotContain(SECRET, "not adopted");
        assertThat(backups()).as("an adoption expires nothing").isEqualTo(2);
        assertThat(must("cat $TIDEMARK_CONFIG")).contains("format: 2").doesNotContain("recovery-key");
        writeSecret();
    }

    /** Starts the service, as root would, and waits for a scheduled backup, an expiry, streamed WAL and notifications. */
    void requireProtection() {
        calls.clear();
        programs.get().run(List.of("sh", "-c", "tidemark daemon stop"), home, LIMIT);
        Programs.Running service = programs.get().start(List.of("sh", "-c", "exec tidemark daemon"), home);
        try {
            for (int tries = 0; !calls.contains("GET /" + SECRET); tries++) {
                assertThat(tries).as("the service reports a scheduled backup").isLessThan(600);
                assertThat(service.endsWithin(Duration.ofMillis(500))).isFalse();
            }
            must("tidemark notify test");
            assertThat(calls).contains("POST /" + SECRET);
            assertThat(must("tidemark check --verbose"))
                    .contains("WAL is streamed through slot", "the service takes the scheduled backups");
        } finally {
            service.process().destroy();
            System.out.println(service.outcome(LIMIT).said());
        }
        assertThat(backups()).as("the older backups have expired").isEqualTo(1);
    }

    private long backups() {
        return Pattern.compile("(?m)^\\s*[0-9]{8}T[0-9]{6}Z-[0-9a-f]{6}\\b")
                .matcher(must("tidemark info"))
                .results()
                .count();
    }

    String must(String command) {
        return ended(0, command);
    }

    String ended(int exit, String command) {
        Programs.Outcome outcome = programs.get().run(List.of("sh", "-ec", command), home, LIMIT);
        System.out.println("$ " + command + "\n" + outcome.said());
        assertThat(outcome.exit()).as("%s%n%s", command, outcome.said()).isEqualTo(exit);
        return outcome.said();
    }

    @Override
    public void close() {
        receiver.close();
    }
}
