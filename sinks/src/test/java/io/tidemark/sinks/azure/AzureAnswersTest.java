package io.tidemark.sinks.azure;

import static io.tidemark.sinks.testing.cloud.StoreUses.CONTENT;

import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.testing.cloud.AnswerContract;
import io.tidemark.sinks.testing.cloud.CloudClient;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Call;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import io.tidemark.sinks.testing.cloud.StoreUses;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The answers are those of the reference of Azure Blob Storage's REST API. */
final class AzureAnswersTest extends AnswerContract {
    private static final String ID = "x-ms-request-id";
    private static final String TYPE = "x-ms-blob-type";
    private static final String NAME = "<Name>a+b%/prod/a</Name>";
    private static final String MODIFIED = "<Last-Modified>" + TIME + "</Last-Modified>";

    private CloudClient client;
    private StoreUses uses;

    @Override
    protected String line(Call call) {
        return super.line(call) + (call.header("x-ms-range").isEmpty() ? "" : " range");
    }

    @Override
    protected List<Kind> kinds(URI endpoint) {
        client = new CloudClient(endpoint);
        client.secret.set("a2V5");
        uses = opened(Login.ACCOUNT_KEY);
        return Stream.of(changes(), listings(), reads()).flatMap(List::stream).toList();
    }

    private StoreUses opened(Login login) {
        return new StoreUses(client.open(Vendor.AZURE, login, "container").store("prod"));
    }

    private List<Kind> changes() {
        Reply staged = Reply.of(201, "").with(ID, "1").with("x-ms-request-server-encrypted", "true");
        Reply made = staged.with("ETag", "\"1\"");
        return List.of(
                new Kind("Put Block List", "PUT .*comp=blocklist.*", made, List.of("ETag"), uses::putInParts),
                new Kind("Put Block", "PUT .*comp=block.*", staged, List.of(ID), uses::putInParts),
                new Kind("Put Blob", "PUT .*", made, List.of("ETag"), uses::put),
                new Kind("Delete Blob", "DELETE .*", Reply.of(202, "").with(ID, "1"), List.of(ID), uses::delete));
    }

    private List<Kind> listings() {
        Reply page = xml(
                        "EnumerationResults",
                        "<Blobs><Blob>" + NAME + "<Properties>" + MODIFIED
                                + "<Content-Length>4</Content-Length></Properties></Blob></Blobs><NextMarker />")
                .with(ID, "1");
        List<String> proofs = List.of(ID, "<NextMarker />", "<Blobs>.*</Blobs>", "<Name>.*</Name>", MODIFIED);
        return List.of(
                new Kind(
                        "List Blobs of one level",
                        "GET .*delimiter.*",
                        page,
                        proofs,
                        () -> uses.store().list("", "0").then().block()),
                new Kind("List Blobs", "GET .*comp=list.*", page, proofs, uses::list));
    }

    private List<Kind> reads() {
        // The library would keep a token for the whole process if it lasted five minutes.
        String end = ",\"expires_on\":\"" + Instant.now().plusSeconds(280).getEpochSecond() + "\"";
        return List.of(
                new Kind(
                        "the token of a managed identity",
                        "GET /metadata/.*",
                        json(200, "{\"access_token\":\"t\"" + end + "}"),
                        List.of("\"access_token\":\"t\",", end),
                        () -> opened(Login.METADATA).stat()),
                new Kind(
                        "Get Blob of a range",
                        "GET .* range",
                        blob(206, "bc").with("Content-Range", "bytes 1-2/4"),
                        List.of("Content-Range", TYPE),
                        uses::getRange),
                new Kind("Get Blob", "GET .*", blob(200, CONTENT), List.of(TYPE), uses::get),
                new Kind(
                        "Get Blob Properties",
                        "HEAD .*",
                        blob(200, "").with("Content-Length", "4"),
                        List.of(TYPE, "Content-Length", "Last-Modified"),
                        uses::stat));
    }

    private static Reply blob(int status, String content) {
        return Reply.of(status, content)
                .with(ID, "1")
                .with(TYPE, "BlockBlob")
                .with("ETag", "\"1\"")
                .with("Last-Modified", TIME);
    }
}
