package io.tidemark.crypto.keyset;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.crypto.MalformedGeneration;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The content of a file {@code keys/<generation>.json}: the sealing keyset, encrypted once for each recipient. The file itself
 * is neither sealed nor signed. It is trusted if a recipient opens, and if the commitment and the root are right.
 *
 * <p>Source: docs/FORMAT.md.
 *
 * @param number 1 to 99 999 999
 * @param cluster the cluster's uuid
 * @param commitment SHA-256 of the keyset's plaintext, 64 lower-case hex digits
 * @param created when it was made, to the microsecond
 * @param recipients all that can open it, at least one; no two of one kind have the same name
 */
public record Generation(int number, String cluster, String commitment, Instant created, List<Recipient> recipients) {
    // A constant, because each constructor reference in the code would make its own class when it first runs, and
    // archive-push has to start quickly.
    private static final StrictJson.Fault FAULT = MalformedGeneration::new;

    public static final int MAX_NUMBER = 99_999_999;
    /** The longest file that {@link #parse} accepts. */
    public static final int MAX_BYTES = 8 << 20;

    static final int MAX_RECIPIENTS = 1000;
    private static final int FORMAT = 1;
    private static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    public Generation {
        recipients = List.copyOf(recipients);
        if (recipients.isEmpty()) {
            throw new IllegalArgumentException("a generation without recipients could never be decrypted");
        }
        new KeysetContext(cluster, number, commitment);
    }

    /** Returns the values that the encryption for each recipient authenticates. */
    public KeysetContext context() {
        return new KeysetContext(cluster, number, commitment);
    }

    /**
     * Parses the file.
     *
     * @throws MalformedGeneration if it breaks the format, has a field twice or an unknown one, or has another format number
     */
    public static Generation parse(byte[] json) {
        JsonObject object = StrictJson.object(json, FAULT);
        long format = StrictJson.integer(object, "format", 0, Integer.MAX_VALUE, FAULT);
        if (format != FORMAT) {
            throw new MalformedGeneration("generation of format " + format + ", this version knows " + FORMAT);
        }
        StrictJson.requireOnly(
                object, Set.of("format", "cluster", "generation", "commitment", "created", "recipients"), FAULT);
        List<Recipient> recipients = new ArrayList<>();
        List<JsonElement> elements = StrictJson.array(object, "recipients", FAULT);
        if (elements.isEmpty() || elements.size() > MAX_RECIPIENTS) {
            throw new MalformedGeneration("generation with " + elements.size() + " recipients");
        }
        for (JsonElement element : elements) {
            recipients.add(RecipientJson.read(StrictJson.asObject(element, FAULT)));
        }
        return new Generation(
                (int) StrictJson.integer(object, "generation", 1, MAX_NUMBER, FAULT),
                matching(object, "cluster", UUID),
                matching(object, "commitment", KeysetContext.SHA256),
                time(StrictJson.string(object, "created", FAULT)),
                recipients);
    }

    /**
     * Returns the content of the file. It is always the same for the same generation, so that all repositories get identical
     * files.
     */
    public byte[] toJson() {
        JsonObject object = new JsonObject();
        object.addProperty("format", FORMAT);
        object.addProperty("cluster", cluster);
        object.addProperty("generation", number);
        object.addProperty("commitment", commitment);
        object.addProperty("created", TIME.format(created));
        JsonArray array = new JsonArray();
        recipients.forEach(recipient -> array.add(RecipientJson.write(recipient)));
        object.add("recipients", array);
        return (object + "\n").getBytes(UTF_8);
    }

    private static String matching(JsonObject object, String name, Pattern form) {
        String value = StrictJson.string(object, name, FAULT);
        if (!form.matcher(value).matches()) {
            throw new MalformedGeneration("generation's field '" + name + "' has a wrong format");
        }
        return value;
    }

    private static Instant time(String text) {
        try {
            return Instant.from(TIME.parse(text));
        } catch (DateTimeException e) {
            throw new MalformedGeneration("generation's field 'created' is not a time in UTC with microseconds", e);
        }
    }
}
