package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.cluster.Parameters;
import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Takes the backup that a {@code Backup} object asks for. It runs in a process of its own, as the service's backups do, so that archiving keeps
 * its memory.
 */
record BackupCall(Instance instance, Admission admission, KubernetesApi api) {
    Fields answer(Fields request) {
        ClusterObject cluster = ClusterObject.parse(request.text(1));
        cluster.requireDestination();
        Parameters parameters =
                new Parameters("spec.pluginConfiguration", request.map(3)).allowing("kind", "checkpoint");
        String name = JsonPath.parse(request.text(2)).text("metadata.name");
        List<String> words = new ArrayList<>(List.of(
                "backup", "--json", "--note=" + name.substring(0, Math.min(name.length(), 200))));
        parameters.oneOf("kind", "incremental", "full").filter("full"::equals).ifPresent(full -> words.add("--full"));
        parameters.oneOf("checkpoint", "spread", "fast").ifPresent(how -> words.add("--checkpoint=" + how));
        awaitDone(instance.with(service -> admission.require(service.site(), cluster)));
        Launcher.Ended ended = instance.launcher().run(words, instance.log());
        if (ended.code() != 0) {
            throw new PostgresFailed("the backup has ended with exit code " + ended.code() + ": " + ended.said());
        }
        JsonPath taken = JsonPath.parse(ended.output());
        if (api.isThere()) {
            awaitDone(instance.with(
                            service -> new BackupObjects(api, instance.log()).deleteExpired(service.site(), cluster))
                    .doOnError(
                            why -> instance.log().accept("the objects of expired backups stay: " + SystemWords.of(why)))
                    .onErrorComplete(Exception.class));
        }
        try {
            cluster.requireNoMistake();
        } catch (TidemarkException mistake) {
            // The status of a Backup is where users look, and only a failure shows there.
            throw new UsageError(
                    "backup " + taken.text("backup") + " is stored, but " + mistake.getMessage(),
                    mistake.hint().orElse("correct the Cluster"),
                    mistake);
        }
        return result(taken);
    }

    private Fields result(JsonPath taken) {
        WalSegmentSize size = Origin.find(null, instance.data()).segmentSize();
        TimelineId timeline = TimelineId.of(Long.parseLong(taken.text("timeline"), 16));
        BackupLabel label = new BackupLabel(taken.text("backup"));
        Fields result = Fields.NONE
                .with(1, label.value())
                .with(2, label.value())
                .with(3, label.time().getEpochSecond())
                .with(4, Instant.parse(taken.text("stopTime")).getEpochSecond())
                .with(
                        5,
                        WalSegmentName.of(timeline, Lsn.parse(taken.text("start")), size)
                                .toString())
                .with(
                        6,
                        WalSegmentName.of(timeline, Lsn.parse(taken.text("stop")), size)
                                .toString())
                .with(7, taken.text("start"))
                .with(8, taken.text("stop"))
                .with(12, 1);
        Map<String, String> metadata = new TreeMap<>();
        List.of("kind", "bytes", "storedBytes", "read").forEach(field -> metadata.put(field, taken.text(field)));
        List<String> warnings = new ArrayList<>();
        taken.list("warnings").forEach(warning -> warnings.add(warning.element().getAsString()));
        taken.texts("failedRepositories")
                .forEach((name, why) -> warnings.add("repository " + name + " lacks it: " + why));
        if (!warnings.isEmpty()) {
            metadata.put("warnings", String.join("\n", warnings));
        }
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            result = result.with(13, Fields.NONE.with(1, entry.getKey()).with(2, entry.getValue()));
        }
        return result;
    }
}
