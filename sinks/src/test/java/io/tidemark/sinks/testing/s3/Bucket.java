package io.tidemark.sinks.testing.s3;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** A bucket in memory, with its objects and unfinished uploads. Every method is atomic. */
final class Bucket {

    /** Listings are sorted by the bytes of the keys. */
    private static final Comparator<String> BY_BYTES =
            Comparator.comparing((String key) -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private final NavigableMap<String, Stored> objects = new TreeMap<>(BY_BYTES);
    private final NavigableMap<String, Upload> uploads = new TreeMap<>();
    private Comparator<String> order = BY_BYTES;
    private int uploadsBegun;
    private String lifecycle = "";

    /** An object. Its {@code content} is shared and never changed. */
    static final class Stored {
        final byte[] content;
        final String etag;
        volatile Instant modified = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        final Map<String, String> headers;

        @Nullable
        String retainedUntil;

        Stored(byte[] content, String etag, Map<String, String> headers) {
            this.content = content;
            this.etag = etag;
            this.headers = headers;
            this.retainedUntil = headers.get("x-amz-object-lock-retain-until-date");
        }
    }

    static final class Upload {
        final String key;
        final Instant begun = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        final Map<String, String> headers;
        final NavigableMap<Integer, Stored> parts = new TreeMap<>();

        Upload(String key, Map<String, String> headers) {
            this.key = key;
            this.headers = headers;
        }
    }

    /** Returns the bucket's lifecycle rules as XML; empty if there are none. */
    synchronized String lifecycle() {
        return lifecycle;
    }

    synchronized void lifecycle(String configuration) {
        lifecycle = configuration;
    }

    synchronized @Nullable Stored find(String key) {
        return objects.get(key);
    }

    /** Stores an object. Returns null if the condition in the headers does not hold. */
    synchronized @Nullable Stored put(String key, byte[] content, Map<String, String> headers) {
        return store(key, new Stored(content, md5(content), headers), headers);
    }

    private @Nullable Stored store(String key, Stored object, Map<String, String> headers) {
        if ("*".equals(headers.get("if-none-match")) && objects.containsKey(key)) {
            return null;
        }
        objects.put(key, object);
        return object;
    }

    synchronized void delete(String key) {
        objects.remove(key);
    }

    /** Returns the objects whose keys begin with {@code prefix} and come after {@code after}, in order. */
    synchronized NavigableMap<String, Stored> from(String prefix, String after) {
        NavigableMap<String, Stored> found = new TreeMap<>(order);
        found.putAll(objects);
        found.keySet().removeIf(key -> !key.startsWith(prefix) || !isAfter(key, after));
        return found;
    }

    /** A store of directories skips the whole directory whose name it is told to begin after. */
    private boolean isAfter(String key, String after) {
        return order.compare(key, after) > 0 && (order.equals(BY_BYTES) || !key.startsWith(after + "/"));
    }

    synchronized void listDirectoryByDirectory() {
        order = Comparator.comparing(key -> key.replace('/', '\0'), BY_BYTES);
    }

    synchronized String begin(String key, Map<String, String> headers) {
        String id = "upload-" + ++uploadsBegun;
        uploads.put(id, new Upload(key, headers));
        return id;
    }

    synchronized @Nullable Upload upload(String id) {
        return uploads.get(id);
    }

    synchronized NavigableMap<String, Upload> uploads() {
        return new TreeMap<>(uploads);
    }

    /** Adds a part. Returns null if there is no such upload. */
    synchronized @Nullable Stored part(String id, int number, byte[] content, Map<String, String> headers) {
        Upload upload = uploads.get(id);
        if (upload == null) {
            return null;
        }
        Stored part = new Stored(content, md5(content), headers);
        upload.parts.put(number, part);
        return part;
    }

    synchronized boolean abort(String id) {
        return uploads.remove(id) != null;
    }

    /** Makes an object from the parts of an upload. If the condition does not hold, returns null and keeps the upload. */
    synchronized @Nullable Stored complete(
            String id, NavigableMap<Integer, Stored> parts, Map<String, String> conditions) {
        Upload upload = uploads.get(id);
        if (upload == null) {
            throw new IllegalStateException("no upload " + id);
        }
        ByteBuffer whole = ByteBuffer.allocate(
                parts.values().stream().mapToInt(part -> part.content.length).sum());
        ByteBuffer digests = ByteBuffer.allocate(16 * parts.size());
        parts.values().forEach(part -> {
            whole.put(part.content);
            digests.put(HexFormat.of().parseHex(part.etag.replace("\"", "")));
        });
        byte[] content = new byte[whole.position()];
        whole.flip().get(content);
        byte[] joined = new byte[digests.position()];
        digests.flip().get(joined);
        String etag = md5(joined).replaceFirst("\"$", "-" + parts.size() + "\"");
        Stored object = store(upload.key, new Stored(content, etag, upload.headers), conditions);
        if (object != null) {
            uploads.remove(id);
        }
        return object;
    }

    /** Returns the CRC-32C as S3 writes it: big-endian, in base64. */
    static String crc32c(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        int value = (int) crc.getValue();
        return Base64.getEncoder()
                .encodeToString(
                        new byte[] {(byte) (value >>> 24), (byte) (value >>> 16), (byte) (value >>> 8), (byte) value});
    }

    private static String md5(byte[] content) {
        try {
            return '"'
                    + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(content))
                    + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
