package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.restore.directory.ParentDirectories;
import io.tidemark.pipeline.restore.replace.OldDirectory;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** The commands that Patroni runs. Each is a {@code restore} that takes Patroni's own arguments. */
@Command(
        name = "patroni",
        header = "Makes a replica or bootstraps a cluster, as Patroni's method.",
        description = "The methods with which Patroni makes a replica, or bootstraps its cluster, from a backup.",
        subcommands = {PatroniCommand.Replica.class, PatroniCommand.Bootstrap.class})
public final class PatroniCommand {
    /** What Patroni gives to both methods, and the options that a method may have in {@code patroni.yml}. */
    static final class Common {
        @Option(
                names = "--datadir",
                paramLabel = "DIR",
                required = true,
                description = "The data directory. Patroni passes it.")
        String directory = "";

        @Option(
                names = "--scope",
                paramLabel = "NAME",
                description = "Patroni passes it. It has no effect: --cluster names the cluster.")
        @Nullable
        String scope;

        @Option(
                names = "--repository",
                paramLabel = "R",
                description = "Restore from this repository only; may be repeated.")
        List<String> repositories = List.of();

        @Option(
                names = "--tablespace-map",
                paramLabel = "OLD=NEW",
                description = "The new location of a tablespace or of pg_wal; may be repeated.")
        List<String> tablespaces = List.of();

        @Mixin
        KeyOptions keys = new KeyOptions();

        /** Makes the parents of the data directory, as initdb and pg_basebackup do for Patroni's own methods. */
        RestoreCommand restore(CommandContext context) {
            ParentDirectories.of(context.workingDirectory().resolve(directory));
            RestoreCommand restore = new RestoreCommand();
            restore.isForPatroni = true;
            restore.asked.to = directory;
            restore.asked.tablespaces = tablespaces;
            restore.asked.keys = keys;
            restore.repositories = repositories;
            return restore;
        }
    }

    /** {@code patroni replica}: {@code restore --standby --delta}. Patroni sets the connection and the slot itself. */
    @Command(
            name = "replica",
            description =
                    "For create_replica_methods: restores a standby, over the old data directory if Patroni has left one.",
            footer = "tidemark patroni replica --datadir=/srv/pg --connstring='host=db1 user=replicator'")
    static final class Replica implements Verb {
        /** A server with pg_tde cannot start without its key server, so waiting for that costs nothing. */
        private static final Duration WAIT_FOR_KEYS = Duration.ofDays(1);

        private static final Duration BETWEEN_TRIES = Duration.ofSeconds(10);

        @Mixin
        Common common = new Common();

        @Option(
                names = "--connstring",
                paramLabel = "CONNINFO",
                description = "The leader, which is asked for its timeline; empty if there is none. Patroni passes it.")
        String leader = "";

        @Option(
                names = {"--role", "--keep_data", "--no_leader", "--no_master", "--no_params"},
                paramLabel = "VALUE",
                description = "Patroni passes its own keys on. They have no effect.")
        List<String> ignored = List.of();

        @Override
        public ExitCode run(CommandContext context) {
            RestoreCommand restore = common.restore(context);
            restore.asked.standby.standby = true;
            restore.asked.delta = true;
            restore.leader = leader;
            Instant until = context.clock().instant().plus(WAIT_FOR_KEYS);
            while (true) {
                try {
                    return restore.run(context);
                } catch (KeysFailed away) {
                    // If its method fails, Patroni deletes the directory.
                    // An old leader would then lose the WAL that only it has.
                    if (!away.isTransient()
                            || !OldDirectory.hasKeysOfPgTde(
                                    context.workingDirectory().resolve(common.directory))
                            || context.clock().instant().isAfter(until)) {
                        throw away;
                    }
                    context.console()
                            .err()
                            .println(
                                    "tidemark: waiting for the key server: " + Printable.of(ErrorText.inOneLine(away)));
                    awaitDone(Mono.delay(BETWEEN_TRIES, context.files()));
                }
            }
        }
    }

    /** {@code patroni bootstrap}: the recovery is over before Patroni starts the server, so no setting of Patroni can change the target. */
    @Command(
            name = "bootstrap",
            description =
                    "For bootstrap.method: restores the cluster, recovers to the target, and shuts down for Patroni.",
            footer = "tidemark patroni bootstrap --datadir=/srv/pg --time='2026-11-22 15:00:00+01'")
    static final class Bootstrap implements Verb {
        @Mixin
        Common common = new Common();

        @Mixin
        TargetOptions target = new TargetOptions();

        @Mixin
        KeyCreationOption creation = new KeyCreationOption();

        @Option(
                names = "--wal-from",
                paramLabel = "DIR",
                description = "The pg_wal of the old primary: recovery also replays the commits that only it has.")
        @Nullable
        String walFrom;

        @Option(
                names = "--pg-bin",
                paramLabel = "DIR",
                description = "The directory of PostgreSQL's programs, if they are not found.")
        @Nullable
        String programs;

        @Override
        public ExitCode run(CommandContext context) {
            RestoreCommand restore = common.restore(context);
            restore.asked.target = target;
            restore.asked.sameCluster = true;
            restore.asked.oldCluster.walFrom = walFrom;
            restore.creation = creation;
            restore.yes = true;
            restore.starting.start = true;
            restore.starting.briefly = true;
            restore.starting.programs = programs;
            return restore.run(context);
        }
    }
}
