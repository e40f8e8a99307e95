package io.tidemark.pipeline.engine;

import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.production.LocalSystem;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.postgres.ClusterIdentity;
import io.tidemark.pipeline.postgres.PgControl;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads from a data directory to which PostgreSQL cluster it belongs. */
public final class DataDirectorySystem {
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
}
