package io.tidemark.pipeline.plugin.operator;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.plugin.protocol.Service;
import java.util.List;

/**
 * Answers the operator's question about each pod and Job of a Cluster.
 *
 * @param image Tidemark's
 * @param resources of Tidemark's containers, as in a pod's specification
 */
public record Lifecycle(String image, JsonPath resources) {
    private static final String ROLE = "cnpg.io/jobRole";

    public Service service() {
        return Service.lifecycle(this::hook);
    }

    private Fields hook(Fields request) {
        ClusterObject cluster = ClusterObject.parse(request.text(2));
        JsonPath object = JsonPath.parse(request.text(3));
        cluster.requireSupported();
        if (cluster.archive().isPresent()) {
            cluster.requireArchiver();
            cluster.requireOwnHistory();
        }
        boolean isJob = object.text("kind").equals("Job");
        String path = isJob ? "spec.template.spec" : "spec";
        PodSpec pod = new PodSpec(object.at(path).element().getAsJsonObject(), image, resources);
        String role = isJob ? object.texts("metadata.labels").getOrDefault(ROLE, "") : "instance";
        if (role.equals("full-recovery")) {
            cluster.source()
                    .ifPresent(source ->
                            pod.addRecovery(source, cluster.archive().stream().toList()));
        } else if (cluster.archive().isPresent()) {
            if (!isJob) {
                pod.addSidecar(cluster.archive().get());
            }
            if (cluster.loadsPgTde()
                    && List.of("instance", "join", "major-upgrade").contains(role)) {
                pod.addWrappers();
            }
        }
        JsonObject replacement = new JsonObject();
        replacement.addProperty("op", "replace");
        replacement.addProperty("path", "/" + path.replace('.', '/'));
        replacement.add("value", pod.json());
        return Fields.NONE.with(1, "[" + replacement + "]");
    }
}
