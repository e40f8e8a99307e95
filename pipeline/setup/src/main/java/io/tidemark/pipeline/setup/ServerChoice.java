package io.tidemark.pipeline.setup;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.maintenance.init.InitOperation;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.ServerFacts;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the server that {@code setup} works for if a configuration exists. An upgraded server and a second one look alike, so the user
 * has to say which it is.
 *
 * @param chosen from {@code --cluster}
 * @param named from {@code --data-directory}
 * @param connection from {@code --connection}
 */
public record ServerChoice(
        Site site,
        @Nullable String chosen,
        Consumer<String> remarks,
        @Nullable Path named,
        @Nullable String connection) {
    /** Returns the server that the cluster has. */
    public LocalServer configured() {
        ClusterSettings cluster = site.configuration().cluster(chosen);
        Path data = cluster.dataDirectory();
        if (named != null && (data == null || !ServerSigns.isSame(named, data))) {
            requireUnknown(named);
            throw new RefusedForSafety(
                    site.effective().file().name() + " does not have the server in " + named,
                    "for a second server, give it a new name with --cluster NAME. If it replaces that of cluster "
                            + cluster.name() + ", as after a major upgrade, add --new-system");
        }
        if (data == null) {
            throw new RefusedForSafety(
                    site.effective().file().name() + " has no server for this cluster",
                    "set cluster." + cluster.name() + ".data-directory there");
        }
        if (Files.notExists(data)) {
            throw new UsageError(
                    data + " does not exist",
                    "if a major upgrade has replaced it, start the new server and add --new-system");
        }
        return LocalServer.find(data, connection == null ? cluster.connection() : connection);
    }

    /** Returns the server of a new cluster. */
    public LocalServer added() {
        Path data = named == null ? LocalServer.notIn(site.configuration()) : named;
        requireUnknown(data);
        return LocalServer.find(data, connection);
    }

    /** Returns the server that replaces the cluster's old one, and changes the settings that do not lead to it. */
    public LocalServer successor(ChangedConfiguration changed) {
        if (chosen == null && site.configuration().clusters().size() > 1) {
            throw new UsageError(
                    "several clusters are configured, and --new-system does not take the default",
                    "say which with --cluster");
        }
        ClusterSettings cluster = site.configuration().cluster(chosen);
        Path old = cluster.dataDirectory();
        boolean oldRuns = old != null && RunningServer.runsIn(old);
        Path data = named != null ? named : old != null && oldRuns ? old : LocalServer.notIn(site.configuration());
        if (old == null || !ServerSigns.isSame(data, old)) {
            requireUnknown(data);
            requireStopped(
                    cluster,
                    data,
                    "stop it first. To back up both, give the new one a name of its own: --cluster NAME, without --new-system");
            changed.set("data-directory", data.toString());
        }
        LocalServer server = LocalServer.find(data, connection);
        if (!new InitOperation(site, cluster).isDone()) {
            throw new RefusedForSafety(
                    "a repository of cluster " + cluster.name() + " is missing", "`tidemark check` says which");
        }
        if (isSet("rehearse.pg-bin")) {
            new ServerPrograms(null, data, "")
                    .ofOrigin()
                    .ifPresent(programs -> changed.set("rehearse.pg-bin", programs.toString()));
        }
        if (isSet("receive.connection")) {
            remarks.accept("cluster." + cluster.name()
                    + ".receive.connection stays as it is: change it if it names the old server");
        }
        String present = requireNonNullElse(cluster.connection(), "");
        Optional<ServerFacts> reached = reach(present, data);
        if (reached.isEmpty()) {
            changed.set("connection", server.connection());
        } else if (connection == null && "on".equals(reached.get().parameters().get("is_superuser"))) {
            return new LocalServer(data, present);
        }
        return server;
    }

    /** Refuses to give a cluster another data directory while its present server runs. */
    public static void requireStopped(ClusterSettings cluster, Path successor, String hint) {
        Path old = cluster.dataDirectory();
        if (old != null && !ServerSigns.isSame(old, successor) && RunningServer.runsIn(old)) {
            throw new RefusedForSafety(
                    "the server of cluster " + cluster.name() + " still runs in " + old
                            + ", and would get no more backups",
                    hint);
        }
    }

    private boolean isSet(String name) {
        String key = "cluster." + site.configuration().cluster(chosen).name() + "." + name;
        return site.effective().lines().stream().anyMatch(line -> line.key().equals(key));
    }

    /** Returns empty unless a connection string leads to the system in this directory. */
    private Optional<ServerFacts> reach(String conninfo, Path data) {
        try {
            PostgresConnection session = await(site.postgres().connect(site.connection(conninfo), SessionMode.SQL));
            try {
                String found = await(session.query("SELECT system_identifier FROM pg_catalog.pg_control_system()"))
                        .single()
                        .text(0);
                return DataDirectorySystem.read(data)
                        .filter(new SystemIdentifier(Long.parseLong(String.valueOf(found)))::equals)
                        .map(same -> session.server());
            } finally {
                awaitCleanUp(Duration.ofSeconds(5), session.close());
            }
        } catch (PostgresFailed unreachable) {
            return Optional.empty();
        }
    }

    private void requireUnknown(Path data) {
        LocalServer.clusterOf(data, site.configuration()).ifPresent(name -> {
            throw new RefusedForSafety(
                    "the server in " + data + " is cluster " + name, "run setup with --cluster " + name);
        });
    }
}
