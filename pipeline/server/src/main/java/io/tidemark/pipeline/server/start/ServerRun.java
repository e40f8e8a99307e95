package io.tidemark.pipeline.server.start;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.server.corrections.Corrections;
import io.tidemark.pipeline.server.start.ServerStart.Means;
import io.tidemark.pipeline.server.start.ServerStart.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs a restored server up to its target, and reports its state. Blocks.
 *
 * @param output where a server that serves clients writes its own output
 */
record ServerRun(StartRecord closed, ServerPreparation.Launch launch, Path output, Means means) {

    /**
     * @param wanted the corrections that this server gets if it needs them
     * @param first notes that come before all others
     */
    Outcome untilOpen(Set<Corrections.Kind> wanted, List<String> first) {
        ServerPreparation preparation = new ServerPreparation(closed, wanted, launch, means);
        Optional<ServerProcess> server = preparation.run();
        StartRecord done = preparation.record();
        List<String> notes = new ArrayList<>(first);
        notes.addAll(done.databases().notes());
        Path script = done.directory().resolve(Corrections.SCRIPT);
        if (done.order().lineage() == Destination.Lineage.COPY && Files.exists(script)) {
            notes.add("to connect the copy to production again: psql -p "
                    + server.map(ServerProcess::port).orElse("PORT") + " -d postgres -f " + ShellWord.of(script));
        }
        StartupCheck check = new StartupCheck(
                done, requireNonNull(done.recovered()), server.isPresent() ? output : launch.log(), notes);
        try {
            return server.map(running -> check.running(preparation.logins(running), means.proof(), null))
                    .orElseGet(check::stopped);
        } finally {
            if (done.databases().unchecked().isEmpty()
                    && !Thread.currentThread().isInterrupted()) {
                done.remove();
            }
        }
    }

    /** Nothing can be corrected in a server that is read-only. */
    Outcome untilPaused() {
        Logins logins = new Logins(
                ServerProcess.launch(requireNonNull(launch.forClients()), closed.directory(), launch.log()),
                means.access(),
                closed.commands().postgres());
        Recovered recovered = means.progress()
                .during(
                        "replay",
                        progress -> new RecoveryWatch(closed.course(), means.clock(), means.timer())
                                .follow(
                                        logins::server,
                                        server -> server.isReady() ? logins.paused() : Optional.empty(),
                                        progress));
        return new StartupCheck(closed, recovered, output, List.of())
                .running(
                        logins,
                        means.proof(),
                        closed.needed().isEmpty() ? null : closed.order().next());
    }
}
