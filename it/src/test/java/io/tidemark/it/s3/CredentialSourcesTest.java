package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.sinks.testing.Tinyproxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The installed program finds credentials in each place that the manual names. One server on loopback plays STS, the
 * container's agent, the instance's metadata service and the store, and notes which key has signed the store's requests.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CredentialSourcesTest {
    private static final String ROLE = "arn:aws:iam::123456789012:role/backup";

    private final Set<String> signers = ConcurrentHashMap.newKeySet();
    private final AtomicInteger fetched = new AtomicInteger();
    private final TestEnvironment environment;
    private final Cluster cluster;
    private final HttpServer server;
    private final String address;
    private volatile String unproven = "";

    CredentialSourcesTest(TestEnvironment environment) throws IOException {
        this.environment = environment;
        cluster = Cluster.of(environment).withOwnProcesses();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        address = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterAll
    void cleanUp() {
        server.stop(0);
        cluster.close();
    }

    @Test
    void environment_givesCredentials() {
        requireSigner("VARIABLE", Map.of("AWS_ACCESS_KEY_ID", "VARIABLE", "AWS_SECRET_ACCESS_KEY", "secret"));
    }

    @Test
    void webIdentity_givesCredentials() {
        requireSigner("WEB", webIdentity("good-token"));
    }

    @Test
    void webIdentity_thatIsRefused_isNamedInTheError() {
        Programs.Outcome outcome = info(webIdentity("old-token"));

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(6);
        assertThat(outcome.said())
                .contains("web identity", "the token is too old")
                .doesNotContain("old-token");
    }

    @Test
    void profile_givesItsKey_thatOfAProgram_orThatOfARole() {
        String key = "aws_access_key_id = PROFILE\naws_secret_access_key = secret\n";
        String printed = file("printed", "{\"Version\":1,\"AccessKeyId\":\"PROGRAM\",\"SecretAccessKey\":\"secret\"}");

        requireSigner("PROFILE", profile(key), "--set", "repository.far.s3.profile=backup");
        requireSigner(
                "PROGRAM",
                profile("credential_process = cat " + printed + "\n"),
                "--set",
                "repository.far.s3.profile=backup");
        requireSigner(
                "ROLE",
                profile("role_arn = " + ROLE + "\nsource_profile = own\n[profile own]\n" + key),
                "--set",
                "repository.far.s3.profile=backup");
    }

    @Test
    void container_givesCredentials() {
        requireSigner(
                "CONTAINER",
                Map.of(
                        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                        address + "/container",
                        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
                        file("pod", "pod-token")));
    }

    @Test
    void credentialsThatTheStoreCallsInvalid_areFetchedAgain() {
        fetched.set(0);
        Programs.Outcome outcome = info(Map.of("AWS_CONTAINER_CREDENTIALS_FULL_URI", address + "/first-is-stale"));

        assertThat(signers).as(outcome.said()).containsOnly("FRESH");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "<html>Back soon</html>",
                "{\"AccessKeyId\":\"CUT\",\"SecretAccessKey\":\"sec",
                "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult/></AssumeRoleWithWebIdentityResponse>"
            })
    void answerWithoutCredentials_failsTheCommand_andNothingReachesTheStore(String answer) {
        unproven = answer;
        Map<String, String> variables = new HashMap<>(webIdentity("unproven"));
        variables.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", address + "/unproven");

        Programs.Outcome outcome = info(variables);

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(6);
        assertThat(outcome.said()).contains("no credentials were found", "web identity", "the container's role");
        assertThat(signers).isEmpty();
    }

    @Test
    void instance_givesCredentials() {
        requireSigner("INSTANCE", Map.of("AWS_EC2_METADATA_DISABLED", "false"));
    }

    /** The store is an exception here, so the proxy's log shows only who else was asked through it. */
    @Test
    void proxy_isUsedForSts_andNeverForTheEndpointsOfContainerAndInstance(@TempDir Path directory) throws Exception {
        try (Tinyproxy proxy = new Tinyproxy(directory)) {
            int port = server.getAddress().getPort();
            String[] options = {
                "--set=proxy.url=" + proxy.url(),
                "--set=proxy.user=" + Tinyproxy.USER,
                "--set=proxy.password=file:" + file("password", Tinyproxy.PASSWORD),
                "--set=proxy.except=localhost",
                "--set=repository.far.s3.endpoint=http://localhost:" + port
            };

            requireSigner("INSTANCE", Map.of("AWS_EC2_METADATA_DISABLED", "false"), options);
            requireSigner(
                    "CONTAINER",
                    Map.of(
                            "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                            address + "/container",
                            "AWS_CONTAINER_AUTHORIZATION_TOKEN",
                            "pod-token"),
                    options);
            assertThat(proxy.requestsFor(port)).isZero();

            requireSigner("WEB", webIdentity("good-token"), options);
            assertThat(proxy.requestsFor(port)).isPositive();
        }
    }

    private Map<String, String> webIdentity(String token) {
        return Map.of("AWS_ROLE_ARN", ROLE, "AWS_WEB_IDENTITY_TOKEN_FILE", file("token", token));
    }

    private Map<String, String> profile(String lines) {
        return Map.of("AWS_CONFIG_FILE", file("profiles", "[profile backup]\nregion = eu-west-3\n" + lines));
    }

    private String file(String name, String text) {
        return cluster.newFile(name + environment.nextName(), text.getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private void requireSigner(String key, Map<String, String> variables, String... options) {
        Programs.Outcome outcome = info(variables, options);

        assertThat(signers).as(outcome.said()).containsOnly(key);
    }

    /** Every address that the SDK knows by itself is replaced, and the test's server is the proxy for all others. */
    private Programs.Outcome info(Map<String, String> variables, String... options) {
        signers.clear();
        Map<String, String> all = new HashMap<>(Map.of(
                "AWS_REGION",
                "eu-west-3",
                "AWS_ENDPOINT_URL_STS",
                address,
                "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                address,
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_CONFIG_FILE",
                cluster.directory() + "/none",
                "AWS_SHARED_CREDENTIALS_FILE",
                cluster.directory() + "/none",
                "TIDEMARK_JAVA_OPTS",
                "-XX:TieredStopAtLevel=1 -Dhttps.proxyHost=127.0.0.1 -Dhttps.proxyPort="
                        + server.getAddress().getPort()));
        all.putAll(variables);
        String yaml = "cluster: { prod: {} }\nrepository:\n  far: { s3: { bucket: backups, endpoint: \"%s\" } }\n"
                .formatted(address);
        return cluster.productWith(environment.nextName() + ".yaml", yaml + cluster.keys())
                .with(environment.programs().with(all))
                .run("info", options);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
        if (body.contains("WebIdentityToken=unproven") || path.equals("/unproven")) {
            send(exchange, 200, unproven);
        } else if (body.contains("WebIdentityToken=good-token")) {
            send(exchange, 200, assumed("AssumeRoleWithWebIdentity", "WEB"));
        } else if (body.contains("Action=AssumeRole") && authorization.contains("Credential=PROFILE/")) {
            send(exchange, 200, assumed("AssumeRole", "ROLE"));
        } else if (body.contains("Action=AssumeRole")) {
            send(
                    exchange,
                    400,
                    "<ErrorResponse><Error><Code>ExpiredTokenException</Code><Message>the token is too old</Message>"
                            + "</Error></ErrorResponse>");
        } else if (path.equals("/container") && authorization.equals("pod-token")) {
            send(exchange, 200, json("CONTAINER"));
        } else if (path.equals("/first-is-stale")) {
            send(exchange, 200, json(fetched.getAndIncrement() == 0 ? "STALE" : "FRESH"));
        } else if (authorization.contains("Credential=STALE/")) {
            send(exchange, 400, "<Error><Code>InvalidToken</Code></Error>");
        } else if (path.startsWith("/latest/")) {
            send(exchange, 200, path.endsWith("/security-credentials/backup") ? json("INSTANCE") : "backup");
        } else {
            signers.add(authorization.replaceFirst(".*Credential=([^/]*)/.*", "$1"));
            send(exchange, 403, "<Error><Code>AccessDenied</Code></Error>");
        }
    }

    private static String assumed(String action, String key) {
        return """
                <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%2$s</AccessKeyId>
                <SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken>
                <Expiration>%3$s</Expiration></Credentials>
                <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/backup/one</Arn></AssumedRoleUser>
                </%1$sResult></%1$sResponse>""".formatted(action, key, later());
    }

    private static String json(String key) {
        return "{\"AccessKeyId\":\"%s\",\"SecretAccessKey\":\"secret\",\"Token\":\"session\",\"Expiration\":\"%s\"}"
                .formatted(key, later());
    }

    private static Instant later() {
        return Instant.now().plus(6, ChronoUnit.HOURS).truncatedTo(ChronoUnit.SECONDS);
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            boolean head = exchange.getRequestMethod().equals("HEAD");
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, head ? -1 : bytes.length);
            if (!head) {
                exchange.getResponseBody().write(bytes);
            }
        }
    }
}
