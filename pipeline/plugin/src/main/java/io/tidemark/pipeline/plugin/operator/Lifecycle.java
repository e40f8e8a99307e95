package io.tidemark.pipeline.plugin.operator;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.plugin.cluster.ArchiveChoice;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.cluster.SidecarSize;
import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.plugin.protocol.Service;
import java.util.List;
import java.util.Optional;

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

        boolean isJob = object.text("kind").equals("Job");
        String path = isJob ? "spec.template.spec" : "spec";
        PodSpec pod = new PodSpec(
                object.at(path).element().getAsJsonObject(),
                image,
                new SidecarSize(cluster.parameters()).over(resources));
        String role = isJob ? object.texts("metadata.labels").getOrDefault(ROLE, "") : "instance";
        // A refusal keeps the pod from being made, so it is only for a Cluster that has no database yet.
        if (List.of("initdb", "import", "pgbasebackup", "full-recovery").contains(role)) {
            cluster.requireNoMistake();
        }
        Optional<ArchiveChoice> archive = cluster.archiveOfPod();
        if (role.equals("full-recovery")) {
            cluster.source()
                    .ifPresent(
                            source -> pod.addRecovery(source, archive.stream().toList()));
        } else if (archive.isPresent()) {
            if (!isJob) {
                pod.addSidecar(archive.get(), cluster.followedByPod().stream().toList());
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
