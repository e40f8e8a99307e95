package io.tidemark.pipeline.repository.catalog.sealed;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The description that is sealed with each object: a JSON object, documented in docs/FORMAT.md. Fields that all objects have
 * are methods; the fields of one kind of object are read by name. Facts never contain keys, secrets or content. Immutable.
 */
public final class Facts {
    private static final int FIRST_FORMAT = 1;

    /** Only manifests have a format other than the first. */
    private static final int LAST_MANIFEST_FORMAT = 2;

    public static final String WAL = "wal";
    public static final String HISTORY = "history";
    public static final String BACKUP_HISTORY = "backup-history";

    private static final String DIGESTED = "digested";
    private static final String FRAMES = "frames";

    private final JsonObject json;
    private final String kind;
    private final ContentDigest digest;

    private Facts(JsonObject json, String kind, ContentDigest digest) {
        this.json = json;
        this.kind = kind;
        this.digest = digest;
    }

    /** Returns facts with the common fields; {@link #with} adds the others. */
    public static Facts of(String kind, ContentDigest digest, Instant written, String tool) {
        JsonObject json = new JsonObject();
        json.addProperty("kind", kind);
        json.addProperty("format", FIRST_FORMAT);
        json.addProperty("written", UtcTime.format(written));
        json.addProperty("tool", tool);
        json.addProperty("size", digest.sizeBytes());
        json.addProperty("sha256", digest.sha256());
        return new Facts(json, kind, digest);
    }

    /**
     * @param where the object, for messages
     * @throws IntegrityFailed if the text is no JSON object with the common fields, or has a field twice
     * @throws NotInThisVersion for an unknown format
     */
    public static Facts parse(String where, String json) {
        try {
            JsonFields fields = JsonFields.parse("facts", ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)));
            long format = fields.whole("format", 0, Integer.MAX_VALUE);
            int last =
                    fields.has("kind") && fields.text("kind").equals("manifest") ? LAST_MANIFEST_FORMAT : FIRST_FORMAT;
            if (format < FIRST_FORMAT || format > last) {
                throw new NotInThisVersion(where + " has format " + format + ", this version knows up to " + last);
            }
            ContentDigest digest = new ContentDigest(fields.text("sha256"), fields.whole("size", 0, Long.MAX_VALUE));
            return new Facts(fields.json(), fields.text("kind"), digest);
        } catch (IllegalArgumentException refused) {
            throw new IntegrityFailed(where + ": " + refused.getMessage(), refused);
        }
    }

    /**
     * Returns the same facts with the note that {@code sha256} is the digest of the compressed frames, not of the expanded
     * file. Packs use this, because digesting them a second time takes too long.
     */
    public Facts digestOfFrames() {
        return with(DIGESTED, FRAMES);
    }

    /** Whether {@code sha256} is the digest of the compressed frames. */
    public boolean isDigestOfFrames() {
        return text(DIGESTED).filter(FRAMES::equals).isPresent();
    }

    public Facts with(String name, String value) {
        return with(name, new JsonPrimitive(value));
    }

    public Facts with(String name, long value) {
        return with(name, new JsonPrimitive(value));
    }

    /** @param value copied */
    public Facts with(String name, JsonElement value) {
        JsonObject more = json.deepCopy();
        more.add(name, value.deepCopy());
        return new Facts(more, kind, digest);
    }

    public Facts without(String name) {
        JsonObject fewer = json.deepCopy();
        fewer.remove(name);
        return new Facts(fewer, kind, digest);
    }

    /** Returns the same facts for other content. */
    public Facts describing(ContentDigest other) {
        return new Facts(json, kind, other).with("size", other.sizeBytes()).with("sha256", other.sha256());
    }

    /** Returns the kind of the object, such as {@code wal}, {@code history} or {@code pack}. */
    public String kind() {
        return kind;
    }

    /** Returns size and digest of the expanded file. For a pack the digest is that of its frames. */
    public ContentDigest digest() {
        return digest;
    }

    /** Returns the size of the expanded file in bytes. */
    public long size() {
        return digest.sizeBytes();
    }

    /** Returns the SHA-256 of the expanded file, or of a pack's frames, as 64 hex digits. */
    public String sha256() {
        return digest.sha256();
    }

    /** Returns a field; empty if it is missing or no text. */
    public Optional<String> text(String name) {
        return json.get(name) instanceof JsonPrimitive value && value.isString()
                ? Optional.of(value.getAsString())
                : Optional.empty();
    }

    /** Returns a field; empty if it is missing or no whole number. */
    public OptionalLong whole(String name) {
        return json.get(name) instanceof JsonPrimitive value
                        && value.isNumber()
                        && value.getAsString().matches("-?[0-9]{1,18}")
                ? OptionalLong.of(Long.parseLong(value.getAsString()))
                : OptionalLong.empty();
    }

    /**
     * Returns the segment size of the cluster that wrote a WAL segment.
     *
     * @param where the segment, for messages
     * @throws IntegrityFailed if these facts have no valid segment size
     */
    public WalSegmentSize segmentSize(String where) {
        long bytes = whole("segmentSize").orElse(0);
        if (bytes > Integer.MAX_VALUE || !WalSegmentSize.isPossible((int) bytes)) {
            throw new IntegrityFailed(where + " says that a segment has " + bytes + " bytes");
        }
        return new WalSegmentSize((int) bytes);
    }

    /** Returns a copy of all fields. */
    public JsonObject json() {
        return json.deepCopy();
    }

    /** Returns the JSON text, with the fields in the order in which they were added. */
    public String toJson() {
        return json.toString();
    }

    @Override
    public String toString() {
        return toJson();
    }

    public int format() {
        return json.get("format").getAsInt();
    }

    /** Returns the same facts with another format number, which older versions refuse. */
    public Facts ofFormat(int number) {
        JsonObject copy = json.deepCopy();
        copy.addProperty("format", number);
        return new Facts(copy, kind, digest);
    }
}
