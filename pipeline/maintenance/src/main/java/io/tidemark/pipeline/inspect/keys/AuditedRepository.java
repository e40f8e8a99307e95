package io.tidemark.pipeline.inspect.keys;

import io.tidemark.pipeline.config.RepositorySettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an audit found out about one repository.
 *
 * @param systems empty if the repository could not be read
 * @param failure why it could not be read; otherwise null
 */
public record AuditedRepository(
        RepositorySettings repository,
        String location,
        List<AuditedSystem> systems,
        @Nullable Throwable failure) {}
