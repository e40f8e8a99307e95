package io.tidemark.pipeline.plugin.cluster;

import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.plugin.protocol.Service;
import io.tidemark.pipeline.postgres.SqlText;
import java.util.Optional;
import java.util.stream.Collectors;

/** A {@code Cluster} of CloudNativePG. The operator sends it with each call. */
public record ClusterObject(JsonPath json) {
    private static final String OWN = "the plugin " + Service.PLUGIN + " in spec.plugins";

    public static ClusterObject parse(String text) {
        return new ClusterObject(JsonPath.parse(text));
    }

    public String name() {
        return json.text("metadata.name");
    }

    /** Returns where the Cluster archives; empty if it does not do that with Tidemark. Fails if the destination is not certain. */
    public Optional<ArchiveChoice> archive() {
        return own().map(plugin -> ArchiveChoice.of(new Parameters(OWN, plugin.texts("parameters")), name()));
    }

    /** Does the same for a pod that must start in any case. Its sidecar names the mistake when it is asked to archive. */
    public Optional<ArchiveChoice> archiveOfPod() {
        try {
            return archive();
        } catch (UsageError mistake) {
            return Optional.of(ArchiveChoice.NOWHERE);
        }
    }

    /** Fails if WAL and backups could go to a place that the user does not mean. */
    public void requireDestination() {
        Optional<String> own = archive().map(ArchiveChoice::cluster);
        if (own.isPresent() && own.equals(sourceName())) {
            throw new RefusedForSafety(
                    "the Cluster is recovered from cluster " + own.get() + ", and would archive under the same name",
                    "give " + OWN + " a new name, such as the parameter cluster: " + own.get() + "-2");
        }
    }

    /** Fails for a parameter that is not known. It may be meant as the name of the cluster, so no repository is made under another one. */
    public void requireKnownParameters() {
        archive().ifPresent(own -> own.parameters().allowing("secret", "cluster", "retention", "root"));
    }

    /** Fails for any mistake in the plugin's entry, also for one that does not stop archiving. */
    public void requireNoMistake() {
        if (own().isPresent()) {
            requireKnownParameters();
            requireDestination();
            requireArchiver();
            archive().ifPresent(ArchiveChoice::requireRetention);
        }
    }

    /** A mistake in the external cluster matters only to the recovery. */
    private Optional<String> sourceName() {
        String name = json.text("spec.bootstrap.recovery.source");
        return external(name)
                .map(plugin -> new Parameters(name, plugin.texts("parameters"))
                        .get("cluster")
                        .orElse(name));
    }

    private Optional<JsonPath> own() {
        return json.list("spec.plugins").stream().filter(ClusterObject::isOurs).findFirst();
    }

    /** Returns the archive from which the Cluster is recovered; empty if that is not Tidemark's. */
    public Optional<ArchiveChoice> source() {
        String name = json.text("spec.bootstrap.recovery.source");
        return external(name)
                .map(plugin -> ArchiveChoice.of(
                        new Parameters("the external cluster " + name, plugin.texts("parameters"))
                                .allowing("secret", "cluster", "root", "repository", "branch", "despite"),
                        name));
    }

    private Optional<JsonPath> external(String name) {
        return json.list("spec.externalClusters").stream()
                .filter(one -> one.text("name").equals(name))
                .map(one -> one.at("plugin"))
                .filter(ClusterObject::isOurs)
                .findFirst();
    }

    private static boolean isOurs(JsonPath plugin) {
        return plugin.text("name").equals(Service.PLUGIN)
                && !plugin.text("enabled").equals("false");
    }

    /** Fails unless the operator counts a segment as archived only when Tidemark has it. */
    private void requireArchiver() {
        if (own().filter(plugin -> plugin.text("isWALArchiver").equals("true")).isEmpty()) {
            throw new RefusedForSafety(
                    OWN + " lacks isWALArchiver: true, so WAL would count as archived while its sidecar is away",
                    "add isWALArchiver: true, and remove it from any other plugin");
        }
    }

    /** Fails for what the plugin cannot protect. In both cases the operator would take a doubt for the end of the WAL. */
    public void requireSupported() {
        if (isReplica()
                && (own().isPresent()
                        || sourceName().isPresent()
                        || external(json.text("spec.replica.source")).isPresent())) {
            throw new NotInThisVersion(
                    "Tidemark's plugin does not work in a replica cluster",
                    "let the replica cluster stream from its source, and add the plugin after its promotion");
        }
        if (json.at("spec.bootstrap.recovery.volumeSnapshots").exists()
                && sourceName().isPresent()) {
            throw new NotInThisVersion(
                    "Tidemark's plugin does not recover from volume snapshots",
                    "remove spec.bootstrap.recovery.volumeSnapshots, and Tidemark restores its own backup");
        }
    }

    /** Source: CloudNativePG 1.30, {@code Cluster.IsReplica}. */
    private boolean isReplica() {
        JsonPath replica = json.at("spec.replica");
        if (replica.at("enabled").exists()) {
            return replica.text("enabled").equals("true");
        }
        String self = replica.text("self");
        return replica.exists() && !replica.text("primary").equals(self.isEmpty() ? name() : self);
    }

    public boolean loadsPgTde() {
        return json.list("spec.postgresql.shared_preload_libraries").stream()
                .anyMatch(library -> library.element().getAsString().matches("(.*/)?pg_tde(\\.so)?"));
    }

    /** Returns the settings of PostgreSQL, in the form of its configuration files. */
    public String settings() {
        return json.texts("spec.postgresql.parameters").entrySet().stream()
                .map(one -> one.getKey() + " = " + SqlText.literal(one.getValue()) + "\n")
                .collect(Collectors.joining());
    }
}
