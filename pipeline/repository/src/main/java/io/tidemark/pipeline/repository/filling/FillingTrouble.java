package io.tidemark.pipeline.repository.filling;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What keeps a filling from its end, as its filler has last seen it. It only serves reports: the map alone says what is missing.
 *
 * @param problem why no page arrives at the moment; null if pages arrive
 * @param damaged pages that no repository could deliver, by the path of their file below {@code base}
 */
public record FillingTrouble(@Nullable String problem, Map<String, Set<Integer>> damaged) {
    public static final FillingTrouble NONE = new FillingTrouble(null, Map.of());

    byte[] write() {
        JsonObject json = new JsonObject();
        json.addProperty("problem", problem);
        JsonArray pages = new JsonArray();
        damaged.forEach((path, numbers) -> numbers.forEach(page -> pages.add(page + " " + path)));
        json.add("damaged", pages);
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    static FillingTrouble read(byte[] content) {
        JsonFields fields = JsonFields.parse("trouble of a filling", ByteBuffer.wrap(content));
        Map<String, Set<Integer>> damaged = new TreeMap<>();
        for (String page : fields.texts("damaged", text -> text)) {
            int blank = Math.max(0, page.indexOf(' '));
            damaged.computeIfAbsent(page.substring(blank + 1), any -> new TreeSet<>())
                    .add(Integer.parseUnsignedInt(page.substring(0, blank)));
        }
        return new FillingTrouble(fields.textOrNull("problem"), damaged);
    }
}
