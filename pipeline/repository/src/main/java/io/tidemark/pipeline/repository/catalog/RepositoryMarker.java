package io.tidemark.pipeline.repository.catalog;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The marker {@code tidemark.json}, which lies unencrypted in the root of a repository and names the cluster. Anybody could
 * write it, so the name counts only after a keyset has been opened with the same uuid.
 *
 * @param cluster the cluster's uuid, 36 lower-case characters, the same in all its repositories
 * @param repository 32 hex digits, different in each repository
 */
public record RepositoryMarker(int format, String cluster, String repository, Instant created) {
    /** The format that this version reads and writes. */
    public static final int FORMAT = 1;

    /** The largest size of a marker. */
    public static final int MAX_BYTES = 4096;

    private static final String WHAT = "repository marker tidemark.json";
    /** The form of a uuid. */
    public static final String CLUSTER = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";

    private static final String REPOSITORY = "[0-9a-f]{32}";
    private static final Pattern IS_UUID = Pattern.compile(CLUSTER);
    private static final Pattern IS_REPOSITORY = Pattern.compile(REPOSITORY);

    public RepositoryMarker {
        if (format != FORMAT
                || !IS_UUID.matcher(cluster).matches()
                || !IS_REPOSITORY.matcher(repository).matches()) {
            throw new IllegalArgumentException("invalid marker: " + format + ", " + cluster + ", " + repository);
        }
    }

    public static String newUuid(SecureRandom random) {
        long high = random.nextLong() & ~0xF000L | 0x4000L;
        long low = random.nextLong() & 0x3FFFFFFFFFFFFFFFL | Long.MIN_VALUE;
        return new UUID(high, low).toString();
    }

    public static String newId(SecureRandom random) {
        byte[] id = new byte[16];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }

    /** Makes the marker of a new repository. */
    public static RepositoryMarker of(String cluster, String repository, Instant created) {
        return new RepositoryMarker(FORMAT, cluster, repository, created);
    }

    /**
     * Parses a marker, which an attacker may have written.
     *
     * @param utf8 lent
     * @throws IllegalArgumentException for anything that is no marker of this format
     */
    public static RepositoryMarker parse(ByteBuffer utf8) {
        JsonFields fields = JsonFields.parse(WHAT, utf8);
        long format = fields.whole("format", 0, Integer.MAX_VALUE);
        if (format != FORMAT) {
            throw new IllegalArgumentException(
                    "repository format " + format + " is not known to this version, which reads format " + FORMAT);
        }
        RepositoryMarker marker = new RepositoryMarker(
                FORMAT, fields.text("cluster", CLUSTER), fields.text("repository", REPOSITORY), fields.time("created"));
        fields.requireNothingElse();
        return marker;
    }

    /** Returns the bytes of the object. */
    public byte[] toJson() {
        JsonObject json = new JsonObject();
        json.addProperty("format", format);
        json.addProperty("cluster", cluster);
        json.addProperty("repository", repository);
        json.addProperty("created", UtcTime.format(created));
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
