package io.tidemark.pipeline.server.start;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.runtime.Site;
import java.util.Map;
import java.util.Objects;

/**
 * How to log in to a server on this host.
 *
 * @param connection that of the cluster; its role, password file and database are used, and its host if that is this one
 */
public record Access(PostgresClient client, String connection, Map<String, String> environment) {
    public static Access of(Site site, ClusterSettings cluster) {
        return new Access(
                site.postgres(),
                Objects.toString(cluster.connection(), ""),
                site.engine().environment());
    }
}
