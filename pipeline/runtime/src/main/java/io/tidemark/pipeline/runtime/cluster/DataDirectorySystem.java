package io.tidemark.pipeline.runtime.cluster;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.ClusterIdentity;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds out which system a data directory has, or which one runs in its place. */
public final class DataDirectorySystem {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private DataDirectorySystem() {}

    /** Returns the system identifier; empty if initdb has not run yet. Blocks. */
    public static Optional<SystemIdentifier> read(Path dataDirectory) {
        try {
            return Optional.of(
                    new SystemIdentifier(ClusterIdentity.read(dataDirectory).systemIdentifier()));
        } catch (NoSuchFileException noCluster) {
            return Optional.empty();
        } catch (IOException failure) {
            throw new StoreFailed("cannot read " + dataDirectory.resolve(PgControl.PATH) + ": " + failure, failure);
        }
    }

    /** Returns the major version of a data directory; 0 if it is not known. Blocks. */
    public static int postgres(Path directory) {
        LocalSystem local = LocalSystem.in(directory);
        return local == null ? 0 : local.postgres();
    }

    /**
     * Returns null if nothing shows it. After pg_upgrade, data-directory may still name the old cluster, which is stopped, while the new one
     * answers in its place. So the cluster's connection is asked if no server runs in the directory. Blocks.
     */
    public static @Nullable LocalSystem inUse(Site site, ClusterSettings cluster) {
        LocalSystem local = LocalSystem.in(cluster.dataDirectory());
        String connection = cluster.connection();
        if (connection == null
                || cluster.dataDirectory() == null
                || local != null && local.lastRun().equals(Instant.MAX)) {
            return local;
        }
        return running(site, connection).orElse(local);
    }

    /** Returns the system of the server behind a connection string of the configuration; empty if it does not answer in time. */
    private static Optional<LocalSystem> running(Site site, String conninfo) {
        try {
            return Await.within(PATIENCE, () -> Optional.of(identify(site, conninfo)), Optional::empty);
        } catch (TidemarkException silent) {
            return Optional.empty();
        }
    }

    private static LocalSystem identify(Site site, String conninfo) {
        PostgresConnection session = await(site.postgres().connect(site.connection(conninfo), SessionMode.REPLICATION));
        try {
            return LocalSystem.running(
                    new SystemIdentifier(await(session.identifySystem()).systemIdentifier()),
                    session.server().majorVersion());
        } finally {
            awaitCleanUp(PATIENCE, session.close());
        }
    }
}
