package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import java.util.Optional;

/**
 * Rewrites PostgreSQL's {@code tablespace_map}. At its first start the server makes the links in {@code pg_tblspc} from this
 * file and replaces existing links. So each line must name the new directory of the tablespace. A line for a tablespace that
 * the backup does not have is refused.
 *
 * <p>Source: PostgreSQL 17, {@code read_tablespace_map} (xlogrecovery.c). A line is {@code oid, blank, path}, with line ends
 * and backslashes escaped.
 */
public final class TablespaceMap {
    private TablespaceMap() {}

    /** Returns the new content. Empty if the backup has no such file. */
    public static Optional<String> rewritten(ManifestSurvey survey, Places places) {
        String original = survey.header().tablespaceMap();
        if (original == null) {
            return Optional.empty();
        }
        StringBuilder map = new StringBuilder();
        boolean escaped = false;
        int start = 0;
        for (int i = 0; i < original.length(); i++) {
            char c = original.charAt(i);
            if (c == '\n' && !escaped) {
                append(map, original.substring(start, i), places);
                start = i + 1;
            }
            escaped = c == '\\' && !escaped;
        }
        append(map, original.substring(start), places);
        return Optional.of(map.toString());
    }

    private static void append(StringBuilder map, String line, Places places) {
        if (line.isBlank()) {
            return;
        }
        int blank = line.indexOf(' ');
        String oid = blank < 0 ? line : line.substring(0, blank);
        if (!oid.matches("[1-9][0-9]{0,9}")) {
            throw new IntegrityFailed("tablespace_map has a line that names no tablespace: '" + oid + "'");
        }
        LinkedDirectory place = places.at(FilePath.of("pg_tblspc/" + oid))
                .orElseThrow(() -> new IntegrityFailed(
                        "tablespace_map names tablespace " + oid + ", which the backup does not have"));
        String path = place.directory().toString();
        map.append(oid)
                .append(' ')
                .append(path.replace("\\", "\\\\").replace("\n", "\\\n").replace("\r", "\\\r"))
                .append('\n');
    }
}
