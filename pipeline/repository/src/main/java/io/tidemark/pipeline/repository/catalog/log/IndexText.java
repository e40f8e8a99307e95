package io.tidemark.pipeline.repository.catalog.log;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.crypto.JsonTree;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes and reads the objects of the index: one line of JSON for each segment, or for each directory of segments. */
final class IndexText {
    private static final String LOG = "log";
    private static final String METADATA = "metadata";
    private static final String VERSION = "version";

    private IndexText() {}

    static ByteBuffer ofSegments(List<IndexLine> segments) {
        return lines(segments, line -> {
            SegmentLog one = line.log();
            JsonObject json = new JsonObject();
            json.addProperty("segment", one.segment().toString());
            json.addProperty("archived", UtcTime.format(one.archived()));
            json.add(LOG, FactsJson.write(one.facts()));
            if (line.metadata() != null) {
                json.add(METADATA, line.metadata());
            }
            if (line.version() != null) {
                json.addProperty(VERSION, line.version());
            }
            return json;
        });
    }

    static ByteBuffer ofRuns(List<RunLog> runs) {
        return lines(runs, one -> {
            JsonObject json = new JsonObject();
            json.addProperty("run", one.run());
            json.addProperty("segments", one.segments());
            json.addProperty(VERSION, Long.toHexString(one.version()));
            json.add(LOG, FactsJson.write(one.facts()));
            return json;
        });
    }

    /** @throws IllegalArgumentException for anything that no version writes */
    static List<IndexLine> segments(ByteBuffer text) {
        return StandardCharsets.UTF_8
                .decode(text.duplicate())
                .toString()
                .lines()
                .map(line -> read(
                        line,
                        json -> new IndexLine(
                                new SegmentLog(
                                        WalSegmentName.parse(json.get("segment").getAsString()),
                                        UtcTime.parse(json.get("archived").getAsString()),
                                        FactsJson.read(json.getAsJsonObject(LOG))),
                                json.getAsJsonObject(METADATA),
                                json.has(VERSION) ? json.get(VERSION).getAsString() : null)))
                .toList();
    }

    /**
     * @param line one line
     * @throws IllegalArgumentException for anything that no version writes
     */
    static RunLog run(String line) {
        return read(
                line,
                json -> new RunLog(
                        json.get("run").getAsString(),
                        json.get("segments").getAsInt(),
                        FactsJson.read(json.getAsJsonObject(LOG)),
                        json.has(VERSION)
                                ? Long.parseUnsignedLong(json.get(VERSION).getAsString(), 16)
                                : RunLog.UNBOUND));
    }

    private static <T> ByteBuffer lines(List<T> all, Function<T, JsonElement> write) {
        return ByteBuffer.wrap(all.stream()
                .map(one -> write.apply(one) + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8));
    }

    private static <T> T read(String line, Function<JsonObject, T> read) {
        try {
            return read.apply(JsonTree.object(StandardCharsets.UTF_8.encode(line)));
        } catch (IllegalArgumentException refused) {
            throw refused;
        } catch (RuntimeException refused) {
            // A field is missing, or has another type.
            throw new IllegalArgumentException("not a part of an index: " + refused.getMessage(), refused);
        }
    }
}
