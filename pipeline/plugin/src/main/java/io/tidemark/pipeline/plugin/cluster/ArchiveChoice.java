package io.tidemark.pipeline.plugin.cluster;

import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.failure.UsageError;
import java.time.Duration;
import java.util.List;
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

    private static final String FOR_EVER = "36500d";
    private static final SettingType<Duration> WINDOW = new SettingType.Time("0s", FOR_EVER);
    private static final SettingType<String> ROOT = new SettingType.HexDigits(32);

    /** Stands for a destination that is not certain. Its Secret cannot exist unless somebody makes it on purpose. */
    static final ArchiveChoice NOWHERE =
            new ArchiveChoice("tidemark-has-no-destination", "unknown", new Parameters("", Map.of()));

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
        if (parameters.get("root").filter(root -> ROOT.parse(root).isEmpty()).isPresent()) {
            throw new UsageError(parameters.where() + " has a wrong parameter root, expected " + ROOT.expected());
        }
        return new ArchiveChoice(secret, cluster, parameters);
    }

    /** Fails for a retention that cannot be used. Its cluster keeps everything meanwhile. */
    void requireRetention() {
        String typed = parameters.get("retention").orElse(FOR_EVER);
        if (!isWindow(typed)) {
            throw new UsageError(
                    parameters.where() + " has retention: " + typed + ", so nothing expires",
                    "write a number of hours, days or weeks, such as 14d. Write months as days, because m can also mean minutes");
        }
    }

    /** Returns the options with which {@code archive-get} asks only the repositories that the parameters name. */
    public List<String> repositoryOptions() {
        return parameters.list("repository").stream()
                .map("--repository="::concat)
                .toList();
    }

    /** For Barman, 3m is three months. */
    private static boolean isWindow(String typed) {
        return WINDOW.parse(typed).isPresent()
                && !typed.toLowerCase(Locale.ROOT).contains("m");
    }

    /** Returns the variables that add this cluster to the Secret's configuration, so that one Secret serves many. */
    public Map<String, String> variables() {
        String prefix = "TIDEMARK_CLUSTER__" + cluster.toUpperCase(Locale.ROOT).replace('-', '_') + "__";
        Map<String, String> variables = new TreeMap<>();
        variables.put(prefix + "DATA_DIRECTORY", PodPaths.DATA);
        variables.put(prefix + "CONNECTION", "host=" + PodPaths.SERVER_SOCKET + " user=postgres dbname=postgres");
        parameters
                .get("retention")
                .ifPresent(window -> variables.put(prefix + "RETENTION__WINDOW", isWindow(window) ? window : FOR_EVER));
        parameters.get("root").ifPresent(root -> variables.put(prefix + "ROOT", root));
        return variables;
    }
}
