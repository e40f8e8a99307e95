package io.tidemark.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.it.cluster.Shipped;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the containers of a pod's specification as a node would, but without an engine: from the layers of Tidemark's image, with a read-only
 * root, the pod's user, and volumes with the owners, modes and links that the kubelet gives them. All share this host's network.
 *
 * <p>For an image with PostgreSQL, this host's {@code /usr} stands in for the distribution, and the server's programs are in {@link #PG_BIN}.
 */
final class PodRunner {
    static final String PG_BIN = "/opt/postgresql/bin";

    /** Makes the layers as the build of the packages does, but without class data. */
    private static final String IMAGE = """
        root=$1 to=$2 installation=$3
        umask 022
        if [ -z "$installation" ]; then
            installation=$to/installation
            mkdir "$installation"
            cp -R "$root/deploy/bin" "$root/pipeline/target/tidemark/lib" "$installation"
            rm -f "$installation"/lib/*.jsa
            "$4/bin/jlink" --output "$installation/runtime" --add-modules "$(grep -o 'java.base,[a-z.,]*' "$root/deploy/packages/archive")"
        fi
        "$root/deploy/packages/image" "$installation" "$to/image"
        mkdir "$to/mount"
        """;

    /** The kubelet writes a Secret or ConfigMap into a hidden directory, and shows its entries through two links. */
    private static final String VOLUME = """
        cd "$1"
        if [ -d ..now ]; then
            find ..now -type f -exec chmod "$3" {} + && chmod 2755 ..now && ln -s ..now ..data
            for file in ..data/*; do [ ! -e "$file" ] || ln -s "$file" .; done
        fi
        chown -hR "0:$2" . && chmod "$4" .
        """;

    private final Path directory;
    private final Path postgres;
    private final Map<String, Map<String, String>> sources;

    /**
     * @param sources the entries of Secrets and ConfigMaps, by their names; read whenever a pod is made
     */
    PodRunner(Path directory, Path postgres, Map<String, Map<String, String>> sources)
            throws IOException, InterruptedException {
        this.directory = directory;
        this.postgres = postgres;
        this.sources = sources;

        Chart.run(List.of(
                        "sh",
                        "-ec",
                        IMAGE,
                        "sh",
                        Chart.ROOT.toString(),
                        directory.toString(),
                        Shipped.installation().map(Path::toString).orElse(""),
                        System.getProperty("java.home")))
                .succeeded();
    }

    /** Makes new volumes for a pod. Claims are empty. */
    Pod pod(JsonObject spec) throws IOException, InterruptedException {
        Path volumes = Files.createTempDirectory(directory, "pod-");
        String group = Chart.at(spec, "securityContext").get("fsGroup").getAsString();
        Map<String, JsonObject> declared = new HashMap<>();
        all(spec, "volumes").forEach(volume -> declared.put(text(volume, "name"), volume));
        for (String name : containers(spec)
                .flatMap(container -> all(container, "volumeMounts"))
                .map(mount -> text(mount, "name"))
                .distinct()
                .toList()) {
            JsonObject volume = declared.getOrDefault(name, new JsonObject());
            Path place = Files.createDirectory(volumes.resolve(name));
            JsonObject source =
                    volume.has("secret") ? volume.getAsJsonObject("secret") : volume.getAsJsonObject("configMap");
            int mode = 0644;
            if (source != null) {
                mode = source.has("defaultMode") ? source.get("defaultMode").getAsInt() | 0440 : mode;
                Path hidden = Files.createDirectory(place.resolve("..now"));
                for (Map.Entry<String, String> entry : entries(source).entrySet()) {
                    Files.writeString(hidden.resolve(entry.getKey()), entry.getValue(), StandardCharsets.ISO_8859_1);
                }
            }
            String ofDirectory =
                    volume.has("secret") ? "3777" : source != null || volume.has("emptyDir") ? "2777" : "2775";
            Chart.run(List.of(
                            "sh",
                            "-ec",
                            VOLUME,
                            "sh",
                            place.toString(),
                            group,
                            Integer.toOctalString(mode),
                            ofDirectory))
                    .succeeded();
        }
        return new Pod(spec, volumes);
    }

    private Map<String, String> entries(JsonObject source) {
        String name = text(source, source.has("secretName") ? "secretName" : "name");
        return source.has("optional") ? sources.getOrDefault(name, Map.of()) : sources.get(name);
    }

    /** A pod with its volumes. */
    final class Pod {
        private final JsonObject spec;
        private final Path volumes;

        private Pod(JsonObject spec, Path volumes) {
            this.spec = spec;
            this.volumes = volumes;
        }

        /** Returns the place of a volume on this host. */
        Path volume(String name) {
            return volumes.resolve(name);
        }

        JsonObject container(String name) {
            return containers(spec)
                    .filter(container -> text(container, "name").equals(name))
                    .findFirst()
                    .orElseThrow();
        }

        /** Returns a container's own command and arguments. Kubernetes reads $$ as one dollar sign. */
        List<String> words(String name) {
            return Stream.of("command", "args")
                    .filter(container(name)::has)
                    .flatMap(field -> container(name).getAsJsonArray(field).asList().stream())
                    .map(word -> word.getAsString().replace("$$", "$"))
                    .toList();
        }

        /** Returns the command line that runs these words in a container, with some other variables. */
        List<String> command(String name, Map<String, String> variables, List<String> words) {
            JsonObject container = container(name);
            JsonObject user = Chart.at(spec, "securityContext");
            boolean withPostgres = text(container, "image").contains("postgres");
            List<String> command = new ArrayList<>(List.of("unshare", "--mount"));
            if (!spec.has("shareProcessNamespace")) {
                command.addAll(List.of("--pid", "--fork", "--kill-child"));
            }
            command.addAll(List.of(
                    "sh",
                    "-ec",
                    mounts(container, withPostgres),
                    "sh",
                    "env",
                    "-i",
                    "PATH=" + (withPostgres ? PG_BIN + ":/usr/bin:/bin" : "/opt/tidemark/bin:/bin"),
                    "TIDEMARK_JAVA_OPTS=-XX:MaxRAM="
                            + text(Chart.at(container, "resources.limits"), "memory")
                                    .replace("i", "")));
            all(container, "env").forEach(variable -> command.add(text(variable, "name") + "=" + value(variable)));
            variables.forEach((variable, value) -> command.add(variable + "=" + value));
            command.addAll(List.of(
                    "/usr/sbin/chroot",
                    "--userspec=" + text(user, "runAsUser") + ":" + text(user, "runAsGroup"),
                    "--groups=" + text(user, "fsGroup"),
                    directory + "/mount/root"));
            command.addAll(words);
            return command;
        }

        private String value(JsonObject variable) {
            if (variable.has("value")) {
                return text(variable, "value");
            }
            JsonObject reference = Chart.at(variable, "valueFrom.secretKeyRef");
            return sources.get(text(reference, "name")).get(text(reference, "key"));
        }

        private String mounts(JsonObject container, boolean withPostgres) {
            StringBuilder script = new StringBuilder("""
                umask 022
                cd %s
                mount -t tmpfs -o mode=755 tmpfs mount
                mkdir mount/changes mount/work mount/root
                mount -t overlay overlay -o lowerdir=image/program:image/runtime:image/system,upperdir=mount/changes,workdir=mount/work mount/root
                cd mount/root
                bind() { mkdir -p ".$2" && mount --bind "$1" ".$2" && mount -o "remount,bind,$3" ".$2"; }
                mkdir proc dev && mount -t proc proc proc && mount --rbind /dev dev
                """.formatted(directory));
            if (withPostgres) {
                script.append("for top in /usr /bin /lib /lib64; do [ ! -d $top ] || bind $top $top ro; done\n")
                        .append("bind " + postgres + " /opt/postgresql ro\n")
                        .append("echo postgres:x:999:999::/var/lib/postgresql:/bin/sh >>etc/passwd\n");
            }
            all(container, "volumeMounts")
                    .forEach(mount -> script.append("bind %s %s %s\n"
                            .formatted(
                                    volumes.resolve(text(mount, "name")),
                                    text(mount, "mountPath"),
                                    mount.has("readOnly") ? "ro" : "rw")));
            assertThat(Chart.at(container, "securityContext")
                            .get("readOnlyRootFilesystem")
                            .getAsBoolean())
                    .isTrue();
            return script + "mount -o remount,bind,ro .\nexec \"$@\"";
        }
    }

    private static Stream<JsonObject> containers(JsonObject spec) {
        return Stream.concat(all(spec, "initContainers"), all(spec, "containers"));
    }

    private static Stream<JsonObject> all(JsonObject object, String field) {
        return object.has(field)
                ? object.getAsJsonArray(field).asList().stream().map(JsonElement::getAsJsonObject)
                : Stream.empty();
    }

    private static String text(JsonObject object, String field) {
        return object.get(field).getAsString();
    }
}
