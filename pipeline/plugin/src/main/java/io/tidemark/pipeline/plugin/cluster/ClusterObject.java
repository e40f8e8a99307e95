package io.tidemark.pipeline.plugin.cluster;

import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.plugin.protocol.Service;
import io.tidemark.pipeline.postgres.SqlText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A {@code Cluster} of CloudNativePG. The operator sends it with each call. */
public record ClusterObject(JsonPath json) {
    private static final String OWN = "the plugin " + Service.PLUGIN + " in spec.plugins";
    private static final String RECOVERED = "spec.bootstrap.recovery.source";
    private static final String FOLLOWED = "spec.replica.source";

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

    public String namespace() {
        return json.text("metadata.namespace");
    }

    /**
     * Does the same for a pod that must start in any case. Its sidecar names the mistake when it is asked to archive. A replica cluster needs a
     * sidecar even if it does not archive.
     */
    public Optional<ArchiveChoice> archiveOfPod() {
        try {
            requireDestination();
            return archive().or(() -> external(json.text(FOLLOWED)).map(any -> ArchiveChoice.NOWHERE));
        } catch (UsageError | RefusedForSafety mistake) {
            return Optional.of(ArchiveChoice.NOWHERE);
        }
    }

    public boolean archives() {
        return own().isPresent();
    }

    /** Returns those of the entry in {@code spec.plugins}, unchecked. */
    public Parameters parameters() {
        return new Parameters(
                OWN, own().map(plugin -> plugin.texts("parameters")).orElse(Map.of()));
    }

    /** Fails if WAL and backups could go to a place that the user does not mean. */
    public void requireDestination() {
        Optional<String> own = archive().map(ArchiveChoice::cluster);
        if (own.isPresent() && (own.equals(nameAt(RECOVERED)) || own.equals(nameAt(FOLLOWED)))) {
            throw new RefusedForSafety(
                    "the Cluster gets its rows from cluster " + own.get() + ", and would archive under the same name",
                    "give " + OWN + " a new name, such as the parameter cluster: " + own.get() + "-2");
        }
    }

    /** Fails for a parameter that is not known. It may be meant as the name of the cluster, so no repository is made under another one. */
    public void requireKnownParameters() {
        var unused = parameters()
                .allowing("secret", "cluster", "retention", "root", "promotion", SidecarSize.CPU, SidecarSize.MEMORY);
    }

    /** Fails for any mistake in the plugin's entry, also for one that does not stop archiving. */
    public void requireNoMistake() {
        if (own().isPresent()) {
            requireKnownParameters();
            requireDestination();
            requireArchiver();
            archive().ifPresent(ArchiveChoice::requireRetention);
            new SidecarSize(parameters()).requireUsable();
            var unusedChoice = parameters().oneOf("promotion", "durability", "availability");
        }
        var unused = followed();
    }

    /** A mistake in the external cluster matters only to the recovery. */
    private Optional<String> nameAt(String field) {
        String name = json.text(field);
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
        return archiveAt(RECOVERED);
    }

    /** Returns the archive that the Cluster follows whenever it is a replica cluster; empty if that is not Tidemark's. */
    public Optional<ArchiveChoice> followed() {
        return archiveAt(FOLLOWED);
    }

    /** Does the same for a pod that must start in any case. */
    public Optional<ArchiveChoice> followedByPod() {
        try {
            return followed();
        } catch (UsageError mistake) {
            return Optional.empty();
        }
    }

    private Optional<ArchiveChoice> archiveAt(String field) {
        String name = json.text(field);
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

    /** Fails for a recovery in which the operator would take a doubt for the end of the WAL. */
    public void requireSupported() {
        if (json.at("spec.bootstrap.recovery.volumeSnapshots").exists()
                && nameAt(RECOVERED).isPresent()) {
            throw new NotInThisVersion(
                    "Tidemark's plugin does not recover from volume snapshots",
                    "remove spec.bootstrap.recovery.volumeSnapshots, and Tidemark restores its own backup");
        }
    }

    /** Source: CloudNativePG 1.30, {@code Cluster.IsReplica}. */
    public boolean isReplica() {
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

    /** Returns the server's {@code dynamic_library_path}. Source: CloudNativePG's manual, "Image Volume Extensions". */
    public String libraryPath() {
        List<String> all = new ArrayList<>(List.of("$libdir"));
        for (JsonPath extension : json.list("spec.postgresql.extensions")) {
            List<String> own = extension.list("dynamic_library_path").stream()
                    .map(one -> one.element().getAsString())
                    .toList();
            (own.isEmpty() ? List.of("lib") : own)
                    .forEach(one -> all.add(
                            Path.of("/extensions", extension.text("name"), one).toString()));
        }
        all.add(json.text("spec.postgresql.parameters.dynamic_library_path"));
        return all.stream().filter(one -> !one.isEmpty()).collect(Collectors.joining(":"));
    }

    /** Returns the settings of PostgreSQL, in the form of its configuration files. */
    public String settings() {
        return json.texts("spec.postgresql.parameters").entrySet().stream()
                .map(one -> one.getKey() + " = " + SqlText.literal(one.getValue()) + "\n")
                .collect(Collectors.joining());
    }
}
