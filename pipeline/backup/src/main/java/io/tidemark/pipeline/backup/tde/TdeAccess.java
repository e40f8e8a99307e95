package io.tidemark.pipeline.backup.tde;

import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a backup access to a cluster's keys.
 *
 * @param principals returns the principal keys for a data directory, because pg_tde's providers may have relative paths; the
 *     path is null if the directory is not on this machine
 * @param internalKeys whether the repositories keep pg_tde's internal keys
 */
public record TdeAccess(Function<@Nullable Path, PrincipalKeys> principals, TdeSettings.InternalKeys internalKeys) {}
