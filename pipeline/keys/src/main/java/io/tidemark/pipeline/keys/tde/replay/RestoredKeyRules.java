package io.tidemark.pipeline.keys.tde.replay;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.wal.FixedKeys;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The {@link FixedKeys} of a restored server. A restore writes them into {@code pg_tde/tidemark-keys.json}, for archive-get. pg_tde
 * ignores the file. Not secret.
 * <pre>{"format":1,"databases":[{"database":16390,"key":"0640…"}],"records":["0/3000050"],"places":[{"at":38280}],
 * "providers":[{"lsn":"0/4000028","record":"ffff…"}],"through":"00000001"}</pre>
 *
 * @param through the timeline that is recovered. WAL of later timelines comes from the server itself and stays unchanged.
 */
public record RestoredKeyRules(FixedKeys fixed, TimelineId through) {
    /** Name of the file in {@code pg_tde/}. */
    public static final String FILE = "tidemark-keys.json";

    private static final int FORMAT = 1;
    private static final int MAX_BYTES = 1 << 24;

    /**
     * Reads the file in a data directory; empty if there is none. Blocks.
     *
     * @throws IntegrityFailed for a damaged file
     * @throws NotInThisVersion for an unknown format
     */
    public static Optional<RestoredKeyRules> read(Path dataDirectory) {
        return ReplayFile.read(
                dataDirectory.resolve(TdeFiles.DIRECTORY).resolve(FILE), MAX_BYTES, FORMAT, RestoredKeyRules::of);
    }

    private static RestoredKeyRules of(JsonFields fields) {
        Map<Long, ByteBuffer> databases = new HashMap<>();
        fields.objects("databases")
                .forEach(one -> databases.put(one.whole("database", 1, 0xFFFFFFFFL), bytes(one, "key")));
        Map<Lsn, ByteBuffer> providers = new HashMap<>();
        fields.objects("providers").forEach(one -> providers.put(one.parsed("lsn", Lsn::parse), bytes(one, "record")));
        Set<Long> places = new HashSet<>();
        fields.objects("places").forEach(one -> places.add(one.whole("at", 0, Integer.MAX_VALUE)));
        return new RestoredKeyRules(
                new FixedKeys(databases, Set.copyOf(fields.texts("records", Lsn::parse)), places, providers),
                ReplayFile.through(fields));
    }

    private static ByteBuffer bytes(JsonFields fields, String name) {
        return ByteBuffer.wrap(fields.parsed(name, HexFormat.of()::parseHex));
    }

    /** Returns the bytes of the file. */
    public byte[] content() {
        JsonArray databases = new JsonArray();
        new TreeMap<>(fixed.databases()).forEach((database, key) -> {
            JsonObject one = new JsonObject();
            one.addProperty("database", database);
            one.addProperty("key", hex(key));
            databases.add(one);
        });
        JsonArray records = new JsonArray();
        new TreeSet<>(fixed.records()).forEach(record -> records.add(record.toString()));
        JsonArray places = new JsonArray();
        for (long at : new TreeSet<>(fixed.places())) {
            JsonObject one = new JsonObject();
            one.addProperty("at", at);
            places.add(one);
        }
        JsonArray providers = new JsonArray();
        new TreeMap<>(fixed.providers()).forEach((lsn, record) -> {
            JsonObject one = new JsonObject();
            one.addProperty("lsn", lsn.toString());
            one.addProperty("record", hex(record));
            providers.add(one);
        });
        JsonObject json = new JsonObject();
        json.addProperty("format", FORMAT);
        json.add("databases", databases);
        json.add("records", records);
        json.add("places", places);
        json.add("providers", providers);
        json.addProperty("through", through.toString());
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static String hex(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.duplicate().get(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns the rules for a segment of this timeline. */
    public FixedKeys on(TimelineId timeline) {
        return timeline.compareTo(through) <= 0 ? fixed : FixedKeys.NONE;
    }
}
