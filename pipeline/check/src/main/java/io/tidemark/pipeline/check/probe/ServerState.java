package io.tidemark.pipeline.check.probe;

import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.PreloadedLibraries;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a PostgreSQL server, as it describes itself in SQL.
 *
 * @param where host and port, or the socket
 * @param version from {@code server_version}, such as {@code 17.6 (Debian 17.6-1.pgdg12+1)}
 * @param versionNumber such as {@code 170006}
 * @param role of the connection
 * @param database of the connection; grants on functions apply only there
 * @param recovery whether the server replays WAL
 * @param settings by name, as in {@code pg_settings.setting} (in base units); those that the role may not see are missing
 * @param pendingRestart settings whose new value needs a restart
 * @param systemIdentifier null if the server did not tell it
 * @param walSenders how many run now; empty if the role may not see them
 * @param clock the server's time
 * @param ours this host's time in the middle of the query
 * @param answered how long the query took
 */
public record ServerState(
        String where,
        String version,
        int versionNumber,
        String role,
        Set<Grant> grants,
        String database,
        Recovery recovery,
        Map<String, String> settings,
        Set<String> pendingRestart,
        @Nullable Long systemIdentifier,
        OptionalLong walSenders,
        ArchiverState archiver,
        Instant clock,
        Instant ours,
        Duration answered) {

    public enum Recovery {
        PRIMARY,
        STANDBY
    }

    public ServerState {
        grants = grants.isEmpty() ? Set.of() : Set.copyOf(EnumSet.copyOf(grants));
        settings = Map.copyOf(settings);
        pendingRestart = Set.copyOf(pendingRestart);
    }

    /** Returns the major version, {@code 17} for 17.6. */
    public int majorVersion() {
        return versionNumber / 10_000;
    }

    public boolean isStandby() {
        return recovery == Recovery.STANDBY;
    }

    /** Returns whether the role has this permission, by itself or as a superuser. */
    public boolean may(Grant grant) {
        return grants.contains(Grant.SUPERUSER) || grants.contains(grant);
    }

    /** Returns a setting's value. Empty if the role may not see it, or this version has no such setting. */
    public Optional<String> setting(String name) {
        return Optional.ofNullable(settings.get(name));
    }

    /** Returns whether a setting is known to be off. */
    public boolean isOff(String name) {
        return "off".equals(settings.get(name));
    }

    /** Returns a number in the setting's base unit; empty as for {@link #setting}. */
    public OptionalLong number(String name) {
        String value = settings.get(name);
        return value != null && value.matches("-?[0-9]{1,18}")
                ? OptionalLong.of(Long.parseLong(value))
                : OptionalLong.empty();
    }

    /** Returns whether {@code shared_preload_libraries} has this library, with or without a path and quotes. */
    public boolean loads(String library) {
        return new PreloadedLibraries(setting("shared_preload_libraries").orElse("")).has(library);
    }
}
