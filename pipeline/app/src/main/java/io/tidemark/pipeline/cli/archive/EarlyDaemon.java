package io.tidemark.pipeline.cli.archive;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.daemon.BackgroundStart;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Lets the daemon fetch the first segments while a restore writes its files. That daemon is mostly the restore's own process; otherwise one is
 * started. If anything fails here, the server's first call does the same work.
 */
public final class EarlyDaemon {
    /** Comes after the words of archive-get in such a call, and before the system, the segment size and the major version. */
    public static final String FETCH_AHEAD = "--fetch-ahead";

    private EarlyDaemon() {}

    /** Returns at once. */
    public static void start(CommandContext context, RestorePlan plan) {
        var unused = sequential(() -> startAndAsk(context, plan))
                .doOnError(why -> BackgroundStart.reportFailure(context.site().events(), why))
                .onErrorComplete()
                .subscribe();
    }

    private static boolean startAndAsk(CommandContext context, RestorePlan plan) {
        DaemonRules rules = context.configuration().daemon();
        if (rules.start() == DaemonRules.Start.NEVER
                || plan.draft().wal().through() == null
                || plan.request().destination().becomes() != null) {
            return false;
        }
        String command = plan.settings().stream()
                .filter(one -> one.name().equals("restore_command"))
                .findFirst()
                .orElseThrow()
                .value();
        List<String> words = ShellLine.parse(command.replace("%%", "%")).words();
        List<String> call = new ArrayList<>(words.subList(1, words.lastIndexOf("%f")));
        call.addAll(
                List.of(plan.draft().wal().first().toString(), plan.directory().toString()));
        NextCall next = new NextCall(context);
        BackgroundStart daemon =
                next.daemon(HandParser.archiveGet(call.toArray(String[]::new)).options());
        daemon.start(rules, null);
        // Beside a restore, the daemon starts more slowly, and nobody waits for this thread.
        while (!daemon.awaitAnswer(context.files()) && daemon.isOnItsWay()) {
            awaitDone(Mono.delay(Duration.ofMillis(100), context.files()));
        }
        ClusterFacts cluster = plan.draft().backup().cluster();
        call.addAll(List.of(
                FETCH_AHEAD,
                cluster.systemIdentifier().toString(),
                Integer.toString(cluster.segmentSize().bytes()),
                Integer.toString(cluster.postgres())));
        return HandOver.through(next.client(), call).isPresent();
    }

    /** Returns the data directory as the end of such a call describes it. It has no control file yet. */
    public static Origin origin(Path directory, List<String> words) {
        return new Origin(
                directory,
                SystemIdentifier.parse(words.get(1)),
                new WalSegmentSize(Integer.parseInt(words.get(2))),
                Integer.parseInt(words.get(3)));
    }
}
