package io.tidemark.pipeline.restore.files;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.restore.request.Destination;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * The file that says "a restore is not finished here". A restore writes it first into each directory, and removes it last. The
 * directory was empty before, so while the file is there, all other files belong to this restore.
 *
 * @param directory the data directory of the restore. Markers in tablespaces name it too
 * @param onto what the restore found there. With {@code --delta}, WAL of the stopped cluster may lie among the restored files
 */
public record RestoreMarker(BackupLabel label, String directory, Instant started, Destination.Onto onto) {
    public static final String NAME = "tidemark.restore";
    private static final int MAX_BYTES = 64 << 10;

    public byte[] write() {
        JsonObject json = new JsonObject();
        json.addProperty("what", "a restore is not finished here: run it again, or empty the directory");
        json.addProperty("format", 1);
        json.addProperty("label", label.value());
        json.addProperty("directory", directory);
        json.addProperty("started", UtcTime.format(started));
        switch (onto) {
            case NOTHING -> {}
            case STOPPED_CLUSTER -> json.addProperty("delta", true);
            case RENAMED_CLUSTER -> json.addProperty("inPlace", true);
        }
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the marker that an earlier restore has left. Empty if there is none, or if it cannot be read. */
    public static Optional<RestoreMarker> in(Path directory) {
        Path file = directory.resolve(NAME);
        try {
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || Files.size(file) > MAX_BYTES) {
                return Optional.empty();
            }
            JsonFields fields = JsonFields.parse("marker", ByteBuffer.wrap(WholeFile.SMALL.bytes(file)));
            return Optional.of(new RestoreMarker(
                    new BackupLabel(fields.text("label")),
                    fields.text("directory"),
                    fields.time("started"),
                    onto(fields)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            // The marker was cut short by a crash, or somebody else wrote it. The directory then counts as not empty.
            return Optional.empty();
        }
    }

    private static Destination.Onto onto(JsonFields fields) {
        if (fields.has("delta")) {
            return Destination.Onto.STOPPED_CLUSTER;
        }
        return fields.has("inPlace") ? Destination.Onto.RENAMED_CLUSTER : Destination.Onto.NOTHING;
    }

    /** Returns whether the other marker is for the same backup and the same data directory. */
    public boolean isOf(RestoreMarker other) {
        return label.equals(other.label) && directory.equals(other.directory);
    }
}
