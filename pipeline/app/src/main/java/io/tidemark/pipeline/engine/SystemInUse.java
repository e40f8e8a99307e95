package io.tidemark.pipeline.engine;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitCleanUp;

import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.production.LocalSystem;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.control.Await;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds out which system runs as a cluster, or has last run in its data directory. */
public final class SystemInUse {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private SystemInUse() {}

    /**
     * Returns null if nothing shows it. After pg_upgrade, data-directory may still name the old cluster, which is stopped, while the new one
     * answers in its place. So the cluster's connection is asked if no server runs in the directory. Blocks.
     */
    public static @Nullable LocalSystem of(CommandContext context, ClusterSettings cluster) {
        LocalSystem local = LocalSystem.in(cluster.dataDirectory());
        String connection = cluster.connection();
        if (connection == null
                || cluster.dataDirectory() == null
                || local != null && local.lastRun().equals(Instant.MAX)) {
            return local;
        }
        return running(context, connection).orElse(local);
    }

    /** Returns the system of the server behind a connection string of the configuration; empty if it does not answer in time. */
    private static Optional<LocalSystem> running(CommandContext context, String conninfo) {
        try {
            return Await.within(PATIENCE, () -> Optional.of(identify(context, conninfo)), Optional::empty);
        } catch (TidemarkException silent) {
            return Optional.empty();
        }
    }

    private static LocalSystem identify(CommandContext context, String conninfo) {
        PostgresConnection session =
                await(context.postgres().connect(context.connection(conninfo), SessionMode.REPLICATION));
        try {
            return LocalSystem.running(
                    new SystemIdentifier(await(session.identifySystem()).systemIdentifier()),
                    session.server().majorVersion());
        } finally {
            awaitCleanUp(PATIENCE, session.close());
        }
    }
}
