package io.tidemark.pipeline.cli.check;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.setup.units.Systemctl;
import java.nio.file.Files;
import java.nio.file.Path;
import reactor.core.publisher.Mono;

/**
 * Says whether PostgreSQL's commands are answered by a daemon, or start Java for each batch of segments.
 *
 * @param client the program that asks the daemon
 * @param status what {@code daemon status --json} prints; empty if this user has no daemon
 */
record DaemonProbe(DaemonRules rules, Path client, Mono<String> status) implements Probe {
    private static final String SLOW =
            ": each batch of segments starts Java, which makes archiving and recovery slower";

    @Override
    public void examine(ProbeReport report) {
        if (!Files.isExecutable(client)) {
            report.warn(
                    "there is no " + client + SLOW,
                    "install a package of Tidemark, or build it where there is a C compiler");
            return;
        }
        String said = Probe.known(status).orElse(null);
        if (said != null) {
            calls(JsonParser.parseString(said).getAsJsonObject().getAsJsonObject("calls"), report);
        } else if (rules.start() == DaemonRules.Start.NEVER) {
            report.warn(
                    "no daemon of this user answers, and daemon.start is never" + SLOW,
                    Systemctl.serviceAdvice() + ", or leave daemon.start at auto");
        } else {
            report.ok("none runs now; the next archive-push or archive-get starts one");
        }
    }

    private static void calls(JsonObject calls, ProbeReport report) {
        long declined = calls.get("declined").getAsLong();
        long done = calls.get("done").getAsLong();
        // A few calls are declined in each update.
        if (declined > 2 && declined > done / 10) {
            report.warn(
                    "it has left " + Plural.of(declined, "call") + " to the command ("
                            + Printable.of(String.join(
                                    "; ",
                                    calls.getAsJsonObject("declinedBecause").keySet())) + ")" + SLOW,
                    "name credentials by file:, or give the daemon the same installation, environment and mounts as PostgreSQL");
        } else {
            report.ok("it runs, and has answered " + Plural.of(done, "call"));
        }
    }
}
