package io.tidemark.pipeline.postgres;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a server said of itself when the session began.
 *
 * @param where host and port, or the socket's path, for messages
 * @param versionNumber as {@code server_version_num}: {@code 170004} is 17.4
 * @param parameters what the server reports to each client, such as {@code server_version} and {@code in_hot_standby}
 */
public record ServerFacts(String where, int versionNumber, Map<String, String> parameters) {
    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})(?:\\.(\\d{1,4}))?.*");

    public ServerFacts {
        parameters = Map.copyOf(parameters);
    }

    /**
     * Fails if the server is too old, or not PostgreSQL. Newer versions than the known ones are accepted, because their WAL can
     * be archived.
     */
    static ServerFacts of(String where, Map<String, String> parameters) {
        String version = parameters.getOrDefault("server_version", "");
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            throw new PostgresFailed(where + " does not say which version of PostgreSQL it is (\"" + version + "\")");
        }
        int major = Integer.parseInt(parts.group(1));
        int minor = parts.group(2) == null ? 0 : Integer.parseInt(parts.group(2));
        if (major < KnownPostgres.OLDEST) {
            throw new PostgresFailed(
                    where + " is PostgreSQL " + version + ", and " + KnownPostgres.OLDEST
                            + " is the oldest that Tidemark backs up",
                    "upgrade the server: " + KnownPostgres.RANGE + " are supported");
        }
        return new ServerFacts(where, major * 10_000 + minor, parameters);
    }

    /** {@code 17} of 17.4. */
    public int majorVersion() {
        return versionNumber / 10_000;
    }
}
