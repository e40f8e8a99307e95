package io.tidemark.pipeline.server.corrections;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Corrections} must remember through an interruption. Databases are given by OID.
 *
 * @param emptied those that came back without their data, and need no check
 * @param closedByOrigin those that allowed no connections at the target. They allow some only for their check
 * @param unchecked those that nobody could enter, and that are closed until they have been checked
 * @param notes what the user should know so far
 */
public record DatabaseStates(
        Set<Long> emptied, Set<Long> closedByOrigin, Map<Long, Unchecked> unchecked, List<String> notes) {
    public record Unchecked(String name, String why) {}

    public DatabaseStates {
        emptied = Set.copyOf(emptied);
        closedByOrigin = Set.copyOf(closedByOrigin);
        unchecked = Map.copyOf(unchecked);
        notes = notes.stream().distinct().toList();
    }

    public static DatabaseStates atFirst(Set<Long> emptied) {
        return new DatabaseStates(emptied, Set.of(), Map.of(), List.of());
    }

    DatabaseStates withClosedByOrigin(long database) {
        Set<Long> all = new HashSet<>(closedByOrigin);
        all.add(database);
        return new DatabaseStates(emptied, all, unchecked, notes);
    }

    /** @param reason null if the database is checked now */
    DatabaseStates withUnchecked(long database, @Nullable Unchecked reason) {
        Map<Long, Unchecked> all = new HashMap<>(unchecked);
        all.compute(database, (oid, before) -> reason);
        return new DatabaseStates(emptied, closedByOrigin, all, notes);
    }

    public DatabaseStates withNote(String note) {
        return new DatabaseStates(
                emptied,
                closedByOrigin,
                unchecked,
                Stream.concat(notes.stream(), Stream.of(note)).toList());
    }

    public JsonObject json() {
        JsonObject json = new JsonObject();
        json.add("emptied", texts(emptied));
        json.add("closedByOrigin", texts(closedByOrigin));
        JsonArray closed = new JsonArray();
        unchecked.forEach((oid, reason) -> {
            JsonObject one = new JsonObject();
            one.addProperty("oid", oid);
            one.addProperty("name", reason.name());
            one.addProperty("why", reason.why());
            closed.add(one);
        });
        json.add("unchecked", closed);
        json.add("notes", texts(notes));
        return json;
    }

    /** Returns an array that {@link JsonFields#texts} reads. */
    public static JsonArray texts(Collection<?> values) {
        JsonArray array = new JsonArray();
        values.forEach(value -> array.add(value.toString()));
        return array;
    }

    /** @throws IllegalArgumentException for anything that {@link #json} does not write */
    public static DatabaseStates of(JsonFields json) {
        return new DatabaseStates(
                Set.copyOf(json.texts("emptied", Long::valueOf)),
                Set.copyOf(json.texts("closedByOrigin", Long::valueOf)),
                json.objects("unchecked").stream()
                        .collect(Collectors.toMap(
                                one -> one.whole("oid", 1, 0xFFFF_FFFFL),
                                one -> new Unchecked(one.text("name"), one.text("why")))),
                json.texts("notes", note -> note));
    }
}
