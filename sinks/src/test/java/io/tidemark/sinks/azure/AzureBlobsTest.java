package io.tidemark.sinks.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.cloud.CloudConnection;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.testing.cloud.CloudClient;
import io.tidemark.sinks.testing.cloud.LoopbackCertificate;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Call;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

@Tag("slow")
final class AzureBlobsTest {
    private static final ObjectName NAME = ObjectName.of("object");
    private static final String TIME = "Sat, 26 Dec 2026 10:00:00 GMT";
    private static final Reply CREATED = Reply.of(201, "")
            .with("ETag", "\"1\"")
            .with("x-ms-request-id", "1")
            .with("x-ms-request-server-encrypted", "true");
    private static final Reply THERE = Reply.of(200, "")
            .with("Content-Length", "1")
            .with("Last-Modified", TIME)
            .with("x-ms-blob-type", "BlockBlob");

    private static SSLContext usualTls;
    private static LoopbackCertificate loopback;

    private final ScriptedHttp server = new ScriptedHttp(call -> error(404, "BlobNotFound"));
    private final AtomicInteger issued = new AtomicInteger();
    private final ScriptedHttp tokens = new ScriptedHttp(call -> token(3600), loopback.tls());
    private final CloudClient client = new CloudClient(server.endpoint());
    private final ObjectStore store = opened(Login.ACCOUNT_KEY).store("prod");

    /** Azure's library sends secrets over TLS only. */
    @BeforeAll
    static void trustLoopback(@TempDir Path directory) throws Exception {
        usualTls = SSLContext.getDefault();
        loopback = LoopbackCertificate.madeIn(directory);
        SSLContext.setDefault(loopback.tls());
    }

    @AfterAll
    static void trustAsBefore() {
        SSLContext.setDefault(usualTls);
    }

    @AfterEach
    void stop() {
        server.close();
        tokens.close();
    }

    private CloudConnection opened(Login login) {
        client.secret.set("a2V5");
        client.tokensAt(tokens.endpoint());
        return client.open(Vendor.AZURE, login, "container");
    }

    private static Reply error(int status, String code) {
        return Reply.of(status, "<Error><Code>" + code + "</Code><Message>Because.\nRequestId:1</Message></Error>")
                .with("x-ms-error-code", code)
                .with("Content-Type", "application/xml");
    }

    private static Reply page(String next, String... names) {
        String blobs = Stream.of(names)
                .map(name -> name.endsWith("/")
                        ? "<BlobPrefix><Name>a+b%/prod/" + name + "</Name></BlobPrefix>"
                        : "<Blob><Name>a+b%/prod/" + name + "</Name><Properties><Last-Modified>" + TIME
                                + "</Last-Modified><Content-Length>1</Content-Length></Properties></Blob>")
                .collect(Collectors.joining());
        return Reply.of(
                        200,
                        "<EnumerationResults><Blobs>" + blobs + "</Blobs><NextMarker>" + next
                                + "</NextMarker></EnumerationResults>")
                .with("Content-Type", "application/xml")
                .with("x-ms-request-id", "1");
    }

    /** The library keeps a managed identity's token for the whole process, and so for other tests, unless it ends within five minutes. */
    private Reply token(int seconds) {
        return Reply.of(
                200, """
            {"access_token": "t%d", "expires_in": 3600, "expires_on": "%d"}""".formatted(issued.incrementAndGet(), Instant.now().getEpochSecond() + seconds));
    }

    private ObjectStore ofServicePrincipal() {
        client.environment.putAll(
                Map.of("AZURE_CLIENT_ID", "client", "AZURE_TENANT_ID", "tenant", "AZURE_CLIENT_SECRET", "hidden"));
        return opened(Login.SERVICE_PRINCIPAL).store("prod");
    }

    private String requestOf(ObjectStore other) {
        assertThat(other.stat(NAME).block()).isNull();
        return server.calls().get(server.calls().size() - 1);
    }

    private List<String> names() {
        return store.list("").map(found -> found.name().value()).collectList().block();
    }

    private PutOutcome put() {
        return store.putIfAbsent(NAME, ObjectBody.of(new byte[] {1})).block();
    }

    private PutOutcome putInParts() {
        return store.putInPartsIfAbsent(NAME, ObjectBody.of(new byte[] {1})).block();
    }

    @Test
    void notFound_ofAContainerOrAProxy_isNoAbsence() {
        for (Reply notFound : List.of(error(404, "ContainerNotFound"), Reply.of(404, "<html>Not Found</html>"))) {
            for (Mono<?> call : List.of(
                    store.stat(NAME),
                    store.get(NAME).then(),
                    store.delete(NAME),
                    store.list("").then())) {
                server.then(notFound);
                assertThatThrownBy(call::block)
                        .isInstanceOf(StoreUnsuitable.class)
                        .hasMessageContaining("HINT");
            }
        }
    }

    @Test
    void errors_sayWhetherARetryHelps() {
        Map.of(
                        error(403, "AuthorizationPermissionMismatch"),
                        AccessRefused.class,
                        error(403, "AuthenticationFailed"),
                        AccessRefused.class,
                        error(400, "Md5Mismatch"),
                        StoreUnavailable.class,
                        error(500, "OperationTimedOut"),
                        StoreUnavailable.class,
                        CREATED.lost(),
                        StoreUnavailable.class)
                .forEach((reply, kind) -> {
                    server.then(reply);
                    assertThatThrownBy(this::put).isInstanceOf(kind);
                });
        server.then(error(503, "ServerBusy"));
        assertThatThrownBy(this::put)
                .hasMessageContaining("503 ServerBusy: Because.")
                .isInstanceOfSatisfying(
                        StoreUnavailable.class,
                        e -> assertThat(e.asksToSlowDown()).isTrue());
        assertThat(server.calls()).as("nothing is repeated here").hasSize(6);

        server.then(error(409, "BlobArchived"), error(409, "BlobImmutableDueToPolicy"));
        assertThatThrownBy(() -> store.get(NAME).blockLast())
                .isInstanceOf(StoreUnsuitable.class)
                .hasMessageContaining("Rehydrate");
        assertThatThrownBy(() -> store.delete(NAME).block())
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("immutability policy");
    }

    @Test
    void put_carriesItsConditionAndDigest() throws Exception {
        String md5 = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("MD5").digest(new byte[] {1}));
        List<String> seen = new CopyOnWriteArrayList<>();
        Function<Call, Reply> noting = call -> {
            seen.add(call.parameter("comp") + "," + call.header("If-None-Match") + "," + call.header("Content-MD5"));
            return CREATED;
        };
        server.then(noting).then(noting).then(noting);

        assertThat(List.of(put(), putInParts())).containsOnly(PutOutcome.CREATED);
        assertThat(seen).containsExactly(",*," + md5, "block,," + md5, "blocklist,*,");
    }

    @Test
    void put_whoseBlocksAreGoneOrWhoseNameIsImmutable_isPresentOnlyIfTheObjectIsThere() {
        server.then(CREATED, error(400, "InvalidBlockList"), THERE);
        assertThat(putInParts()).isEqualTo(PutOutcome.PRESENT);

        server.then(CREATED, error(400, "InvalidBlockList"));
        assertThatThrownBy(this::putInParts).isInstanceOf(StoreUnavailable.class);

        server.then(error(409, "BlobImmutableDueToPolicy"), THERE);
        assertThat(put()).isEqualTo(PutOutcome.PRESENT);
    }

    @Test
    void get_thatIsCut_failsAndIsNotRepeated() {
        server.then(Reply.of(200, new byte[100_000])
                .with("ETag", "1")
                .with("x-ms-blob-type", "BlockBlob")
                .cutAfter(50_000));

        assertThatThrownBy(() -> store.get(NAME).doOnNext(ByteBuf::release).blockLast())
                .isInstanceOf(StoreUnavailable.class);
        assertThat(server.calls()).hasSize(1);
    }

    @Test
    void list_followsItsMarkerOverAnEmptyPage() {
        server.then(page("one", "a", "folder/"), page("two"), page("", "b"));

        assertThat(names()).containsExactly("a", "b");
        assertThat(server.calls().get(2)).contains("marker=two");
    }

    @Test
    void list_thatIsUnsortedOrCutOrFromAnotherServer_fails() {
        server.then(page("", "a/b", "a.b"));
        assertThatThrownBy(this::names).isInstanceOf(StoreUnsuitable.class).hasMessageContaining("does not sort");

        server.then(page("", "a", "b").cutAfter(170));
        assertThatThrownBy(this::names).isInstanceOf(StoreUnavailable.class);

        server.then(Reply.of(200, "<html></html>").with("Content-Type", "application/xml"));
        assertThatThrownBy(this::names).isInstanceOf(StoreException.class);
    }

    @Test
    void account_withAHierarchicalNamespace_isRefused() {
        server.then(page(""), Reply.of(200, "").with("x-ms-is-hns-enabled", "true"));

        assertThatThrownBy(
                        () -> opened(Login.ACCOUNT_KEY).requireSuitable("prod").block())
                .isInstanceOf(StoreUnsuitable.class)
                .hasMessageContaining("hierarchical namespace");
    }

    @Test
    void signature_isReadAgain_andAWrongOneIsNeitherSentNorShown() {
        ObjectStore signed = opened(Login.SAS).store("prod");
        client.secret.set("https://account.example/container?sig=secret");
        assertThatThrownBy(() -> requestOf(signed))
                .isInstanceOf(AccessRefused.class)
                .hasMessageNotContaining("secret");
        assertThat(server.calls()).isEmpty();

        client.secret.set("?sv=1&sig=a%2Bb");
        assertThat(requestOf(signed)).endsWith("?sv=1&sig=a%2Bb");

        client.secret.set("sv=1&sig=new");
        client.later.set(Duration.ofMinutes(1));
        assertThat(requestOf(signed)).endsWith("?sv=1&sig=new");
    }

    @Test
    void workloadIdentity_exchangesThePodsCurrentToken(@TempDir Path directory) throws IOException {
        ObjectStore workload = opened(Login.WORKLOAD).store("prod");
        assertThatThrownBy(() -> requestOf(workload))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("AZURE_CLIENT_ID");

        Path pods = Files.writeString(directory.resolve("token"), "first");
        client.environment.putAll(Map.of(
                "AZURE_CLIENT_ID",
                "client",
                "AZURE_TENANT_ID",
                "tenant",
                "AZURE_FEDERATED_TOKEN_FILE",
                pods.toString()));
        assertThat(List.of(requestOf(workload), requestOf(workload)))
                .allMatch(request -> request.endsWith("Bearer t1"));

        Files.writeString(pods, "second");
        client.later.set(Duration.ofMinutes(31));
        tokens.then(call -> call.text().contains("client_assertion=second") ? token(3600) : Reply.of(400, "{}"));
        assertThat(requestOf(workload)).endsWith("Bearer t2");
        assertThat(tokens.calls()).containsOnly("POST /tenant/oauth2/v2.0/token");
    }

    @Test
    void managedIdentity_asksTheMetadataService() {
        ObjectStore managed = opened(Login.METADATA).store("prod");
        tokens.then(Reply.of(400, "{\"error_description\": \"Identity not found\"}"))
                .then(call -> call.header("Metadata").equals("true") ? token(200) : Reply.of(400, ""));

        assertThatThrownBy(() -> requestOf(managed))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("Identity not found");
        assertThat(requestOf(managed)).endsWith("Bearer t1");
    }

    @Test
    void listingAfterAName_skipsTheDirectoriesBeforeIt() {
        server.then(
                page("more", "wal/1/"),
                page("", "wal/2/", "wal/3.history", "wal/3/"),
                page("", "wal/2/a", "wal/2/b"),
                page("", "wal/3/a"));

        assertThat(store.list("wal/", "wal/2/a")
                        .map(found -> found.name().value())
                        .collectList()
                        .block())
                .containsExactly("wal/2/b", "wal/3.history", "wal/3/a");
        assertThat(server.calls()).hasSize(4);
        assertThat(server.calls().get(1)).contains("delimiter=", "marker=more");
    }

    @Test
    void cachedToken_endsAtExpiresOn_althoughExpiresInIsLater() {
        ObjectStore managed = opened(Login.METADATA).store("prod");
        tokens.then(token(200), token(200));

        assertThat(requestOf(managed)).endsWith("Bearer t1");
        client.later.set(Duration.ofSeconds(201));
        assertThat(requestOf(managed)).endsWith("Bearer t2");
    }

    @Test
    void servicePrincipal_sendsItsSecret_andFailuresSayWhetherARetryHelps() {
        ObjectStore principal = ofServicePrincipal();
        tokens.then(
                        Reply.of(401, "{\"error\": \"invalid_client\"}"),
                        Reply.of(503, ""),
                        Reply.of(200, "{\"access_token\": \"cut"))
                .then(call -> call.text().contains("client_secret=hidden") ? token(3600) : Reply.of(400, "{}"));

        assertThatThrownBy(() -> requestOf(principal))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("invalid_client");
        assertThatThrownBy(() -> requestOf(principal))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("503");
        assertThatThrownBy(() -> requestOf(principal))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageNotContaining("cut")
                .hasNoCause();
        assertThat(requestOf(principal)).endsWith("Bearer t1");
        assertThat(tokens.calls()).as("nothing is repeated here").hasSize(4);
    }

    @Test
    void servicePrincipal_withACertificate_signsAnAssertion(@TempDir Path directory) throws Exception {
        LoopbackCertificate own = LoopbackCertificate.madeIn(directory, "RSA");
        Path pem = Files.writeString(directory.resolve("both.pem"), own.keyPem() + own.certificatePem());
        ObjectStore principal = ofServicePrincipal();
        client.environment.remove("AZURE_CLIENT_SECRET");
        client.environment.put("AZURE_CLIENT_CERTIFICATE_PATH", pem.toString());
        tokens.then(call -> call.text().contains("client_assertion=ey") ? token(3600) : Reply.of(400, "{}"));

        assertThat(requestOf(principal)).endsWith("Bearer t1");
    }

    @Test
    void authorityWithoutTls_getsNoSecret() {
        ObjectStore principal = ofServicePrincipal();
        client.tokensAt(server.endpoint());

        assertThatThrownBy(() -> requestOf(principal))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("https");
        assertThat(server.calls()).isEmpty();
    }

    @Test
    void refusedToken_isReplaced_andTheRequestIsSentOnceMoreWithItsBody() {
        ObjectStore principal = ofServicePrincipal();
        Reply refused = error(401, "InvalidAuthenticationInfo");
        server.then(refused).then(call -> call.body().length == 3 ? CREATED : error(400, "Md5Mismatch"));
        assertThat(principal
                        .putIfAbsent(NAME, ObjectBody.of(new byte[] {1, 2, 3}))
                        .block())
                .isEqualTo(PutOutcome.CREATED);
        assertThat(server.calls().get(1)).endsWith("Bearer t2");

        server.then(refused, refused);

        assertThatThrownBy(() -> principal.stat(NAME).block()).isInstanceOf(AccessRefused.class);
        assertThat(server.calls()).hasSize(4);
    }

    @Test
    void refusedSignature_isTriedOnceMore_ifItsFileHasANewOne() {
        ObjectStore signed = opened(Login.SAS).store("prod");
        client.secret.set("sv=1&sig=old");
        server.then(call -> {
            client.secret.set("sv=1&sig=new");
            return error(403, "AuthenticationFailed");
        });

        assertThat(requestOf(signed)).endsWith("?sv=1&sig=new");
    }
}
