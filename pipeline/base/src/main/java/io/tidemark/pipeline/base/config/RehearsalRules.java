package io.tidemark.pipeline.base.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster is rehearsed: {@code cluster.<name>.rehearse}. {@code extract} uses the settings of the scratch server too.
 *
 * @param directory below which the scratch server lives; null for {@code /var/tmp}
 * @param programs the directory of PostgreSQL's programs; null to search
 * @param role that can log in to the copy; null to try the usual ones
 * @param serverSettings {@code name=value} for the scratch server
 * @param checks the user's queries, by their names
 * @param repositories those that scheduled rehearsals take in turn; empty for all
 */
public record RehearsalRules(
        @Nullable Path directory,
        @Nullable Path programs,
        @Nullable String role,
        List<String> serverSettings,
        Depth amcheck,
        Map<String, String> checks,
        Duration maxTime,
        List<String> repositories) {
    public static final RehearsalRules STANDARD =
            new RehearsalRules(null, null, null, List.of(), Depth.FULL, Map.of(), Duration.ofDays(1), List.of());

    /** How thoroughly amcheck looks. */
    public enum Depth {
        /** Also whether each row is in its indexes, and each large value in its TOAST table. */
        FULL,
        /** Each table and each index by itself. */
        QUICK,
        OFF
    }

    public RehearsalRules {
        serverSettings = List.copyOf(serverSettings);
        checks = Collections.unmodifiableMap(new LinkedHashMap<>(checks));
        repositories = List.copyOf(repositories);
    }
}
