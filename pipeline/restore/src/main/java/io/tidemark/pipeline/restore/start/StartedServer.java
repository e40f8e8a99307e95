package io.tidemark.pipeline.restore.start;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.restore.archiving.ArchiveProof;
import io.tidemark.pipeline.restore.opening.Corrections;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.start.ServerStart.Means;
import io.tidemark.pipeline.restore.start.ServerStart.Outcome;
import io.tidemark.pipeline.restore.start.ServerStart.Started;
import io.tidemark.pipeline.restore.start.ServerStart.Stay;
import io.tidemark.pipeline.restore.start.ServerStart.Wishes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes a restored server from its start to its first client, and tries its databases and its archiving. One use. Blocks. */
final class StartedServer {
    private final StartRecord start;
    private final Means means;
    private final Wishes wishes;
    private final Stay stay;
    private final RecoveryWatch watch;
    private final AtomicReference<ServerProcess> started = new AtomicReference<>();

    StartedServer(StartRecord start, Means means, Wishes wishes, Stay stay) {
        this.start = start;
        this.means = means;
        this.wishes = wishes;
        this.stay = stay;
        this.watch = new RecoveryWatch(start.course(), means.clock(), means.timer());
    }

    /** Nothing can be corrected in a server that is read-only. */
    Outcome untilPaused(RestorePlan plan) {
        Recovered recovered =
                follow(server -> server.isReady() ? new Logins(server, means.access()).paused() : Optional.empty());
        return tried(plan, requireNonNull(started.get()), recovered, List.of());
    }

    /** @param plan null if another process has made it */
    Outcome untilOpen(@Nullable RestorePlan plan) {
        Recovered recovered;
        try {
            recovered = follow(server -> Optional.empty());
        } catch (TidemarkException failure) {
            // The same command must plan again, and a person may want to start the server by hand.
            start.open();
            start.remove();
            throw failure;
        }
        Set<Corrections.Kind> kinds = EnumSet.allOf(Corrections.Kind.class);
        kinds.removeIf(kind ->
                kind == Corrections.Kind.INDEXES ? wishes.opensAtOnce() : start.lineage() != Destination.Lineage.COPY);
        ClosedServer closed = new ClosedServer(start, requireNonNull(started.get()), watch, means.access());
        List<String> notes = means.progress()
                .during("indexes", progress -> closed.open(new Corrections(start.directory(), kinds, progress)));
        start.remove();
        ServerProcess server = closed.server();
        Path script = start.directory().resolve(Corrections.SCRIPT);
        if (kinds.contains(Corrections.Kind.DISCONNECT) && Files.exists(script)) {
            notes.add("to connect the copy's foreign servers and subscriptions to production again: psql -p "
                    + server.port() + " -d postgres -f " + ShellWord.of(script));
        }
        if (stay == Stay.RUNNING) {
            return tried(plan, server, recovered, notes);
        }
        int port = port(server);
        watch.shutDown(server);
        return new Outcome(new Started(recovered, port, start.output(), List.of(), notes, null), null);
    }

    private Recovered follow(RecoveryWatch.Look look) {
        return means.progress()
                .during(
                        "replay",
                        progress -> watch.follow(
                                () -> started.updateAndGet(
                                        none -> ServerProcess.running(start.words(), start.directory(), start.log())),
                                look,
                                progress));
    }

    private int port(ServerProcess server) {
        String number = server.port();
        if (number.isEmpty()) {
            throw new PostgresFailed(
                    "PostgreSQL has reached the target, and has ended since then", "its log is " + start.output());
        }
        return Integer.parseInt(number);
    }

    private Outcome tried(
            @Nullable RestorePlan plan, ServerProcess server, Recovered recovered, List<String> corrected) {
        int port = port(server);
        Logins logins = new Logins(server, means.access());
        DatabaseTrial.Outcome tried = plan == null
                ? new DatabaseTrial.Outcome(List.of(), Map.of(), List.of())
                : new DatabaseTrial(plan, logins.all(), DatabaseTrial.Purpose.SERVICE)
                        .run(logins.firstDatabases().stream()
                                .filter(database -> !plan.databases().leftOut().containsValue(database))
                                .toList());
        List<String> notes =
                Stream.concat(corrected.stream(), tried.notes().stream()).toList();
        ArchiveProof.Archiving archiving = start.lineage() == Destination.Lineage.SAME_CLUSTER
                ? means.proof().of(start.directory(), recovered.timeline(), logins.failures())
                : null;
        String warning = archiving == null || archiving.state() == ArchiveProof.State.WORKS ? null : archiving.text();
        if (!tried.unusable().isEmpty()) {
            List<String> details = new ArrayList<>();
            tried.unusable().forEach((database, why) -> details.add("database " + database + ": " + why));
            notes.forEach(note -> details.add("note: " + note));
            Optional.ofNullable(warning).ifPresent(text -> details.add("warning: " + text));
            throw new PostgresFailed(
                    "the server has reached the target and runs on port " + port + ", but "
                            + Plural.of(tried.unusable().size(), "database") + " cannot be used: "
                            + LostState.named(tried.unusable().keySet()),
                    "if a locale or a library is missing, install it and restart the server; no new restore is needed. Its log is "
                            + start.output(),
                    null,
                    details,
                    null);
        }
        return new Outcome(
                new Started(recovered, port, start.output(), tried.usable(), notes, archiving),
                warning != null && start.mustArchive() && recovered.timeline() != null
                        ? new PostgresFailed(
                                "the server has reached the target and runs on port " + port
                                        + ", but nothing shows that it archives",
                                "no new restore is needed. `tidemark check` says what to change")
                        : null);
    }
}
