package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import java.nio.file.Files;
import java.nio.file.Path;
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

    private static final String HBA = """
            local all all peer
            host all all 127.0.0.1/32 scram-sha-256
            host all all ::1/128 scram-sha-256
            """;

    private static final Path DEBIAN_SOCKETS = Path.of("/var/run/postgresql");

    private SmallConfiguration() {}

    /** Whether a text is one of these files, which do not fit production. */
    public static boolean isOurs(String text) {
        return text.startsWith(HEADING);
    }

    /**
     * Returns the files by their names. On Debian, another user than {@code postgres} could not start the server with the usual files, because the
     * directory for sockets is closed to that user, and could not log in either. The owner of a data directory can do all of this by hand.
     */
    private static Map<String, String> contents(String user, Path sockets, String hba) {
        if (!Files.exists(sockets) || Files.isWritable(sockets) || !user.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*")) {
            return Map.of("postgresql.conf", HEADING, "pg_hba.conf", HEADING + hba, "pg_ident.conf", HEADING);
        }
        return Map.of(
                "postgresql.conf",
                        HEADING + "unix_socket_directories = '/tmp'    # " + user + " may not write in " + sockets
                                + "\n",
                "pg_hba.conf", HEADING + hba.replace("peer", "peer map=owner"),
                "pg_ident.conf", HEADING + "owner /^(.*)$ \\1\nowner \"" + user + "\" postgres\n");
    }

    /**
     * Returns the files to write. Empty if the backup has a {@code postgresql.conf}, or if the server takes its origin's place.
     */
    public static Map<FilePath, String> of(Destination destination, ManifestSurvey survey, KeptFiles kept) {
        Map<FilePath, String> files = new LinkedHashMap<>();
        if (destination.lineage() == Destination.Lineage.COPY
                && !survey.configurationNames().contains(RestoredPaths.CONF)
                && !kept.has(RestoredPaths.CONF)) {
            // A copy that becomes another cluster is backed up, and "all" does not cover replication connections.
            String hba = HBA + (destination.becomes() == null ? "" : HBA.replace(" all all ", " replication all "));
            contents(System.getProperty("user.name"), DEBIAN_SOCKETS, hba).forEach((name, content) -> {
                FilePath path = FilePath.of(name);
                if (!survey.configurationNames().contains(path) && !kept.has(path)) {
                    files.put(path, content);
                }
            });
        }
        return files;
    }
}
