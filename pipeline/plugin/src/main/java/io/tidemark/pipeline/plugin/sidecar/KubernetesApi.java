package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.await;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import io.tidemark.kmip.KmipException.FilesUnusable;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.cloud.Http;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Asks Kubernetes with the pod's service account, which the operator allows to read its Cluster, to change its status, and to delete Backups. Blocks. */
final class KubernetesApi {
    private static final Path ACCOUNT = HostFiles.at("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final Duration FOR_AN_ANSWER = Duration.ofSeconds(10);

    private final Map<String, String> environment;
    private final Scheduler timer;
    private @Nullable Http http;

    KubernetesApi(Map<String, String> environment, Scheduler timer) {
        this.environment = environment;
        this.timer = timer;
    }

    boolean isThere() {
        return environment.containsKey("KUBERNETES_SERVICE_HOST");
    }

    ClusterObject cluster() {
        return new ClusterObject(send("GET", clusterPath(), ""));
    }

    /** Empty if the Cluster is being deleted, or Kubernetes does not say. */
    Optional<ClusterObject> clusterThatStays() {
        try {
            return isThere()
                    ? Optional.of(cluster())
                            .filter(found -> found.json()
                                    .text("metadata.deletionTimestamp")
                                    .isEmpty())
                    : Optional.empty();
        } catch (StoreFailed unknown) {
            return Optional.empty();
        }
    }

    /** Fails if the Cluster has changed since it was read, because the patch replaces whole lists. */
    void changeStatus(ClusterObject read, JsonObject status) {
        Map<String, Object> patch = Map.of(
                "metadata", Map.of("resourceVersion", read.json().text("metadata.resourceVersion")), "status", status);
        var unused = send(
                "PATCH",
                clusterPath() + "/status",
                new GsonBuilder().serializeNulls().create().toJson(patch));
    }

    List<JsonPath> backups() {
        return send("GET", "backups", "").list("items");
    }

    void deleteBackup(String name) {
        var unused = send("DELETE", "backups/" + name, "");
    }

    private String clusterPath() {
        return "clusters/" + environment.get("CLUSTER_NAME");
    }

    private JsonPath send(String method, String path, String patch) {
        String what = "Kubernetes: " + method + " " + path;
        try {
            URI address = new URI(
                    "https",
                    null,
                    environment.get("KUBERNETES_SERVICE_HOST"),
                    Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443")),
                    "/apis/postgresql.cnpg.io/v1/namespaces/" + environment.get("NAMESPACE") + "/" + path,
                    null,
                    null);
            // The kubelet renews the token.
            HttpRequest.Builder request = HttpRequest.newBuilder(address)
                    .header(
                            "Authorization",
                            "Bearer "
                                    + WholeFile.SMALL
                                            .utf8(ACCOUNT.resolve("token"))
                                            .strip())
                    .method(method, HttpRequest.BodyPublishers.ofString(patch));
            if (!patch.isEmpty()) {
                request.header("Content-Type", "application/merge-patch+json");
            }
            Http.Answer answer = await(http().send(request.build())
                    .timeout(FOR_AN_ANSWER, Mono.error(() -> new StoreFailed(what + ": no answer")), timer));
            if (answer.status() / 100 != 2) {
                throw new StoreFailed(what + ": the answer has status " + answer.status());
            }
            return JsonPath.parse(await(answer.text()));
        } catch (IOException | URISyntaxException | StoreException | FilesUnusable e) {
            throw new StoreFailed(what + ": " + SystemWords.of(e), e);
        }
    }

    private synchronized Http http() {
        if (http == null) {
            http = new Http(
                    TrustAnchors.read(ACCOUNT.resolve("ca.crt"), TlsFiles.Password.NONE)
                            .certificates(),
                    timer);
        }
        return http;
    }
}
