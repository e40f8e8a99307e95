package io.tidemark.pipeline.base.config;

import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One cluster: {@code cluster.<name>}.
 *
 * @param dataDirectory absolute, as configured: the code that uses the path resolves links. Null if none is configured, as a
 *     restore allows
 * @param root the identifier that {@code init} printed, 32 lower-case hex digits; null if none is configured
 * @param node {@code [a-z0-9-]{1,63}}; null for the default, see {@link NodeName}
 * @param connection libpq's keywords or URI, without a password; null if none is configured
 * @param zone the time zone in which schedule and retention  count days
 * @param configFiles further files and directories that backups store with the server's configuration
 * @param excluded the paths that backups leave out, relative to the data directory
 */
public record ClusterSettings(
        String name,
        @Nullable Path dataDirectory,
        @Nullable String root,
        @Nullable String node,
        @Nullable String connection,
        TdeSettings tde,
        ZoneId zone,
        ScheduleRules schedule,
        RetentionRules retention,
        RehearsalRules rehearsal,
        ReceiveRules receive,
        CheckRules check,
        List<Path> configFiles,
        List<String> excluded) {
    /** Uses the defaults for schedule and retention. */
    public ClusterSettings(
            String name,
            @Nullable Path dataDirectory,
            @Nullable String root,
            @Nullable String node,
            @Nullable String connection,
            TdeSettings tde) {
        this(
                name,
                dataDirectory,
                root,
                node,
                connection,
                tde,
                ZoneOffset.UTC,
                ScheduleRules.NONE,
                RetentionRules.NONE,
                RehearsalRules.STANDARD,
                ReceiveRules.STANDARD,
                CheckRules.STANDARD,
                List.of(),
                List.of());
    }

    /** Uses the defaults for pg_tde, schedule and retention. */
    public ClusterSettings(
            String name,
            @Nullable Path dataDirectory,
            @Nullable String root,
            @Nullable String node,
            @Nullable String connection) {
        this(name, dataDirectory, root, node, connection, TdeSettings.STANDARD);
    }

    /** Returns the same settings with the default schedule and retention. */
    ClusterSettings withoutBackups() {
        return new ClusterSettings(name, dataDirectory, root, node, connection, tde);
    }
}
