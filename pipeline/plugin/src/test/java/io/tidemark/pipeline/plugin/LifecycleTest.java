package io.tidemark.pipeline.plugin;

import static io.tidemark.pipeline.plugin.PluginClient.cluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.gson.JsonParser;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.operator.Lifecycle;
import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.plugin.protocol.PluginServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The half beside the operator, through TLS. */
final class LifecycleTest {
    private static final String OURS =
            "'plugins': [{'name': 'tidemark', 'isWALArchiver': true, 'parameters': {'secret': 'keys'}}]";
    private static final String SOURCE = "'bootstrap': {'recovery': {'source': 'old'}},"
            + " 'externalClusters': [{'name': 'old', 'plugin': {'name': 'tidemark', 'parameters': {'secret': 'old-keys'}}}]";
    private static final String PG_TDE = "'postgresql': {'shared_preload_libraries': ['pg_tde']}";
    private static final String SPEC = """
            {"containers": [{"name": "postgres", "image": "server:18", "command": ["/controller/manager"],
                             "securityContext": {"readOnlyRootFilesystem": true}, "volumeMounts": [{"name": "pgdata", "mountPath": "/data"}]}]}""";

    private static Pki pki;
    private static PluginServer server;
    private static PluginClient client;

    @BeforeAll
    static void start(@TempDir Path directory, @TempDir Path all) throws IOException {
        pki = Pki.in(all);
        Files.copy(pki.file("server.crt"), directory.resolve("tls.crt"));
        Files.copy(pki.file("server.key"), directory.resolve("tls.key"));
        Files.copy(pki.file("server-selfsigned.crt"), directory.resolve("client.crt"));
        server = PluginServer.withTls(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                directory,
                List.of(new Lifecycle("tidemark:1", JsonPath.parse("{}")).service()),
                failure -> String.valueOf(failure.getMessage()));
        client = as("server-selfsigned.crt", "server.key");
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    private static PluginClient as(String certificate, String key) throws IOException {
        return PluginClient.withTls(
                server.port(),
                GrpcSslContexts.forClient()
                        .trustManager(pki.file("ca.crt").toFile())
                        .keyManager(
                                pki.file(certificate).toFile(), pki.file(key).toFile())
                        .build());
    }

    private static JsonPath patched(String specification, String object) {
        String patch = client.call(
                        "operator_lifecycle.v1.OperatorLifecycle/LifecycleHook",
                        Fields.NONE.with(2, cluster(specification)).with(3, object))
                .text(1);
        return new JsonPath(JsonParser.parseString(patch).getAsJsonArray().get(0)).at("value");
    }

    private static JsonPath pod(String specification, Object spec) {
        return patched(specification, "{\"kind\": \"Pod\", \"spec\": " + spec + "}");
    }

    private static JsonPath job(String specification, String role) {
        return patched(specification, """
                {"kind": "Job", "metadata": {"labels": {"cnpg.io/jobRole": "%s"}}, "spec": {"template": {"spec": %s}}}""".formatted(role, SPEC));
    }

    private static List<String> mounts(JsonPath container) {
        return container.list("volumeMounts").stream()
                .map(one -> one.text("mountPath"))
                .toList();
    }

    @Test
    void plugin_namesItself_onlyToTheOperatorsCertificate() throws IOException {
        assertThat(client.call("identity.v1.Identity/GetPluginMetadata", Fields.NONE)
                        .text(1))
                .isEqualTo("tidemark");
        try (PluginClient other = as("client-bob.crt", "client-bob.key")) {
            assertThatThrownBy(() -> other.call("identity.v1.Identity/GetPluginMetadata", Fields.NONE))
                    .isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void instance_getsASidecarInTheServersImage_andOnlyTheSidecarGetsTheKeys() {
        JsonPath pod = pod(OURS, SPEC);

        assertThat(pod.list("initContainers")).map(one -> one.text("image")).containsExactly("tidemark:1", "server:18");
        assertThat(pod.list("initContainers")
                        .get(1)
                        .at("readinessProbe.exec.command")
                        .element()
                        .toString())
                .contains("test ! -e /var/lib/postgresql/data/pgdata/pgsql_tmp.tidemark/pgsql_tmp.conf");
        assertThat(pod.list("initContainers"))
                .map(one -> one.text("securityContext.readOnlyRootFilesystem"))
                .containsOnly("true");
        assertThat(mounts(pod.list("initContainers").get(1))).contains("/data", "/plugins", "/etc/tidemark");
        assertThat(mounts(pod.list("containers").get(0))).containsExactly("/data", "/plugins");
        assertThat(pod.text("shareProcessNamespace")).isEqualTo("true");
    }

    /** Otherwise the operator would replace the pod again and again. */
    @Test
    void podThatHasPassedTheHook_isNotChangedAgain() {
        JsonPath once = pod(OURS + ", " + PG_TDE, SPEC);

        assertThat(pod(OURS + ", " + PG_TDE, once.element())).isEqualTo(once);
    }

    @Test
    void recovery_getsTheSourcesSecret_alsoInTheServersContainer() {
        JsonPath job = job(OURS + ", " + SOURCE, "full-recovery");

        assertThat(job.list("volumes"))
                .map(one -> one.text("secret.secretName"))
                .contains("old-keys", "keys");
        assertThat(mounts(job.list("containers").get(0)))
                .contains("/opt/tidemark", "/etc/tidemark")
                .doesNotContain("/etc/tidemark-secrets/keys");
        assertThat(pod(SOURCE, SPEC).element()).isEqualTo(JsonParser.parseString(SPEC));
    }

    @Test
    void join_getsTheWrappers_onlyWithPgTde() {
        assertThat(job(OURS, "join").element()).isEqualTo(JsonParser.parseString(SPEC));
        assertThat(job(OURS + ", " + PG_TDE, "join").list("containers").get(0).list("command"))
                .map(word -> word.element().getAsString())
                .containsExactly("/opt/tidemark/cnpg/with-wrappers", "/controller/manager");
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments(OURS.replace("true", "false"), "lacks isWALArchiver"),
                arguments(OURS.replace("'keys'", "'keys', 'retension': '7d'"), "unknown parameter 'retension'"),
                arguments(OURS.replace("'secret'", "'secert'"), "unknown parameter 'secert'"),
                arguments(OURS.replace("'secret': 'keys'", ""), "lacks the parameter secret"),
                arguments(OURS.replace("'keys'", "'keys', 'cluster': 'a--b'"), "cannot be the name"),
                arguments(OURS.replace("'keys'", "'keys', 'root': 'abc'"), "wrong parameter root"),
                arguments(OURS.replace("'keys'", "'keys', 'retention': '30'"), "retention: 30"),
                arguments(OURS.replace("'keys'", "'keys', 'retention': '3m'"), "retention: 3m"),
                arguments(OURS.replace("'keys'", "'keys', 'sidecarMemory': '1m'"), "sidecarMemory: 1m"),
                arguments(OURS.replace("'keys'", "'keys', 'promotion': 'fast'"), "promotion: fast"),
                arguments(OURS + ", " + SOURCE.replace("'old'", "'prod'"), "would archive under the same name"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistake_stopsANewCluster_butNoPodOfOneThatRuns(String specification, String reason) {
        assertThatThrownBy(() -> job(specification, "initdb")).hasMessageContaining(reason);

        assertThat(pod(specification, SPEC).list("initContainers")).hasSize(2);
        assertThat(job(specification, "join").element()).isEqualTo(JsonParser.parseString(SPEC));
    }

    @ParameterizedTest
    @CsvSource({"14d, 14d", "4w, 4w", "30, 36500d", "3m, 36500d"})
    void retentionThatCannotBeUsed_keepsEverything(String typed, String window) {
        JsonPath sidecar = pod(OURS.replace("'keys'", "'keys', 'retention': '" + typed + "'"), SPEC)
                .list("initContainers")
                .get(1);

        assertThat(sidecar.list("env"))
                .filteredOn(one -> one.text("name").endsWith("RETENTION__WINDOW"))
                .map(one -> one.text("value"))
                .containsExactly(window);
    }

    @Test
    void recoveryFromVolumeSnapshots_isRefused_withTheReason() {
        assertThatThrownBy(
                        () -> job(SOURCE.replace("{'source'", "{'volumeSnapshots': {}, 'source'"), "snapshot-recovery"))
                .hasMessageContaining("volume snapshots");
    }

    @Test
    void replicaCluster_getsTheSourcesSecret_andKeepsItsPodsWhenItIsPromoted() {
        String replica = OURS + ", " + SOURCE + ", 'replica': {'enabled': true, 'source': 'old'}";
        JsonPath pod = pod(replica, SPEC);

        assertThat(mounts(pod.list("initContainers").get(1)))
                .contains("/etc/tidemark", "/etc/tidemark-secrets/old-keys");
        assertThat(pod(replica.replace("'enabled': true", "'enabled': false"), SPEC))
                .isEqualTo(pod);
    }

    @Test
    void sizeOfTheSidecar_isRequestAndLimitOfBothContainers() {
        JsonPath pod = pod(OURS.replace("'keys'", "'keys', 'sidecarCPU': '500m', 'sidecarMemory': '1Gi'"), SPEC);

        assertThat(pod.list("initContainers"))
                .allSatisfy(one -> assertThat(one.texts("resources.requests"))
                        .isEqualTo(one.texts("resources.limits"))
                        .isEqualTo(Map.of("cpu", "500m", "memory", "1Gi")));
    }
}
