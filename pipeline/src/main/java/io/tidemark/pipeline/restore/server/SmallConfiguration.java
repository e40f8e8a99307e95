package io.tidemark.pipeline.restore.server;

import io.tidemark.pipeline.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.directory.KeptFiles;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.plan.ManifestSurvey;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Configuration files for a copy whose backup has none. Debian keeps them in {@code /etc}, and those name the origin's data
 * directory. With these files, {@code pg_ctl start -D DIR} starts the copy. They allow connections from the copy's own host
 * only.
 */
public final class SmallConfiguration {
    private static final String HEADING =
            "# by tidemark restore: the backup has no such file, because the origin keeps it outside of its data directory\n";

    private static final Map<String, String> FILES =
            Map.of("postgresql.conf", HEADING, "pg_hba.conf", HEADING + """
                    local all all peer
                    host all all 127.0.0.1/32 scram-sha-256
                    host all all ::1/128 scram-sha-256
                    """, "pg_ident.conf", HEADING);

    private SmallConfiguration() {}

    /**
     * Returns the files to write. Empty if the backup has a {@code postgresql.conf}, or if the server takes its origin's place.
     */
    public static Map<FilePath, String> of(RestoreRequest request, ManifestSurvey survey, KeptFiles kept) {
        Map<FilePath, String> files = new LinkedHashMap<>();
        if (request.lineage() == RestoreRequest.Lineage.COPY
                && !survey.configurationNames().contains(RestoredPaths.CONF)
                && !kept.has(RestoredPaths.CONF)) {
            FILES.forEach((name, content) -> {
                FilePath path = FilePath.of(name);
                if (!survey.configurationNames().contains(path) && !kept.has(path)) {
                    files.put(path, content);
                }
            });
        }
        return files;
    }
}
