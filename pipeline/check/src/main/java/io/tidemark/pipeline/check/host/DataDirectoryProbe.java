package io.tidemark.pipeline.check.host;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.ClusterIdentity;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Checks whether the configured data directory belongs to the server, who owns it, and whether its configuration files would
 * prevent the next start.
 *
 * @param principals finds the principal keys of pg_tde
 * @param keyServices KMIP servers that may know more about these keys
 * @param user the operating system user of this process
 */
public record DataDirectoryProbe(
        ClusterSettings cluster,
        Mono<ServerState> server,
        PrincipalKeys principals,
        List<KmipService> keyServices,
        String user,
        Clock clock,
        Scheduler files)
        implements Probe {

    @Override
    public void examine(ProbeReport report) {
        Path directory = cluster.dataDirectory();
        if (directory == null) {
            report.skip("none is configured");
            return;
        }
        ServerState state = Probe.known(server).orElse(null);
        look(report, directory, state);
        new TdeFindings(
                        cluster,
                        principals,
                        keyServices,
                        HostFiles.at("/dev/shm"),
                        new KeysInMemory(HostFiles.at("/proc")),
                        clock,
                        files)
                .examine(directory, state, report::add);
    }

    private void look(ProbeReport report, Path directory, @Nullable ServerState state) {
        try {
            ClusterIdentity known = ClusterIdentity.read(directory);
            sameSystem(directory, known, state, report);
            ownFile(directory, report);
            configuration(directory, state, report);
        } catch (NoSuchFileException none) {
            report.fail(
                    FailureKind.USAGE,
                    directory + " is not a data directory: it has no " + PgControl.PATH,
                    "cluster." + cluster.name() + ".data-directory: what SHOW data_directory says");
        } catch (IOException failure) {
            report.fail(
                    FailureKind.USAGE,
                    directory + " cannot be read: " + SystemWords.of(failure),
                    "run check as the server's operating system user, as PostgreSQL runs archive_command");
        } catch (TidemarkException refused) {
            report.fail(refused);
        }
    }

    private void sameSystem(Path directory, ClusterIdentity known, @Nullable ServerState state, ProbeReport report) {
        String ours = Long.toUnsignedString(known.systemIdentifier());
        Long served = state == null ? null : state.systemIdentifier();
        if (state != null && served != null && served != known.systemIdentifier()) {
            report.fail(
                    FailureKind.INTEGRITY,
                    directory + " belongs to system " + ours + ", but the server at " + state.where() + " to system "
                            + Long.toUnsignedString(served),
                    "connection and data-directory of cluster." + cluster.name() + " must refer to the same cluster");
            return;
        }
        String said = state == null ? null : state.setting("data_directory").orElse(null);
        if (said != null && isElsewhere(directory, Path.of(said))) {
            report.warn(
                    "the server's data directory is " + said + ", but the configuration names " + directory
                            + ", of the same system",
                    "cluster." + cluster.name() + ".data-directory: " + said);
            return;
        }
        report.ok(directory + " of system " + ours + (served == null ? "" : ", the server's own"));
    }

    /** The server may be on another host. Then its path means nothing here. */
    private static boolean isElsewhere(Path configured, Path said) {
        try {
            return Files.isDirectory(said) && !Files.isSameFile(configured, said);
        } catch (IOException unknown) {
            return false;
        }
    }

    private void ownFile(Path directory, ProbeReport report) throws IOException {
        String owner = Files.getOwner(directory).getName();
        if (!owner.equals(user)) {
            report.warn(
                    "it belongs to " + owner + ", and check runs as " + user
                            + ": so check cannot tell whether PostgreSQL can run Tidemark",
                    "run `tidemark check` as " + owner
                            + ", the user that runs archive_command; root puts this before it: runuser -u "
                            + ShellWord.of(owner) + " --");
        }
    }

    private void configuration(Path directory, @Nullable ServerState state, ProbeReport report) throws IOException {
        if (Files.exists(directory.resolve("recovery.conf"))) {
            report.fail(
                    FailureKind.USAGE,
                    directory + " has a recovery.conf: no server from PostgreSQL 12 on starts with it",
                    "move its settings into postgresql.conf and make standby.signal (with standby_mode = on) or recovery.signal"
                            + " first, then rename it: without such a file a standby starts as a second primary");
        }
        int major = state == null ? 0 : state.majorVersion();
        String main = state == null ? null : state.setting("config_file").orElse(null);
        List<Path> paths = List.of(
                main == null ? directory.resolve("postgresql.conf") : Path.of(main),
                directory.resolve("postgresql.auto.conf"));
        boolean recovers =
                Files.exists(directory.resolve("recovery.signal")) || Files.exists(directory.resolve("standby.signal"));
        for (Path file : paths) {
            ServerConfiguration read = ServerConfiguration.read(file);
            ServerFiles.judged("settings", read, major).forEach(report::add);
            if (!recovers) {
                LeftTarget.judged("settings", read).forEach(report::add);
            }
        }
    }
}
