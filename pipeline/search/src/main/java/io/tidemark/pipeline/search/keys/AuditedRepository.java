package io.tidemark.pipeline.search.keys;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.repository.catalog.production.Production;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an audit found out about one repository.
 *
 * @param hints for its cluster, since one audit may cover several
 * @param production knows the version and the dates of each system
 * @param systems empty if the repository could not be read
 * @param failure why it could not be read; otherwise null
 * @param history null unless it was asked for
 */
public record AuditedRepository(
        RepositorySettings repository,
        String location,
        ClusterHints hints,
        Production production,
        List<AuditedSystem> systems,
        @Nullable Throwable failure,
        @Nullable KeyHistory history) {}
