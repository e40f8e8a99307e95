package io.tidemark.pipeline.repository.catalog.manifest;

import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import java.util.List;

/**
 * The index of a manifest, which its facts have under {@code frames}: {@code [[offset, path or null], …]}, with one row for
 * each frame, in the order of the manifest. To find a path, read from the last frame whose first path is not greater.
 */
public record ManifestFrames(List<FrameStart> starts) {
    /**
     * The largest number of rows, which keeps the facts below their size limit. In longer manifests a row stands for several
     * frames.
     */
    public static final int MAX_FRAMES = 4096;

    public ManifestFrames {
        starts = List.copyOf(starts);
        for (int i = 1; i < starts.size(); i++) {
            requireOrder(starts.get(i - 1), starts.get(i));
        }
    }

    public JsonArray json() {
        JsonArray rows = new JsonArray();
        for (FrameStart start : starts) {
            JsonArray row = new JsonArray();
            row.add(start.offset());
            FilePath path = start.firstPath();
            row.add(path == null ? JsonNull.INSTANCE : new JsonPrimitive(path.toString()));
            rows.add(row);
        }
        return rows;
    }

    private static void requireOrder(FrameStart before, FrameStart after) {
        FilePath first = before.firstPath();
        FilePath second = after.firstPath();
        if (after.offset() <= before.offset() || first != null && second != null && first.compareTo(second) >= 0) {
            throw new IllegalArgumentException("field 'frames': '" + second + "' at " + after.offset() + " after '"
                    + first + "' at " + before.offset());
        }
    }
}
