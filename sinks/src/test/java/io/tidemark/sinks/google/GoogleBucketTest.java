package io.tidemark.sinks.google;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.testing.cloud.CloudClient;
import io.tidemark.sinks.testing.cloud.CloudContract;
import io.tidemark.sinks.testing.cloud.LoopbackCertificate;
import io.tidemark.sinks.testing.cloud.ScriptedGcs;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Call;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

@Tag("slow")
final class GoogleBucketTest extends CloudContract {
    private static final ObjectName NAME = ObjectName.of("object");

    private final ScriptedGcs service = new ScriptedGcs();
    private final ScriptedHttp server = new ScriptedHttp(service);
    private final AtomicInteger issued = new AtomicInteger();
    private final ScriptedHttp tokens = new ScriptedHttp(call -> token());
    private final CloudClient client = new CloudClient(server.endpoint());

    @Override
    protected ObjectStore emptyStore() {
        return opened(Login.NONE);
    }

    @Override
    protected CloudClient client() {
        return client;
    }

    @AfterEach
    void stop() {
        server.close();
        tokens.close();
    }

    private ObjectStore opened(Login login) {
        client.tokensAt(tokens.endpoint());
        return client.open(Vendor.GOOGLE, login, "bucket").store("prod");
    }

    /** The token ends in an hour by the client's clock. The library counts from the system's clock. */
    private Reply token() {
        return Reply.of(
                        200,
                        "{\"access_token\": \"t" + issued.incrementAndGet()
                                + "\", \"expires_in\": "
                                + (3600 + client.later.get().toSeconds()) + ", \"token_type\": \"Bearer\","
                                + " \"issued_token_type\": \"urn:ietf:params:oauth:token-type:access_token\"}")
                .with("Content-Type", "application/json");
    }

    private String tokenUsedBy(ObjectStore store) {
        now(store.stat(NAME).hasElement());
        return server.calls().get(server.calls().size() - 1).replaceFirst(".* Bearer ", "");
    }

    @Test
    void notFound_ofABucketOrAProxy_isNoAbsence() {
        for (Reply notFound : List.of(
                ScriptedGcs.error(404, "The specified bucket does not exist."),
                Reply.of(404, "<html>Not Found</html>"))) {
            for (Mono<?> call : List.of(store().stat(NAME), store().get(NAME).then(), store().delete(NAME))) {
                server.then(notFound, notFound);
                assertThatThrownBy(call::block)
                        .isInstanceOf(StoreUnsuitable.class)
                        .hasMessageContaining("gcs.bucket");
            }
        }
    }

    @Test
    void notFound_forAnObjectThatIsListed_isNoAbsence() {
        put("object", bytes("x"));
        server.then(Reply.of(404, "Not Found"));

        assertThatThrownBy(() -> read("object")).isInstanceOf(StoreUnavailable.class);
    }

    @Test
    void notFound_forAnObjectThatIsListedAfterAnEmptyPage_isNoAbsence() {
        put("object", bytes("x"));
        server.then(
                Reply.of(404, "Not Found"), Reply.of(200, "{\"kind\": \"storage#objects\", \"nextPageToken\": \"a\"}"));

        assertThat(stat("object")).isNotNull();
    }

    @Test
    void delete_withAnotherStatus_countsIfTheObjectIsGone() {
        put("object", bytes("x"));
        server.then(call -> service.apply(call).status() == 204 ? Reply.of(200, "null") : Reply.of(500, ""));

        now(store().delete(NAME).thenReturn("deleted"));

        assertThat(names("")).isEmpty();
    }

    @Test
    void list_withAnEmptyPageInTheMiddle_goesOn_butAnotherServersAnswerIsNoListing() {
        put("object", bytes("x"));
        server.then(Reply.of(200, "{\"kind\": \"storage#objects\", \"nextPageToken\": \"a\"}"));
        assertThat(names("")).containsExactly("object");

        server.then(Reply.of(200, "{}"));
        assertThatThrownBy(() -> names("")).isInstanceOf(StoreUnavailable.class);
    }

    @Test
    void errors_sayWhetherARetryHelps() {
        Map.of(
                        401,
                        AccessRefused.class,
                        403,
                        AccessRefused.class,
                        400,
                        StoreUnsuitable.class,
                        408,
                        StoreUnavailable.class,
                        502,
                        StoreUnavailable.class)
                .forEach((status, kind) -> {
                    server.then(ScriptedGcs.error(status, "because"));
                    assertThatThrownBy(() -> put("object", bytes("x")))
                            .isInstanceOf(kind)
                            .hasMessageContaining(status + " because");
                });
        server.then(ScriptedGcs.error(429, "slower"));
        assertThatThrownBy(() -> put("object", bytes("x")))
                .isInstanceOfSatisfying(
                        StoreUnavailable.class,
                        e -> assertThat(e.asksToSlowDown()).isTrue());
        assertThat(server.calls()).as("nothing is repeated here").hasSize(6);
    }

    @Test
    void chunks_thatAreKeptInPartOrWhoseAnswerIsLost_areSentAgain() {
        byte[] content = random(CloudClient.PART_BYTES + 10);
        server.then(service)
                .then(call -> service.apply(
                        new Call(call.method(), call.uri(), call.headers(), Arrays.copyOf(call.body(), 256 << 10))))
                .then(service)
                .then(call -> service.apply(call).lost());

        assertThat(put("object", content)).isEqualTo(PutOutcome.CREATED);

        assertThat(server.calls()).hasSize(5);
        assertThat(Arrays.equals(read("object"), content)).isTrue();
    }

    @Test
    void byte_thatIsDamagedOnItsWay_storesNothing() {
        Function<Call, Reply> damaging = call -> {
            call.body()[1000] ^= 1;
            return service.apply(call);
        };
        server.then(damaging);
        assertThatThrownBy(() -> put("object", random(2000)))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("CRC32C");

        server.then(service).then(damaging);
        assertThatThrownBy(() -> put("object", random(CloudClient.PART_BYTES + 10)))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("CRC32C");

        assertThat(names("")).isEmpty();
    }

    @Test
    void session_thatHasExpired_failsTheWholePutAtOnce() {
        server.then(service).then(Reply.of(410, ""));

        assertThatThrownBy(() -> put("object", random(CloudClient.PART_BYTES + 10)))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("begin again");
        assertThat(server.calls()).extracting(call -> call.substring(0, 3)).containsExactly("POS", "PUT", "DEL");
    }

    @Test
    void get_thatIsCutOrIgnoresTheRange_fails() {
        put("object", random(100_000));
        server.then(call -> service.apply(call).cutAfter(50_000));
        assertThatThrownBy(() -> read("object")).isInstanceOf(StoreUnavailable.class);

        server.then(Reply.of(200, random(200)).with("X-Goog-Generation", "1"));
        assertThatThrownBy(() -> collect(store().get(NAME, ByteRange.of(5, 100))))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("header Range");

        server.then(Reply.of(200, random(100)).with("X-Goog-Generation", "1"));
        assertThatThrownBy(() -> collect(store().get(NAME, ByteRange.of(5, 100))))
                .isInstanceOf(DamagedObject.class);
    }

    @Test
    void rulesOfTheBucket_thatDeleteLiveObjectsOfTheRoot_areReported() {
        Reply bucket = Reply.of(200, """
            {"kind": "storage#bucket", "retentionPolicy": {"retentionPeriod": "604800", "isLocked": true}, "lifecycle": {"rule": [
             {"action": {"type": "Delete"}, "condition": {"age": 30}},
             {"action": {"type": "Delete"}, "condition": {"age": 2, "matchesPrefix": ["other/", "a+b%/prod/index/"]}},
             {"action": {"type": "Delete"}, "condition": {"age": 3, "isLive": false}},
             {"action": {"type": "SetStorageClass", "storageClass": "ARCHIVE"}, "condition": {"age": 4}}]}}""");
        server.then(bucket, bucket);

        assertThat(now(store().lifecycle().collectList()))
                .containsExactly(
                        new LifecycleRule("", LifecycleRule.Effect.DELETED, "", Duration.ofDays(30)),
                        new LifecycleRule("", LifecycleRule.Effect.DELETED, "index/", Duration.ofDays(2)));
        assertThat(now(store().defaultLock(NAME))).isEqualTo(new LockRule("compliance", 7));
    }

    @Test
    void token_isRenewedAfterHalfItsLife_andServesWhileItsServiceIsAway() {
        ObjectStore store = opened(Login.METADATA);
        tokens.then(call -> call.header("Metadata-Flavor").equals("Google") ? token() : Reply.of(403, ""));
        assertThat(List.of(tokenUsedBy(store), tokenUsedBy(store))).containsOnly("t1");

        client.later.set(Duration.ofMinutes(31));
        assertThat(tokenUsedBy(store)).isEqualTo("t2");

        client.later.set(Duration.ofMinutes(62));
        tokens.then(Reply.of(503, ""), Reply.of(503, ""));
        assertThat(tokenUsedBy(store)).isEqualTo("t2");

        client.later.set(Duration.ofMinutes(92));
        assertThatThrownBy(() -> tokenUsedBy(store))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("no access token");
        assertThat(tokenUsedBy(store)).isEqualTo("t3");

        Reply refused = ScriptedGcs.error(401, "Invalid Credentials");
        server.then(refused);
        assertThat(tokenUsedBy(store))
                .as("one refusal is followed by a fresh token")
                .isEqualTo("t4");

        server.then(refused, refused);
        assertThatThrownBy(() -> tokenUsedBy(store)).isInstanceOf(AccessRefused.class);
        assertThat(tokenUsedBy(store)).isEqualTo("t6");
    }

    @Test
    void keyOfAServiceAccount_isExchanged_andNeverShown() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        String key = Base64.getEncoder()
                .encodeToString(generator.generateKeyPair().getPrivate().getEncoded());
        JsonObject file = new JsonObject();
        Map.of(
                        "type",
                        "service_account",
                        "client_id",
                        "1",
                        "client_email",
                        "backup@example.com",
                        "private_key_id",
                        "1",
                        "token_uri",
                        tokens.endpoint() + "/token",
                        "private_key",
                        "-----BEGIN PRIVATE KEY-----\n" + key + "\n-----END PRIVATE KEY-----\n")
                .forEach(file::addProperty);
        ObjectStore store = opened(Login.CREDENTIALS_FILE);

        client.secret.set(file.toString().substring(0, file.toString().length() - 2));
        assertThatThrownBy(() -> tokenUsedBy(store))
                .isInstanceOf(AccessRefused.class)
                .hasNoCause()
                .hasMessageContaining("nothing was sent");

        client.secret.set(file.toString());
        tokens.then(Reply.of(400, "{\"error\": \"invalid_grant\"}"), Reply.of(503, ""));
        assertThatThrownBy(() -> tokenUsedBy(store))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining("invalid_grant");
        assertThatThrownBy(() -> tokenUsedBy(store)).isInstanceOf(StoreUnavailable.class);
        for (String noToken : List.of("", "{}", "{\"access_token\": \"cut", "<html>Back soon</html>")) {
            tokens.then(Reply.of(200, noToken).with("Content-Type", "application/json"));
            assertThatThrownBy(() -> tokenUsedBy(store)).hasMessageContaining("no access token");
        }
        assertThat(tokenUsedBy(store)).isEqualTo("t1");
    }

    @Test
    void federation_exchangesThePodsCurrentToken(@TempDir Path directory) throws Exception {
        // Google's library sends the pod's token over TLS only.
        LoopbackCertificate loopback = LoopbackCertificate.madeIn(directory);
        SSLSocketFactory before = HttpsURLConnection.getDefaultSSLSocketFactory();
        HttpsURLConnection.setDefaultSSLSocketFactory(loopback.tls().getSocketFactory());
        try (ScriptedHttp exchange = new ScriptedHttp(call -> token(), loopback.tls())) {
            Path pods = Files.writeString(directory.resolve("token"), "first");
            client.secret.set("""
            {"type": "external_account", "audience": "pool", "subject_token_type": "urn:ietf:params:oauth:token-type:jwt",
             "token_url": "%s/v1/token", "credential_source": {"file": "%s"}}""".formatted(exchange.endpoint(), pods));
            ObjectStore store = opened(Login.CREDENTIALS_FILE);
            assertThat(tokenUsedBy(store)).isEqualTo("t1");

            Files.writeString(pods, "second");
            client.later.set(Duration.ofMinutes(31));
            exchange.then(call -> call.text().contains("subject_token=second") ? token() : Reply.of(400, "{}"));
            assertThat(tokenUsedBy(store)).isEqualTo("t2");
        } finally {
            HttpsURLConnection.setDefaultSSLSocketFactory(before);
        }
    }

    @Test
    void loginOfGcloud_isExchangedWithItsRefreshToken() {
        ObjectStore store = opened(Login.CREDENTIALS_FILE);
        client.secret.set("""
            {"type": "external_account_authorized_user", "audience": "pool", "refresh_token": "mine", "client_id": "1",
             "client_secret": "2", "token_url": "%s/v1/oauthtoken"}""".formatted(tokens.endpoint()));
        tokens.then(call -> call.text().contains("refresh_token=mine") ? token() : Reply.of(400, "{}"));

        assertThat(tokenUsedBy(store)).isEqualTo("t1");
    }

    @Test
    void certificate_mustBeTrusted(@TempDir Path directory) throws Exception {
        LoopbackCertificate loopback = LoopbackCertificate.madeIn(directory);
        try (ScriptedHttp secure = new ScriptedHttp(service, loopback.tls())) {
            CloudClient other = new CloudClient(secure.endpoint());
            assertThatThrownBy(() -> other.open(Vendor.GOOGLE, Login.NONE, "bucket")
                            .requireSuitable("prod")
                            .block())
                    .isInstanceOf(StoreUnsuitable.class)
                    .hasMessageContaining("certificate");

            other.trusted.add(loopback.certificate());
            ObjectStore store = other.open(Vendor.GOOGLE, Login.NONE, "bucket").store("prod");
            assertThat(now(store.putIfAbsent(NAME, ObjectBody.of(random(600_000)))))
                    .isEqualTo(PutOutcome.CREATED);
            assertThat(collect(store.get(NAME))).isEqualTo(random(600_000));
        }
    }
}
