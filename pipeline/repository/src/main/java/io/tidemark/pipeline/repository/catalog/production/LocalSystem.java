package io.tidemark.pipeline.repository.catalog.production;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.ClusterIdentity;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The system in the cluster's data directory on this host, or of the server that has answered.
 *
 * @param postgres major version; 0 if it is not known
 * @param lastRun when its server last ran; {@link Instant#MAX} if it runs
 * @param checkpoint its last one; {@link Lsn#INVALID} if it is not known
 */
public record LocalSystem(SystemIdentifier system, int postgres, Instant lastRun, Lsn checkpoint) {
    /** Returns null if there is no data directory, or it cannot be read: that is the case in which a restore is needed. Blocks. */
    public static @Nullable LocalSystem in(@Nullable Path dataDirectory) {
        if (dataDirectory == null) {
            return null;
        }
        try {
            ClusterIdentity identity = ClusterIdentity.read(dataDirectory);
            return new LocalSystem(
                    new SystemIdentifier(identity.systemIdentifier()),
                    identity.postgres(),
                    Files.exists(dataDirectory.resolve("postmaster.pid"))
                            ? Instant.MAX
                            : Files.getLastModifiedTime(dataDirectory.resolve(PgControl.PATH))
                                    .toInstant(),
                    KnownPostgres.isNewer(identity.postgres())
                            ? Lsn.INVALID
                            : PgControl.read(dataDirectory).checkpoint());
        } catch (IOException | TidemarkException unknown) {
            return null;
        }
    }

    public static LocalSystem running(SystemIdentifier system, int postgres) {
        return new LocalSystem(system, postgres, Instant.MAX, Lsn.INVALID);
    }

    /** pg_upgrade makes a cluster of a newer version, whose WAL goes on where that of the old one ends. */
    boolean mayBeUpgradeOf(SystemLife earlier) {
        return earlier.postgres() > 0 && postgres > earlier.postgres()
                || earlier.stored() != null
                        && checkpoint.isAfter(earlier.stored().lastBackup());
    }
}
