package io.tidemark.pipeline.backup.lengths;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths.Length;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.util.List;

/**
 * A relation that has lost the end of its file. The metadata of a manifest hands it on to the next backup, because later inserts make the file as
 * long as it was.
 *
 * @param left the length that was left
 * @param found the redo point of the first backup that has seen the loss
 */
public record Shortened(Length left, Lsn found) {
    private static final String FACT = "shortened";
    private static final int MOST = 1000;

    public static Facts into(Facts facts, List<Shortened> all) {
        JsonArray json = new JsonArray();
        for (Shortened one : all.subList(0, Math.min(MOST, all.size()))) {
            JsonArray row = new JsonArray();
            List.of(one.left.database(), one.left.file(), one.left.pages()).forEach(row::add);
            row.add(one.found.toString());
            json.add(row);
        }
        return all.isEmpty() ? facts : facts.with(FACT, json);
    }

    public static List<Shortened> in(Facts facts) {
        return facts.json().get(FACT) instanceof JsonArray json
                ? json.asList().stream()
                        .map(JsonElement::getAsJsonArray)
                        .map(row -> new Shortened(
                                new Length(
                                        row.get(0).getAsLong(),
                                        row.get(1).getAsLong(),
                                        row.get(2).getAsLong()),
                                Lsn.parse(row.get(3).getAsString())))
                        .toList()
                : List.of();
    }
}
