package io.tidemark.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.tidemark.it.child.CondaProgram;
import io.tidemark.it.child.DebianProgram;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.sinks.testing.cloud.LoopbackCertificate;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChartTest {
    private static final CondaProgram ETCD = new CondaProgram("etcd", "etcd=3.4.16");
    private static final CondaProgram API_SERVER = new CondaProgram("kube-apiserver", "kubernetes-server=1.34.3");
    private static final DebianProgram PROMTOOL = new DebianProgram("promtool", List.of("promtool", "prometheus"));
    private static final String TOKEN = "token-of-a-test";

    @Test
    void chart_passesHelmsLint() throws Exception {
        Chart.helm("lint", "--strict", "--set", "monitoring.enabled=true").succeeded();
    }

    @Test
    void mistakesInTheValues_areNamed() throws Exception {
        Map<String, String> mistakes = Map.of(
                "clusters.prod.bakup.schedule=@daily",
                "bakup",
                "clusters.other.backup.schedule=@daily",
                "add config.cluster.other",
                "clusters.prod.verify.shards=0",
                "shards",
                "clusters.prod.rehearse.image=null",
                "image",
                "image=",
                "image is missing",
                "user=0",
                "user");
        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            Chart.Ended ended = Chart.helm("template", "--set", mistake.getKey());

            assertThat(ended.exit()).as(mistake.getKey()).isNotZero();
            assertThat(ended.errors()).contains(mistake.getValue());
        }
    }

    @Test
    void keysOfPgTde_goOnlyToTheJobsThatNeedThem() throws Exception {
        assertThat(Chart.objects("--set", "clusters.prod.tdeSecret=own-keys").stream()
                        .filter(object -> object.toString().contains("own-keys"))
                        .map(object -> Chart.at(object, "metadata").get("name").getAsString()))
                .containsExactlyInAnyOrder("tidemark-prod-backup", "tidemark-prod-rehearse");
    }

    @Test
    void alertsOfJobs_fireAfterAFailure_andEndWithTheNextSuccess(@TempDir Path directory) throws Exception {
        JsonObject rules = Chart.find(
                Chart.objects("--set", "monitoring.enabled=true", "--namespace", "db"), "PrometheusRule", "tidemark");
        assertThat(rules.toString()).contains("TidemarkWalWaits");
        Files.writeString(directory.resolve("rules.yaml"), rules.get("spec").toString());
        Path cases = Files.writeString(directory.resolve("cases.yaml"), """
            rule_files: [rules.yaml]
            tests:
              - interval: 1m
                input_series:
                  - { series: 'kube_cronjob_status_last_schedule_time{namespace="db", cronjob="tidemark-prod-backup"}', values: 100x60 }
                  - { series: 'kube_cronjob_status_last_successful_time{namespace="db", cronjob="tidemark-prod-backup"}', values: 50x40 150x20 }
                  - { series: 'kube_cronjob_status_active{namespace="db", cronjob="tidemark-prod-backup"}', values: 1x20 0x40 }
                  - { series: 'kube_deployment_status_replicas_available{namespace="db", deployment="tidemark-prod-receive"}', values: 1x20 0x20 1x20 }
                promql_expr_test:
                  - { expr: count(ALERTS), eval_time: 15m, exp_samples: [] }
                  - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 35m, exp_samples: [{ value: 2 }] }
                  - { expr: count(ALERTS), eval_time: 50m, exp_samples: [] }
              - interval: 1m
                input_series:
                  - { series: 'kube_pod_status_phase{namespace="db", pod="tidemark-prod-backup-291-x", phase="Pending"}', values: 1x90 0x30 }
                  - { series: 'kube_pod_status_phase{namespace="db", pod="tidemark-prod-verify-291-0-x", phase="Running"}', values: 1x120 }
                  - { series: 'kube_cronjob_status_active{namespace="db", cronjob="tidemark-prod-backup"}', values: 1x120 }
                  - { series: 'kube_cronjob_spec_suspend{namespace="db", cronjob="tidemark-prod-backup"}', values: 0x120 }
                  - { series: 'kube_cronjob_next_schedule_time{namespace="db", cronjob="tidemark-prod-backup"}', values: 600x90 90000x30 }
                promql_expr_test:
                  - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [] }
                  - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 40m, exp_samples: [{ value: 1 }] }
                  - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 85m, exp_samples: [{ value: 2 }] }
                  - { expr: count(ALERTS), eval_time: 100m, exp_samples: [] }
            """);

        Chart.run(List.of(PROMTOOL.file().toString(), "test", "rules", cases.toString()))
                .succeeded();
    }

    /** The namespace warns of each pod that the strictest of the Pod Security Standards would refuse. */
    @Test
    void apiServer_acceptsEveryObject_withoutAWarning(@TempDir Path directory) throws Exception {
        List<JsonObject> objects = Chart.objects(
                "--set",
                "clusters.prod.tdeSecret=prod-tde,config.cluster.second.node=a,clusters.second.backup.schedule=@daily,clusters.second.backup.activeDeadlineSeconds=7200000,"
                        + "clusters.second.backup.nodeSelector.disk=fast,tolerations[0].operator=Exists,env[0].name=A,env[0].value=b,podLabels.team=db");
        LoopbackCertificate tls = LoopbackCertificate.madeIn(directory);
        Path key = Files.writeString(directory.resolve("key"), tls.keyPem());
        Path certificate = Files.writeString(directory.resolve("certificate"), tls.certificatePem());
        int store = ChildServer.freePort();
        int port = ChildServer.freePort();
        String clients = "http://127.0.0.1:" + store;
        ChildServer etcd = new ChildServer(
                List.of(
                        ETCD.file().toString(),
                        "--data-dir=" + directory.resolve("etcd"),
                        "--listen-client-urls=" + clients,
                        "--advertise-client-urls=" + clients,
                        "--listen-peer-urls=http://127.0.0.1:" + ChildServer.freePort()),
                Map.of(),
                List.of(store),
                directory.resolve("etcd.log"));
        ChildServer api = new ChildServer(
                List.of(
                        API_SERVER.file().toString(),
                        "--etcd-servers=" + clients,
                        "--bind-address=127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "--endpoint-reconciler-type=none",
                        "--secure-port=" + port,
                        "--tls-cert-file=" + certificate,
                        "--tls-private-key-file=" + key,
                        "--service-account-issuer=test",
                        "--service-account-key-file=" + certificate,
                        "--service-account-signing-key-file=" + key,
                        "--service-cluster-ip-range=10.0.0.0/24",
                        "--token-auth-file="
                                + Files.writeString(directory.resolve("tokens"), TOKEN + ",test,1,system:masters\n")),
                Map.of(),
                List.of(port),
                directory.resolve("api.log"));
        try {
            etcd.start();
            api.start();
            HttpClient client = HttpClient.newBuilder().sslContext(tls.tls()).build();
            String address = "https://127.0.0.1:" + port;
            HttpResponse<String> namespace = post(
                    client,
                    address + "/api/v1/namespaces",
                    "{\"metadata\": {\"name\": \"db\", \"labels\": {\"pod-security.kubernetes.io/warn\": \"restricted\"}}}");
            assertThat(namespace.statusCode()).as(namespace.body()).isEqualTo(201);

            for (JsonObject object : objects) {
                HttpResponse<String> answer = post(client, address + dryRun(object), object.toString());
                assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
                assertThat(answer.headers().allValues("Warning"))
                        .as(object.get("metadata").toString())
                        .isEmpty();
            }

            assertThat(objects).hasSize(10);
            JsonObject asRoot = Chart.find(objects, "Deployment", "tidemark-prod-receive");
            Chart.at(asRoot, "spec.template.spec").remove("securityContext");
            assertThat(post(client, address + dryRun(asRoot), asRoot.toString())
                            .headers()
                            .allValues("Warning"))
                    .isNotEmpty();
        } finally {
            api.kill();
            etcd.kill();
        }
    }

    private static String dryRun(JsonObject object) {
        String version = object.get("apiVersion").getAsString();
        return (version.equals("v1") ? "/api/" : "/apis/") + version + "/namespaces/db/"
                + object.get("kind").getAsString().toLowerCase(Locale.ROOT) + "s?dryRun=All&fieldValidation=Strict";
    }

    /** The server listens before it is ready, and refuses requests meanwhile. */
    private static HttpResponse<String> post(HttpClient client, String address, String json)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address))
                .header("Authorization", "Bearer " + TOKEN)
                .header("Content-Type", "application/json")
                .timeout(Duration.ofMinutes(2))
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        for (int tenths = 0; ; tenths++) {
            HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
            if (tenths == 600 || !Set.of(403, 429, 500, 503).contains(answer.statusCode())) {
                return answer;
            }
            LockSupport.parkNanos(100_000_000);
        }
    }
}
