package io.tidemark.pipeline.server.start;

import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.server.corrections.Corrections;
import io.tidemark.pipeline.server.corrections.NoLogin;
import io.tidemark.pipeline.server.start.ServerStart.Means;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The step between a restore and its first client: it works off a {@link StartRecord}. After a failure the server stays closed. One use. Blocks. */
final class ServerPreparation {
    private final Means means;
    private final Launch launch;
    private final Set<Corrections.Kind> wanted;
    private final RecoveryWatch watch;
    private StartRecord record;

    /**
     * How this run starts the server.
     *
     * @param forClients null if the server is left stopped
     * @param log gets the output of the command that starts the server
     */
    record Launch(@Nullable List<String> forClients, Path log) {}

    /** @param wanted the corrections that this server gets if it needs them */
    ServerPreparation(StartRecord record, Set<Corrections.Kind> wanted, Launch launch, Means means) {
        this.record = record;
        this.wanted = wanted;
        this.launch = launch;
        this.means = means;
        this.watch = new RecoveryWatch(record.course(), means.clock(), means.timer());
    }

    /** Returns the state that was stored last. */
    StartRecord record() {
        return record;
    }

    /** Returns the server, which is open; empty if it is right and stopped. */
    Optional<ServerProcess> run() {
        List<String> words = launch.forClients();
        if (record.admitsClients()) {
            return words == null && !RunningServer.runsIn(record.directory())
                    ? Optional.empty()
                    : Optional.of(reloaded(ServerProcess.running(
                            words == null ? List.of() : words, record.directory(), launch.log())));
        }
        if (words != null && record.needed().isEmpty() && !PrivateServer.runsIn(record.directory())) {
            record.signalRecovery();
            ServerProcess server = ServerProcess.running(words, record.directory(), launch.log());
            follow(server);
            if (!needsCorrections(server)) {
                record.openGate();
                server.reload();
                record = record.stored();
                return Optional.of(server);
            }
            record = record.needing(wanted).stored();
        }
        PrivateServer closed = PrivateServer.start(record, watch, launch.log());
        try {
            follow(closed.process());
            correct(closed.process());
            watch.shutDown(closed.process());
        } finally {
            closed.cleanUp();
        }
        record.openGate();
        if (record.databases().unchecked().isEmpty()) {
            record = record.needing(Set.of()).stored();
        }
        if (words == null) {
            return Optional.empty();
        }
        ServerProcess server = ServerProcess.launch(words, record.directory(), launch.log());
        watch.awaitReady(server);
        return Optional.of(server);
    }

    /** An earlier run may have ended between the gate and the reload. */
    private ServerProcess reloaded(ServerProcess server) {
        watch.awaitReady(server);
        server.reload();
        return server;
    }

    private void follow(ServerProcess server) {
        if (record.recovered() != null) {
            watch.awaitReady(server);
            return;
        }
        String byHand = "To use the server as it is, remove "
                + record.directory().resolve(UnfinishedRestore.DIRECTORY) + " before you start it";
        try {
            Recovered recovered = means.progress()
                    .during("replay", progress -> watch.follow(() -> server, any -> Optional.empty(), progress));
            record = record.with(recovered).stored();
        } catch (IntegrityFailed wrong) {
            throw new IntegrityFailed(
                    textOf(wrong), wrong.details(), remedyOf(wrong) + "It stays closed to clients. " + byHand);
        } catch (PostgresFailed failure) {
            throw new PostgresFailed(
                    textOf(failure),
                    remedyOf(failure) + "When the cause is gone, run the same command again. " + byHand,
                    null,
                    failure.details(),
                    failure);
        }
    }

    /** The recovered catalogs are a second source. Without a superuser's login, those of the backup and the WAL decide alone. */
    private boolean needsCorrections(ServerProcess server) {
        try {
            return !wanted.isEmpty()
                    && corrections(SuperuserSessions.withOwnRules(logins(server)))
                            .areNeeded();
        } catch (NoLogin refused) {
            return false;
        } catch (PostgresFailed doubt) {
            return true;
        }
    }

    private void correct(ServerProcess server) {
        try {
            Corrections corrections = corrections(SuperuserSessions.trusting(logins(server)));
            var unused = means.progress().during("indexes", progress -> {
                corrections.run(progress);
                return corrections;
            });
        } catch (IOException e) {
            throw closed(server, new PostgresFailed("its roles cannot be read: " + SystemWords.of(e), e));
        } catch (PostgresFailed failure) {
            throw closed(server, failure);
        } catch (NoLogin none) {
            throw closed(server, new PostgresFailed("no superuser can log in: " + none.getMessage()));
        }
    }

    private Corrections corrections(SuperuserSessions sessions) {
        return new Corrections(
                record.directory(),
                wanted,
                sessions,
                record.databases(),
                next -> record = record.with(next).stored());
    }

    Logins logins(ServerProcess server) {
        return new Logins(server, means.access(), record.commands().postgres());
    }

    private PostgresFailed closed(ServerProcess server, PostgresFailed why) {
        return new PostgresFailed(
                "the server has reached the target, and stays closed to clients: " + textOf(why),
                remedyOf(why)
                        + (server.isReady()
                                ? "A superuser gets in with: PGOPTIONS='" + Gate.PASS + "' psql -h "
                                        + ShellWord.of(server.socketDirectory()) + " -p " + server.port() + ". "
                                : "")
                        + "Then run the same command again, which only finishes this step. With --open-at-once, it leaves indexes and partitions as they are",
                why);
    }

    private static String textOf(TidemarkException failure) {
        return HintedMessage.read(String.valueOf(failure.getMessage())).text();
    }

    private static String remedyOf(TidemarkException failure) {
        return failure.hint().map(remedy -> remedy + ". ").orElse("");
    }
}
