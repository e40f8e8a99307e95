package io.tidemark.sinks.google;

import static io.tidemark.sinks.testing.cloud.StoreUses.CONTENT;
import static io.tidemark.sinks.testing.cloud.StoreUses.NAME;

import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.testing.cloud.AnswerContract;
import io.tidemark.sinks.testing.cloud.CloudClient;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Call;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import io.tidemark.sinks.testing.cloud.StoreUses;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/** The answers are those of the reference of Cloud Storage's JSON API. The listing that would confirm a 404 fails, because it has no kind here. */
final class GoogleAnswersTest extends AnswerContract {
    private static final String GENERATION = "X-Goog-Generation";
    private static final String KIND = "\"kind\":\"[^\"]*\",";
    private static final String NAMED = "\"name\":\"[^\"]*\",";
    private static final int LONG = CloudClient.PART_BYTES + 1;

    private CloudClient client;
    private StoreUses uses;

    @Override
    protected String line(Call call) {
        return (super.line(call) + " " + call.header("Content-Range")).strip();
    }

    @Override
    protected List<Kind> kinds(URI endpoint) {
        client = new CloudClient(endpoint);
        uses = opened(Login.NONE);
        return Stream.of(changes(), reads()).flatMap(List::stream).toList();
    }

    private StoreUses opened(Login login) {
        return new StoreUses(client.open(Vendor.GOOGLE, login, "bucket").store("prod"));
    }

    private static String object(int size) {
        return "{\"kind\":\"storage#object\",\"name\":\"a+b%/prod/a\",\"size\":\"" + size
                + "\",\"timeCreated\":\"2026-01-01T00:00:00Z\"}";
    }

    private void putLong() {
        uses.store().putIfAbsent(NAME, ObjectBody.of(new byte[LONG])).then().block();
    }

    private List<Kind> changes() {
        List<String> ofAnUpload = List.of(KIND, NAMED, "\"size\":\"[0-9]*\",");
        return List.of(
                new Kind("insert", "POST .*=multipart.*", json(200, object(4)), ofAnUpload, uses::put),
                new Kind(
                        "begin an upload",
                        "POST .*=resumable.*",
                        Reply.of(200, "").with("Location", "/session"),
                        List.of("Location"),
                        uses::putInParts),
                new Kind("last chunk", "PUT .*/4", json(200, object(4)), ofAnUpload, uses::putInParts),
                new Kind(
                        "chunk",
                        "PUT .*/\\*",
                        Reply.of(308, "").with("Range", "bytes=0-" + (LONG - 2)),
                        List.of("Range"),
                        this::putLong),
                new Kind("last of two chunks", "PUT .*", json(200, object(LONG)), List.of(), this::putLong),
                new Kind("delete", "DELETE .*", Reply.of(204, ""), List.of(), uses::delete));
    }

    private List<Kind> reads() {
        return List.of(
                new Kind(
                        "the token of the metadata server",
                        "GET /computeMetadata/.*",
                        json(200, "{\"access_token\":\"t\",\"expires_in\":3600}"),
                        List.of("\"access_token\":\"t\",", ",\"expires_in\":3600"),
                        () -> opened(Login.METADATA).stat()),
                new Kind(
                        "download of a range",
                        "GET .* range",
                        Reply.of(206, "bc").with(GENERATION, "1").with("Content-Range", "bytes 1-2/4"),
                        List.of("Content-Range", GENERATION),
                        uses::getRange),
                new Kind(
                        "download",
                        "GET .*alt=media.*",
                        Reply.of(200, CONTENT).with(GENERATION, "1"),
                        List.of(GENERATION),
                        uses::get),
                new Kind(
                        "list",
                        "GET .*/o\\?.*maxResults=1000.*",
                        json(200, "{\"kind\":\"storage#objects\",\"items\":[" + object(4) + "]}"),
                        List.of(KIND, NAMED),
                        uses::list),
                new Kind("get metadata", "GET .*/o/.*", json(200, object(4)), List.of(KIND, NAMED), uses::stat),
                new Kind(
                        "get the bucket",
                        "GET .*/bucket\\?.*",
                        json(200, "{\"kind\":\"storage#bucket\",\"name\":\"bucket\"}"),
                        List.of(KIND),
                        uses::lifecycle));
    }
}
