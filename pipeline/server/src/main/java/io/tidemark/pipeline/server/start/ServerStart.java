package io.tidemark.pipeline.server.start;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.ServerSteps;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.host.HostNeeds;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.host.StartCommand;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.server.archiving.ArchiveProof;
import io.tidemark.pipeline.server.corrections.Corrections.Kind;
import io.tidemark.pipeline.server.corrections.DatabaseStates;
import io.tidemark.pipeline.server.corrections.NeededCorrections;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps clients out of a restored server until its corrections are done. With {@code --start}, it also starts the server with its own configuration, and waits for
 * its target. Without that, it runs the server only if something may have to be corrected.
 */
public final class ServerStart implements ServerSteps {
    private final StartCommand command;
    private final ServerPrograms programs;
    private final @Nullable Integer port;
    private final @Nullable Path log;
    private final Stay stay;
    private final Wishes wishes;

    /** Found before {@code --in-place} renames the directory that tells it. */
    private @Nullable Path program;

    /** Why this process cannot run the server; null if it can. */
    private @Nullable UsageError obstacle;

    /** Null unless the restore has left the server closed. */
    private @Nullable StartRecord record;

    /**
     * @param port null for the configured one, or for 5433 if the server is a copy
     * @param log null for {@code server.log} in the data directory
     */
    public ServerStart(
            StartCommand command,
            ServerPrograms programs,
            @Nullable Integer port,
            @Nullable Path log,
            Stay stay,
            Wishes wishes) {
        this.wishes = wishes;
        this.stay = stay;
        this.command = command;
        this.programs = programs;
        this.port = port;
        this.log = log;
    }

    /**
     * @param typed the command as the user has typed it
     * @param opensAtOnce whether the indexes stay unchecked
     * @param setsArchivingUpLater whether production cannot archive yet, because its host has no configuration
     */
    public record Wishes(OwnCommand typed, boolean opensAtOnce, boolean setsArchivingUpLater, Clock clock) {}

    /**
     * What a start works with.
     *
     * @param progress shows a step of this name while it runs
     */
    public record Means(Access access, ArchiveProof proof, Clock clock, Scheduler timer, Shown progress) {
        public static Means of(Site site, ClusterSettings cluster, Shown progress) {
            return new Means(
                    Access.of(site, cluster),
                    new ArchiveProof(
                            () -> site.configuration().repositories(List.of()).stream()
                                    .filter(RepositorySettings::required)
                                    .collect(Collectors.toMap(
                                            RepositorySettings::name,
                                            repository -> site.store(cluster, repository),
                                            (one, other) -> one,
                                            TreeMap::new)),
                            site.files()),
                    site.clock(),
                    site.files(),
                    progress);
        }
    }

    /** Shows the progress of steps. */
    public interface Shown {
        Shown NOT = new Shown() {
            @Override
            public <T> T during(String what, Function<Progress, T> steps) {
                return steps.apply(Progress.silent());
            }
        };

        <T> T during(String what, Function<Progress, T> steps);
    }

    /** How long the server runs. */
    public enum Stay {
        RUNNING,
        /** Nobody can connect to it, and it is shut down when it has been promoted. Another program starts it then. */
        UNTIL_PROMOTED,
        /** The same, but only if something may have to be corrected. Otherwise the user's own start recovers it. */
        ONLY_TO_CORRECT
    }

    /**
     * A server that has reached its target.
     *
     * @param usableDatabases those that were tried, and work
     * @param notes what was not checked, and what is different from the origin
     * @param port null if the server is stopped
     * @param archiving null unless the server runs in its origin's place
     * @param start the command that starts a stopped server
     * @param resume the command that ends a pause; null if SQL does
     */
    public record Started(
            @Json.Inline Recovered recovered,
            @Json.IfPresent @Nullable Integer port,
            Path log,
            List<String> usableDatabases,
            @Message List<String> notes,
            @Json.IfPresent ArchiveProof.@Nullable Archiving archiving,
            @Json.IfPresent @Nullable String start,
            @Json.IfPresent @Message @Nullable String resume) {}

    /** @param fault what the command ends with, after it has reported the start; null if all is well */
    public record Outcome(Started started, @Nullable PostgresFailed fault) {
        public void requireNoFault() {
            if (fault != null) {
                throw fault;
            }
        }
    }

    @Override
    public boolean startsServer() {
        return stay != Stay.ONLY_TO_CORRECT;
    }

    @Override
    public void requirePossible(RestorePlan plan) {
        int postgres = plan.draft().backup().cluster().postgres();
        boolean isDebians = command.debian(plan.directory()).isPresent();
        try {
            ServerProcess.requireUnprivileged();
            program = programs.server(postgres);
            if (!plan.hasConfiguration()
                    && ServerCommands.configuration(plan, command).isEmpty()) {
                throw new UsageError(
                        "the backup has no postgresql.conf, and none is known for '" + plan.directory() + "'",
                        "add --with-config. Or restore without --start, and start the server with its configuration");
            }
        } catch (UsageError cannotRun) {
            obstacle = cannotRun;
        }
        if (!startsServer()) {
            return;
        }
        ServerProcess.requireUnprivileged();
        if (obstacle != null && (!isDebians || stay != Stay.RUNNING)) {
            throw obstacle;
        }
        Path parent = log == null ? null : log.getParent();
        if (log != null
                && (Files.isDirectory(log) || !Files.isWritable(Files.exists(log) || parent == null ? log : parent))
                && !plan.directory().equals(parent)) {
            throw new UsageError("--log '" + log + "' cannot be written");
        }
        if (isDebians && port != null) {
            throw new UsageError("--port has no meaning here: '" + plan.directory() + "' is started by "
                    + String.join(" ", command.debian(plan.directory()).orElseThrow()));
        }
        ConfigurationPlan.Debian planned = plan.config().debian();
        if (planned != null && port != null) {
            throw new UsageError(
                    "--port has no meaning here: '" + plan.directory()
                            + "' becomes one of Debian's clusters, which pg_ctlcluster starts on port "
                            + planned.port(),
                    "leave --port out. To change the port, restore without --start and edit "
                            + plan.config().settingsFile());
        }
        // A cluster that is replaced may still run, and have the port.
        if (plan.request().destination().onto() == Destination.Onto.NOTHING && planned == null) {
            port(plan).ifPresent(ServerStart::requireFree);
        }
    }

    @Override
    public Optional<Integer> port(RestorePlan plan) {
        boolean isCopy = plan.request().destination().needsOtherPort()
                && command.debian(plan.directory()).isEmpty();
        return Optional.ofNullable(port)
                .or(() -> isCopy ? Optional.of(ServerCommands.PORT_OF_COPIES) : Optional.empty());
    }

    private static void requireFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            probe.setReuseAddress(true);
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "the restored server cannot listen on port " + port + ": " + SystemWords.of(e),
                    "give it another one: --port N",
                    e);
        }
    }

    @Override
    public List<String> prepareFirstStart(RestorePlan plan) {
        Destination destination = plan.request().destination();
        Set<Kind> wanted = wanted(destination.lineage());
        // The catalogs of an instant recovery can be read only after the mount.
        NeededCorrections needed = destination.instant() == null ? neededBy(plan) : NeededCorrections.ofDoubt(wanted);
        Map<Kind, String> reasons = needed.all();
        List<String> notes = new ArrayList<>();
        if (obstacle != null && needed.found().isEmpty() && !startsServer()) {
            // The server may well run on another host, or in another container.
            if (!reasons.isEmpty()) {
                notes.add("not checked, because PostgreSQL cannot be run here: "
                        + String.join("; ", new LinkedHashSet<>(reasons.values())));
            }
            reasons = Map.of();
        }
        boolean promotes = destination.action() == Destination.Action.PROMOTE;
        if (reasons.isEmpty() && !startsServer()) {
            return notes;
        }
        record = new StartRecord(
                new StartRecord.Order(
                        StartRecord.digest(wishes.typed()),
                        promotes ? again() : resume(),
                        wishes.clock().instant().truncatedTo(ChronoUnit.SECONDS),
                        destination.lineage(),
                        destination.action(),
                        !wishes.setsArchivingUpLater()
                                && !plan.settings().contains(new ServerSetting("archive_mode", "off")),
                        HostNeeds.ofOrigin(plan)),
                ServerCommands.of(plan, command, program),
                Course.of(plan),
                Set.copyOf(reasons.keySet()),
                null,
                DatabaseStates.atFirst(plan.databases().leftOut().keySet()));
        String because = String.join("; ", new LinkedHashSet<>(reasons.values()));
        if (promotes) {
            record.stored().closeGate(reasons.isEmpty() ? Gate.NO_LOGINS : Gate.NO_LOGINS_OR_WORKERS);
            if (!startsServer() && obstacle == null) {
                notes.add("the restore runs the recovery itself, and checks the server before any client comes: "
                        + because);
            }
        } else if (!reasons.isEmpty()) {
            record.stored().closeGate(Gate.READ_ONLY);
            notes.add("the server cannot be corrected before its promotion: " + because
                    + ". Until then, indexes on text may miss rows, and dblink reaches other servers. It stays read-only until you run "
                    + resume());
        }
        return notes;
    }

    private Set<Kind> wanted(Destination.Lineage lineage) {
        Set<Kind> kinds = EnumSet.allOf(Kind.class);
        kinds.removeIf(kind -> kind == Kind.COLLATIONS ? wishes.opensAtOnce() : lineage != Destination.Lineage.COPY);
        return kinds;
    }

    private NeededCorrections neededBy(RestorePlan plan) {
        return NeededCorrections.of(
                plan, wanted(plan.request().destination().lineage()), program == null ? null : program.getParent());
    }

    private String again() {
        return wishes.typed().canBeShown() ? wishes.typed().offer(List.of()) : "the same restore again";
    }

    private String resume() {
        return wishes.typed().canBeShown()
                ? wishes.typed().offer(List.of(new OwnCommand.Option("--action", "promote")))
                : again() + " with --action promote";
    }

    /**
     * Goes on after a restore has been carried out. Returns when the server has reached the target and is right; empty if nothing has to be run.
     *
     * @throws PostgresFailed also if one of its databases cannot be used. The server is open then, for the sake of the others
     */
    public Optional<Outcome> run(RestorePlan plan, Means means) {
        StartRecord closed = record;
        Destination destination = plan.request().destination();
        if (closed == null || (destination.action() != Destination.Action.PROMOTE && !startsServer())) {
            return Optional.empty();
        }
        if (destination.instant() != null && neededBy(plan).all().isEmpty()) {
            closed = closed.needing(Set.of());
            if (destination.action() == Destination.Action.PROMOTE) {
                closed.stored().closeGate(Gate.NO_LOGINS);
            } else {
                closed.remove();
            }
        }
        return Optional.of(
                destination.action() == Destination.Action.PROMOTE
                        ? open(closed, means, List.of())
                        : runOf(closed, means).untilPaused());
    }

    /**
     * Finishes an earlier run of the same command; empty if there is none. Over a server that is stopped, a restore in place begins anew instead, because its
     * target may be another one by now. Only the end of a pause goes on there too.
     */
    public Optional<Outcome> finishEarlierRun(Destination destination, Means means) {
        StartRecord earlier = StartRecord.in(destination.directory())
                .filter(one -> !wishes.typed().words().isEmpty() && destination.action() == Destination.Action.PROMOTE)
                .filter(one -> one.order().command().equals(StartRecord.digest(wishes.typed())))
                .filter(one -> destination.onto() == Destination.Onto.NOTHING
                        || one.order().action() != Destination.Action.PROMOTE
                        || RunningServer.runsIn(one.directory()))
                .orElse(null);
        if (earlier == null) {
            return Optional.empty();
        }
        ServerProcess.requireUnprivileged();
        if (new FillingDirectory(earlier.directory()).exists()
                && !Files.isDirectory(earlier.directory().resolve("base"))) {
            throw new RefusedForSafety(
                    "the files of the instant recovery in '" + earlier.directory() + "' are not mounted",
                    "run " + ShownCommand.of("filling", "--continue", earlier.directory())
                            + ", and then this command again");
        }
        ServerCommands commands = earlier.commands();
        if (commands.program() == null || programs.chosen() != null) {
            commands = commands.with(programs.server(commands.postgres()));
        }
        String note = "this run has only finished the restore of "
                + HostTime.seconds(earlier.order().time());
        return Optional.of(open(earlier.with(commands).promoting(), means, List.of(note)));
    }

    private Outcome open(StartRecord closed, Means means, List<String> first) {
        if (obstacle != null && !closed.needed().isEmpty()) {
            throw new PostgresFailed(
                    "the files are restored, but the server stays closed to clients: it needs corrections, and "
                            + HintedMessage.read(String.valueOf(obstacle.getMessage()))
                                    .text(),
                    (program == null
                                    ? obstacle.hint().orElse("") + ". Then run the same command again"
                                    : "restore again, with --with-config and --delta")
                            + ". To use the server unchecked, remove "
                            + closed.directory().resolve(UnfinishedRestore.DIRECTORY),
                    obstacle);
        }
        return runOf(closed, means).untilOpen(wanted(closed.order().lineage()), first);
    }

    private ServerRun runOf(StartRecord closed, Means means) {
        Path file = log == null ? closed.directory().resolve("server.log") : log;
        return new ServerRun(
                closed,
                new ServerPreparation.Launch(
                        stay == Stay.RUNNING ? closed.commands().forClients(port, log) : null, file),
                log == null ? command.debianLog(closed.directory()).orElse(file) : file,
                means);
    }
}
