package io.tidemark.pipeline.keys.tde.replay;

import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * Says where a restored cluster puts tablespaces that are created during replay. A restore writes it into the data directory as
 * {@code tidemark.replay}, for archive-get. PostgreSQL ignores the file, but copies it into base backups. So a standby of the
 * copy puts the tablespaces into the same place.
 * <pre>{"format":1,"tablespaces":"inside","through":"00000001"}</pre>
 *
 * @param through the timeline that is recovered. On later timelines, the cluster creates its own tablespaces.
 */
public record RestoredTablespaces(Location location, TimelineId through) {
    /** Name of the file in the data directory. */
    public static final String FILE = "tidemark.replay";

    private static final int FORMAT = 1;
    private static final int MAX_BYTES = 1 << 10;

    public enum Location {
        /** In {@code pg_tblspc} itself, because the origin may still be running and use its own directories. */
        INSIDE,
        /** In the same directories as on the origin, which no longer runs. */
        ORIGINAL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Reads the file in a data directory; empty if there is none. Blocks.
     *
     * @throws IntegrityFailed for a damaged file
     * @throws NotInThisVersion for an unknown format
     */
    public static Optional<RestoredTablespaces> read(Path dataDirectory) {
        return ReplayFile.read(
                dataDirectory.resolve(FILE),
                MAX_BYTES,
                FORMAT,
                fields -> new RestoredTablespaces(
                        Location.valueOf(
                                fields.text("tablespaces", "inside|original").toUpperCase(Locale.ROOT)),
                        ReplayFile.through(fields)));
    }

    /** Returns the bytes of the file. */
    public byte[] content() {
        JsonObject json = new JsonObject();
        json.addProperty("format", FORMAT);
        json.addProperty("tablespaces", location.toString());
        json.addProperty("through", through.toString());
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Whether this applies to segments of a timeline. */
    public boolean concerns(TimelineId timeline) {
        return timeline.compareTo(through) <= 0;
    }
}
