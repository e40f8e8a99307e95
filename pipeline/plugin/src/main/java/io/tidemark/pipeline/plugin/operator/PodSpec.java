package io.tidemark.pipeline.plugin.operator;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.pipeline.plugin.cluster.ArchiveChoice;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.cluster.OtherSecret;
import io.tidemark.pipeline.plugin.cluster.PodPaths;
import io.tidemark.pipeline.plugin.protocol.Service;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds Tidemark to the specification of a pod. The operator passes a pod through the hook twice, so each step can be repeated.
 *
 * <p>An init container copies Tidemark into a volume. The sidecar runs that copy in the server's own image, where {@code extract} finds
 * PostgreSQL's programs and the cluster's extensions.
 *
 * @param json is changed. Its first container is the operator's
 */
record PodSpec(JsonObject json, String image, JsonPath resources) {
    private static final String LAUNCHER = PodPaths.PROGRAM + "/bin/tidemark";
    private static final String SCRIPTS = PodPaths.PROGRAM + "/" + PodPaths.SCRIPTS;
    private static final String PROGRAM = "tidemark-program";
    private static final int METRICS_PORT = 9797;
    private static final Gson GSON = new Gson();

    /** Mode 0440. Tidemark refuses keys that everybody may read. */
    private static final int KEYS_MODE = 288;

    /**
     * For the pod of an instance. The server's container gets neither the program nor the keys.
     *
     * @param followed the source of a replica cluster, if there is one
     */
    void addSidecar(ArchiveChoice archive, List<ArchiveChoice> followed) {
        // The daemon must see the server's processes to archive ahead, to read its files, and to hold its promotion.
        json.addProperty("shareProcessNamespace", true);
        JsonObject sidecar =
                addServer(List.of(SCRIPTS + "/keep-running", LAUNCHER, "cnpg", "sidecar"), archive, followed);
        put(sidecar, "ports", "name", Map.of("name", "tidemark", "containerPort", METRICS_PORT, "protocol", "TCP"));
        // No Service leads to a pod with a container that is not ready.
        List<String> isOpen = List.of("/bin/sh", "-c", "test ! -e " + PodPaths.DATA + "/" + UnfinishedRestore.GATE);
        sidecar.add(
                "readinessProbe",
                GSON.toJsonTree(Map.of(
                        "exec",
                        Map.of("command", isOpen),
                        "periodSeconds",
                        5,
                        "timeoutSeconds",
                        5,
                        "failureThreshold",
                        6)));
        put(json, "initContainers", "name", sidecar);
    }

    /**
     * For the Job of a recovery, whose server runs Tidemark itself as its {@code restore_command}.
     *
     * @param own where the new Cluster will archive, if it does
     */
    void addRecovery(ArchiveChoice source, List<ArchiveChoice> own) {
        JsonObject sidecar = addServer(List.of(LAUNCHER, "cnpg", "recovery"), source, own);
        own.forEach(archive -> setVariables(sidecar, archive.variables()));
        put(json, "initContainers", "name", sidecar);
        configure(main(), source);
    }

    /** Lets the operator find the scripts for pg_tde before PostgreSQL's programs. Only a shell knows the image's own PATH. */
    void addWrappers() {
        addProgram();
        mount(main(), PROGRAM, PodPaths.PROGRAM, Map.of("readOnly", true));
        JsonArray command = main().getAsJsonArray("command");
        if (!command.get(0).getAsString().equals(SCRIPTS + "/with-wrappers")) {
            command.asList().add(0, new JsonPrimitive(SCRIPTS + "/with-wrappers"));
        }
    }

    private JsonObject addServer(List<String> command, ArchiveChoice archive, List<ArchiveChoice> others) {
        addProgram();
        put(json, "volumes", "name", Map.of("name", "tidemark-state", "emptyDir", Map.of()));
        put(json, "volumes", "name", Map.of("name", "tidemark-scratch", "emptyDir", Map.of()));
        addSecret("tidemark-secret", archive);
        // Other plugins use a volume of the same name.
        put(json, "volumes", "name", Map.of("name", "plugins", "emptyDir", Map.of()));
        mount(main(), "plugins", PodPaths.SOCKETS, Map.of());

        JsonObject sidecar = container("tidemark", command);
        for (String field : List.of("image", "imagePullPolicy", "env", "envFrom", "volumeMounts")) {
            if (main().has(field)) {
                sidecar.add(field, main().get(field).deepCopy());
            }
        }
        configure(sidecar, archive);
        for (ArchiveChoice other : others) {
            addSecret("tidemark-other-secret", other);
            mount(sidecar, "tidemark-other-secret", new OtherSecret(other).mountPath(), Map.of("readOnly", true));
        }
        mount(
                sidecar,
                PROGRAM,
                "/usr/local/bin/tidemark",
                Map.of("subPath", PodPaths.SCRIPTS + "/tidemark", "readOnly", true));
        mount(sidecar, "tidemark-scratch", "/var/tmp", Map.of());
        sidecar.addProperty("restartPolicy", "Always");
        List<String> listens = List.of("/bin/sh", "-c", "test -S " + PodPaths.SOCKETS + "/" + Service.PLUGIN);
        sidecar.add(
                "startupProbe",
                GSON.toJsonTree(Map.of(
                        "exec",
                        Map.of("command", listens),
                        "periodSeconds",
                        1,
                        "timeoutSeconds",
                        5,
                        "failureThreshold",
                        300)));
        put(json, "initContainers", "name", sidecar);
        return sidecar;
    }

    /** A Secret that is missing must stop archiving, and not the database. */
    private void addSecret(String volume, ArchiveChoice archive) {
        Map<String, Object> secret = Map.of("secretName", archive.secret(), "defaultMode", KEYS_MODE, "optional", true);
        put(json, "volumes", "name", Map.of("name", volume, "secret", secret));
    }

    private void addProgram() {
        put(json, "volumes", "name", Map.of("name", PROGRAM, "emptyDir", Map.of()));
        JsonObject install = container("tidemark-install", List.of(LAUNCHER, "cnpg", "install", "/target"));
        install.addProperty("image", image);
        mount(install, PROGRAM, "/target", Map.of());
        put(json, "initContainers", "name", install);
    }

    private JsonObject container(String name, List<String> command) {
        JsonObject container = new JsonObject();
        container.addProperty("name", name);
        container.add("command", GSON.toJsonTree(command));
        container.add("resources", resources.element());
        container.add("securityContext", main().get("securityContext"));
        container.addProperty("terminationMessagePolicy", "FallbackToLogsOnError");
        return container;
    }

    /** Gives a container all that the command {@code tidemark} needs. */
    private static void configure(JsonObject container, ArchiveChoice archive) {
        mount(container, PROGRAM, PodPaths.PROGRAM, Map.of("readOnly", true));
        mount(container, "tidemark-secret", PodPaths.CONFIGURATION, Map.of("readOnly", true));
        mount(container, "tidemark-state", PodPaths.STATE, Map.of());
        Map<String, String> variables = new TreeMap<>(archive.variables());

        variables.put("TIDEMARK_DEFAULT_CLUSTER", archive.cluster());
        variables.put("XDG_STATE_HOME", PodPaths.STATE);
        setVariables(container, variables);
    }

    private static void setVariables(JsonObject container, Map<String, String> variables) {
        // Kubernetes would replace $(NAME) in a value.
        variables.forEach((name, value) ->
                put(container, "env", "name", Map.of("name", name, "value", value.replace("$", "$$"))));
    }

    private JsonObject main() {
        return json.getAsJsonArray("containers").get(0).getAsJsonObject();
    }

    private static void mount(JsonObject container, String volume, String path, Map<String, Object> more) {
        Map<String, Object> mount = new TreeMap<>(more);
        mount.put("name", volume);
        mount.put("mountPath", path);
        put(container, "volumeMounts", "mountPath", mount);
    }

    /** Adds an item to a list, or replaces the one that has the same value in the field {@code key}. */
    private static void put(JsonObject owner, String list, String key, Object item) {
        JsonObject tree = GSON.toJsonTree(item).getAsJsonObject();
        if (!owner.has(list)) {
            owner.add(list, new JsonArray());
        }
        JsonArray items = owner.getAsJsonArray(list);
        for (int i = 0; i < items.size(); i++) {
            if (tree.get(key).equals(items.get(i).getAsJsonObject().get(key))) {
                items.set(i, tree);
                return;
            }
        }
        items.add(tree);
    }
}
