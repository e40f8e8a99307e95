package io.tidemark.pipeline.plugin.cluster;

import io.tidemark.pipeline.base.failure.UsageError;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The repositories into which a Cluster archives, or from which it is recovered.
 *
 * @param secret has {@code tidemark.yaml} and the files that it names
 * @param cluster the name in the configuration and in the repositories
 */
public record ArchiveChoice(String secret, String cluster, Parameters parameters) {
    /** In the name of a variable, two hyphens would stand for a dot. */
    private static final Pattern NAME = Pattern.compile("(?=.{1,63}$)[a-z][a-z0-9]*(-[a-z0-9]+)*");

    /** @param name of the Cluster, or of its external cluster */
    static ArchiveChoice of(Parameters parameters, String name) {
        String secret = parameters
                .get("secret")
                .orElseThrow(() -> new UsageError(
                        parameters.where() + " lacks the parameter secret",
                        "name the Secret that has tidemark.yaml and the keys"));
        String cluster = parameters.get("cluster").orElse(name);
        if (!NAME.matcher(cluster).matches()) {
            throw new UsageError(
                    "'" + cluster + "' cannot be the name of a cluster in a repository",
                    "give " + parameters.where()
                            + " the parameter cluster, with small letters, digits and single hyphens");
        }
        return new ArchiveChoice(secret, cluster, parameters);
    }

    /** Returns the variables that add this cluster to the Secret's configuration, so that one Secret serves many. */
    public Map<String, String> variables() {
        String prefix = "TIDEMARK_CLUSTER__" + cluster.toUpperCase(Locale.ROOT).replace('-', '_') + "__";
        Map<String, String> variables = new TreeMap<>();
        variables.put(prefix + "DATA_DIRECTORY", PodPaths.DATA);
        variables.put(prefix + "CONNECTION", "host=" + PodPaths.SERVER_SOCKET + " user=postgres dbname=postgres");
        parameters.get("retention").ifPresent(window -> variables.put(prefix + "RETENTION__WINDOW", window));
        parameters.get("root").ifPresent(root -> variables.put(prefix + "ROOT", root));
        return variables;
    }
}
