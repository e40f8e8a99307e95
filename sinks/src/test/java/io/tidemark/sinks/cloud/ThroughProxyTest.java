package io.tidemark.sinks.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.testing.Tinyproxy;
import io.tidemark.sinks.testing.cloud.CloudClient;
import io.tidemark.sinks.testing.cloud.LoopbackCertificate;
import io.tidemark.sinks.testing.cloud.ScriptedGcs;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Schedulers;

/** Requests through a real proxy. All servers are the test's own, on loopback. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ThroughProxyTest {
    private static final ObjectName NAME = ObjectName.of("object");

    private Path directory;
    private Tinyproxy proxy;
    private LoopbackCertificate loopback;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        proxy = new Tinyproxy(directory);
        loopback = LoopbackCertificate.madeIn(directory);
    }

    @AfterAll
    void stop() {
        if (proxy != null) {
            proxy.close();
        }
    }

    private String get(ScriptedHttp server, HttpProxy through) {
        return new Http(List.of(loopback.certificate()), Schedulers.boundedElastic(), through)
                .send(HttpRequest.newBuilder(server.endpoint()).build())
                .flatMap(Http.Answer::text)
                .block();
    }

    private long requestsFor(ScriptedHttp server) throws IOException {
        return proxy.requestsFor(server.endpoint().getPort());
    }

    private CloudClient client(ScriptedHttp store, ScriptedHttp tokens) {
        CloudClient client = new CloudClient(store.endpoint());
        client.tokensAt(tokens.endpoint());
        client.proxy.set(proxy.with(Tinyproxy.PASSWORD));
        return client;
    }

    /** Azure's library would keep a managed identity's token for the whole process if it lasted five minutes. */
    private static Reply token() {
        return Reply.of(200, """
    {"access_token": "token", "expires_in": 3600, "expires_on": "%d", "token_type": "Bearer",
     "issued_token_type": "urn:ietf:params:oauth:token-type:access_token"}""".formatted(Instant.now().plusSeconds(280).getEpochSecond()));
    }

    private static ScriptedHttp emptyAzure() {
        return new ScriptedHttp(call -> Reply.of(404, "").with("x-ms-error-code", "BlobNotFound"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void password_goesOnlyToTheProxy_andAWrongOneIsNamed(boolean tls) throws IOException {
        try (ScriptedHttp server = new ScriptedHttp(
                call -> Reply.of(200, "got:" + call.header("Proxy-Authorization")), tls ? loopback.tls() : null)) {
            assertThat(get(server, proxy.with(Tinyproxy.PASSWORD, "127.0.0.0/8")))
                    .isEqualTo("got:");
            assertThat(requestsFor(server)).isZero();
            assertThat(get(server, proxy.with(Tinyproxy.PASSWORD))).isEqualTo("got:");
            assertThat(requestsFor(server)).isPositive();

            HttpProxy right = proxy.with("");
            assertThatThrownBy(() -> get(server, new HttpProxy(right.host(), right.port(), null, List.of())))
                    .isInstanceOf(StoreUnsuitable.class)
                    .hasMessageContaining("proxy.password");
            if (tls) {
                assertThatThrownBy(() -> get(server, proxy.with("mistyped")))
                        .isInstanceOf(StoreUnsuitable.class)
                        .hasMessageContaining("proxy.password")
                        .hasMessageNotContaining("mistyped");
            }
        }
    }

    @Test
    void metadataServices_areAskedDirectly() throws IOException {
        try (ScriptedHttp tokens = new ScriptedHttp(call -> token());
                ScriptedHttp azure = emptyAzure();
                ScriptedHttp google = new ScriptedHttp(new ScriptedGcs())) {
            assertThat(client(azure, tokens)
                            .open(Vendor.AZURE, Login.METADATA, "container")
                            .store("prod")
                            .stat(NAME)
                            .block())
                    .isNull();
            assertThat(client(google, tokens)
                            .open(Vendor.GOOGLE, Login.METADATA, "bucket")
                            .store("prod")
                            .stat(NAME)
                            .block())
                    .isNull();

            assertThat(tokens.calls()).hasSize(2);
            assertThat(requestsFor(tokens)).isZero();
            assertThat(List.of(requestsFor(azure), requestsFor(google))).doesNotContain(0L);
        }
    }

    @Test
    void tokenServiceOfAzure_isAskedThroughTheProxy() throws IOException, NoSuchAlgorithmException {
        SSLContext before = SSLContext.getDefault();
        SSLContext.setDefault(loopback.tls());
        try (ScriptedHttp tokens = new ScriptedHttp(call -> token(), loopback.tls());
                ScriptedHttp azure = emptyAzure()) {
            CloudClient client = client(azure, tokens);

            client.environment.putAll(Map.of(
                    "AZURE_CLIENT_ID",
                    "client",
                    "AZURE_TENANT_ID",
                    "tenant",
                    "AZURE_FEDERATED_TOKEN_FILE",
                    Files.writeString(directory.resolve("token"), "pod").toString()));

            assertThat(client.open(Vendor.AZURE, Login.WORKLOAD, "container")
                            .store("prod")
                            .stat(NAME)
                            .block())
                    .isNull();

            assertThat(requestsFor(tokens)).isPositive();
        } finally {
            SSLContext.setDefault(before);
        }
    }

    @Test
    void tokenServiceOfGoogle_isAskedThroughTheProxy_andTheMachinesOwnEndpointIsNot() throws IOException {
        HttpProxy.allowPasswords();
        SSLSocketFactory before = HttpsURLConnection.getDefaultSSLSocketFactory();
        HttpsURLConnection.setDefaultSSLSocketFactory(loopback.tls().getSocketFactory());
        try (ScriptedHttp exchange = new ScriptedHttp(
                        call -> call.header("Proxy-Authorization").isEmpty() ? token() : Reply.of(400, "{}"),
                        loopback.tls());
                ScriptedHttp machine = new ScriptedHttp(call -> Reply.of(200, "of-the-machine"));
                ScriptedHttp google = new ScriptedHttp(new ScriptedGcs())) {
            CloudClient client = client(google, machine);
            client.secret.set("""
    {"type": "external_account", "audience": "pool", "subject_token_type": "urn:ietf:params:oauth:token-type:jwt",
     "token_url": "%s/v1/token", "credential_source": {"url": "%s/token"}}""".formatted(exchange.endpoint(), machine.endpoint()));

            assertThat(client.open(Vendor.GOOGLE, Login.CREDENTIALS_FILE, "bucket")
                            .store("prod")
                            .stat(NAME)
                            .block())
                    .isNull();

            assertThat(requestsFor(exchange)).isPositive();
            assertThat(machine.calls()).isNotEmpty();
            assertThat(requestsFor(machine)).isZero();
        } finally {
            HttpsURLConnection.setDefaultSSLSocketFactory(before);
        }
    }
}
