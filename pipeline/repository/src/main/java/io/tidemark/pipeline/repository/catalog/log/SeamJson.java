package io.tidemark.pipeline.repository.catalog.log;

import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.Seam;

/** Writes and reads a {@link Seam} as JSON. */
final class SeamJson {

    private SeamJson() {}

    static JsonObject write(Seam seam) {
        JsonObject json = new JsonObject();
        json.addProperty("start", seam.start().toString());
        json.addProperty("end", seam.end().toString());
        Lsn previous = seam.previous();
        if (previous != null) {
            json.addProperty("previous", previous.toString());
        }
        json.addProperty("last", seam.last().toString());
        json.addProperty("unfinished", seam.unfinished().toString());
        if (seam.isBroken()) {
            json.addProperty("broken", true);
        }
        return json;
    }

    static Seam read(JsonObject json) {
        return new Seam(
                lsn(json, "start"),
                lsn(json, "end"),
                json.has("previous") ? lsn(json, "previous") : null,
                lsn(json, "last"),
                lsn(json, "unfinished"),
                json.has("broken"));
    }

    private static Lsn lsn(JsonObject json, String name) {
        return Lsn.parse(json.get(name).getAsString());
    }
}
