package io.tidemark.pipeline.repository.catalog.log;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import java.util.Locale;

/** Writes and reads a row of a system catalog as JSON. Fields with the value 0 are left out. */
public final class CatalogRowJson {
    private CatalogRowJson() {}

    public static void write(CatalogRow row, JsonObject json) {
        json.addProperty("oid", row.oid());
        json.addProperty("name", row.name());
        CatalogRow.Relation relation = row.relation();
        if (relation != null) {
            json.addProperty("kind", relation.kind().name().toLowerCase(Locale.ROOT));
            number(json, "schema", relation.schema());
            number(json, "tablespace", relation.tablespace());
            number(json, "file", relation.file());
            number(json, "rewrites", relation.rewrites());
        }
    }

    /** @throws RuntimeException for anything that {@link #write} has not written */
    public static CatalogRow read(JsonObject json) {
        CatalogRow.Relation relation = json.has("kind")
                ? new CatalogRow.Relation(
                        number(json, "schema"),
                        RelationKind.valueOf(json.get("kind").getAsString().toUpperCase(Locale.ROOT)),
                        number(json, "tablespace"),
                        number(json, "file"),
                        number(json, "rewrites"))
                : null;
        return new CatalogRow(json.get("oid").getAsLong(), json.get("name").getAsString(), relation);
    }

    private static void number(JsonObject json, String name, long value) {
        if (value != 0) {
            json.addProperty(name, value);
        }
    }

    private static long number(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsLong() : 0;
    }
}
