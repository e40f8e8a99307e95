package io.tidemark.sinks.testing.cloud;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Call;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Google's JSON API in memory, where every bucket exists. Unlike fake-gcs-server, it does what Google documents for uploads: it checks
 * X-Goog-Hash and the length of chunks, ignores bytes that it already has, and repeats the last answer of a finished upload. Its pages are
 * short, so that every listing has several.
 */
public final class ScriptedGcs implements Function<Call, Reply> {
    private static final int PAGE = 40;
    private static final Pattern PATH = Pattern.compile("(/upload|/download)?/storage/v1/b/([^/]+)(/o)?(?:/(.+))?");
    private static final Pattern CHUNK = Pattern.compile("bytes ([0-9]+)-[0-9]+/(.+)");

    private final TreeMap<String, Kept> objects = new TreeMap<>();
    private final List<Session> sessions = new ArrayList<>();

    @SuppressWarnings("ArrayRecordComponent")
    private record Kept(String name, byte[] bytes, String crc, Instant made) {
        JsonObject json() {
            JsonObject json = new JsonObject();
            Map.of(
                            "kind",
                            "storage#object",
                            "name",
                            name,
                            "size",
                            "" + bytes.length,
                            "crc32c",
                            crc,
                            "timeCreated",
                            made.toString())
                    .forEach(json::addProperty);
            return json;
        }
    }

    private record Session(Call begun, ByteArrayOutputStream bytes, AtomicReference<Reply> result) {}

    public static Reply error(int status, String message) {
        return Reply.of(status, "{\"error\": {\"code\": " + status + ", \"message\": \"" + message + "\"}}");
    }

    @Override
    public synchronized Reply apply(Call call) {
        Matcher path = PATH.matcher(call.uri().getPath());
        if (!path.matches()) {
            return Reply.of(404, "Not Found");
        }
        String bucket = path.group(2) + "/";
        if (path.group(3) == null) {
            return Reply.of(200, "{\"kind\": \"storage#bucket\"}");
        }
        if ("/upload".equals(path.group(1))) {
            return upload(bucket, call);
        }
        if (path.group(4) == null) {
            return list(bucket, call);
        }
        String key = bucket + path.group(4);
        Kept kept = call.method().equals("DELETE") ? objects.remove(key) : objects.get(key);
        boolean media = call.parameter("alt").equals("media");
        if (kept == null) {
            return media ? Reply.of(404, "No such object: " + key) : error(404, "No such object: " + key);
        }
        if (call.method().equals("DELETE")) {
            return Reply.of(204, "");
        }
        return media
                ? media(kept.bytes(), call.header("Range")).with("X-Goog-Generation", "1")
                : Reply.of(200, kept.json().toString());
    }

    private static Reply media(byte[] bytes, String range) {
        if (range.isEmpty()) {
            return Reply.of(200, bytes);
        }
        String[] ends = range.substring("bytes=".length()).split("-", -1);
        int from = Integer.parseInt(ends[0]);
        int last = Math.min(Integer.parseInt(ends[1]), bytes.length - 1);
        return from >= bytes.length
                ? Reply.of(416, "Request range not satisfiable")
                : Reply.of(206, Arrays.copyOfRange(bytes, from, last + 1))
                        .with("Content-Range", "bytes " + from + "-" + last + "/" + bytes.length);
    }

    private Reply list(String bucket, Call call) {
        int most = Math.min(PAGE, Integer.parseInt(call.parameter("maxResults")));
        String from = Collections.max(
                List.of(call.parameter("prefix"), call.parameter("startOffset"), call.parameter("pageToken")));
        List<Kept> found = objects.tailMap(bucket + from).entrySet().stream()
                .takeWhile(entry -> entry.getKey().startsWith(bucket + call.parameter("prefix")))
                .limit(most + 1L)
                .map(Map.Entry::getValue)
                .toList();
        JsonObject page = new JsonObject();
        JsonArray items = new JsonArray();
        found.stream().limit(most).forEach(kept -> items.add(kept.json()));
        page.addProperty("kind", "storage#objects");
        if (!items.isEmpty()) {
            page.add("items", items);
        }
        if (found.size() > most) {
            page.addProperty("nextPageToken", found.get(most).name());
        }
        return Reply.of(200, page.toString());
    }

    private Reply upload(String bucket, Call call) {
        if (!call.parameter("upload_id").isEmpty()) {
            Session session = sessions.get(Integer.parseInt(call.parameter("upload_id")));
            if (call.method().equals("DELETE")) {
                session.result().compareAndSet(null, Reply.of(499, ""));
            }
            return session.result().get() == null
                    ? chunk(bucket, session, call)
                    : session.result().get();
        }
        if (call.parameter("uploadType").equals("resumable")) {
            if (isTaken(bucket, call)) {
                return error(412, "At least one of the pre-conditions you specified did not hold.");
            }
            sessions.add(new Session(call, new ByteArrayOutputStream(), new AtomicReference<>()));
            return Reply.of(200, "")
                    .with("Location", "https://elsewhere.invalid" + call.uri() + "&upload_id=" + (sessions.size() - 1));
        }
        String[] parts =
                call.text().split("(\r\n)?--" + call.header("Content-Type").replaceFirst(".*boundary=", ""), -1);
        JsonObject metadata =
                JsonParser.parseString(parts[1].split("\r\n\r\n", 2)[1]).getAsJsonObject();
        return store(
                bucket,
                call,
                parts[2].split("\r\n\r\n", 2)[1].getBytes(StandardCharsets.ISO_8859_1),
                metadata.get("crc32c").getAsString());
    }

    private Reply chunk(String bucket, Session session, Call call) {
        Matcher range = CHUNK.matcher(call.header("Content-Range"));
        int known = range.matches() ? session.bytes().size() - Integer.parseInt(range.group(1)) : -1;
        if (known < 0 || range.group(2).equals("*") && call.body().length % (256 << 10) != 0) {
            return error(400, "Invalid request.");
        }
        session.bytes().write(call.body(), known, call.body().length - known);
        if (range.group(2).equals("*")) {
            return Reply.of(308, "").with("Range", "bytes=0-" + (session.bytes().size() - 1));
        }
        session.result()
                .set(store(
                        bucket,
                        session.begun(),
                        session.bytes().toByteArray(),
                        call.header("X-Goog-Hash").replace("crc32c=", "")));
        session.bytes().reset();
        return session.result().get();
    }

    private boolean isTaken(String bucket, Call call) {
        return call.parameter("ifGenerationMatch").equals("0") && objects.containsKey(bucket + call.parameter("name"));
    }

    private Reply store(String bucket, Call call, byte[] bytes, String said) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        String calculated = Base64.getEncoder()
                .encodeToString(
                        ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
        if (!calculated.equals(said)) {
            return error(400, "Provided CRC32C " + said + " doesn't match calculated CRC32C " + calculated + ".");
        }
        if (isTaken(bucket, call)) {
            return error(412, "At least one of the pre-conditions you specified did not hold.");
        }
        Kept kept = new Kept(
                call.parameter("name"), bytes, calculated, Instant.now().truncatedTo(ChronoUnit.MILLIS));
        objects.put(bucket + kept.name(), kept);
        return Reply.of(200, kept.json().toString());
    }
}
