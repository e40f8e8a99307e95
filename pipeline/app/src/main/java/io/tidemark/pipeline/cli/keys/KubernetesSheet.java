package io.tidemark.pipeline.cli.keys;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.plugin.cluster.PodPaths;
import io.tidemark.pipeline.runtime.report.Printable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The part of the recovery sheet for a Cluster of CloudNativePG. */
final class KubernetesSheet {
    private static final Pattern FILE = Pattern.compile("/PATH/(\\S+)");

    private KubernetesSheet() {}

    /**
     * Returns no lines for a cluster that runs elsewhere.
     *
     * @param ofRepository the settings with which another host reaches the first repository
     */
    static List<String> lines(
            InitReport report, RepositoryPlace place, List<String> ofRepository, EffectiveConfiguration configuration) {
        Path data = configuration.configuration().cluster(report.cluster()).dataDirectory();
        if (data == null || !data.equals(Path.of(PodPaths.DATA))) {
            return List.of();
        }
        List<String> settings = new ArrayList<>(ofRepository);
        String s3 = "repository." + report.repositories().get(0).name() + ".s3.";
        if (place instanceof RepositoryPlace.Bucket
                && configuration.lines().stream()
                        .anyMatch(line -> line.origin().isGiven() && line.key().equals(s3 + "access-key"))) {
            settings.addAll(List.of(s3 + "access-key=file:/PATH/s3.id", s3 + "secret-key=file:/PATH/s3.secret"));
        }
        settings.addAll(RecoverySheet.ciphers(configuration));
        settings.add("keys.recovery-key=/PATH/recovery.key");
        String secret = report.cluster() + "-recovery";
        List<String> lines = new ArrayList<>(List.of(
                "IN KUBERNETES, install Tidemark's plugin, and make this Secret in the namespace of the new Cluster:",
                "  kubectl create secret generic " + secret + " \\"));
        FILE.matcher(String.join(" ", settings))
                .results()
                .forEach(file -> lines.add("    --from-file=" + file.group() + " \\"));
        lines.add("    --from-literal=" + Printable.of(ShellWord.of("tidemark.yaml=" + yaml(settings))));
        lines.addAll(List.of(
                "Add these lines to the spec of that Cluster:",
                "  bootstrap: { recovery: { source: " + report.cluster() + " } }",
                "  externalClusters:",
                "    - name: " + report.cluster(),
                "      plugin: { name: tidemark, parameters: { secret: " + secret + ", root: \"" + report.root()
                        + "\" } }",
                "Give the plugin in its spec.plugins a Secret with new keys, and another name than " + report.cluster()
                        + ".",
                "Delete the Secret " + secret + " when the Cluster is ready."));
        if (Files.isDirectory(data.resolve(TdeFiles.DIRECTORY))) {
            lines.add("That Cluster needs the key server of pg_tde. If it is lost, restore on a host as below.");
        }
        lines.add("");
        return lines;
    }

    /** JSON is YAML too, and fits into one word. */
    private static String yaml(List<String> settings) {
        JsonObject all = new JsonObject();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            String[] names = setting.substring(0, equals).split("\\.", -1);
            JsonObject group = all;
            for (String name : List.of(names).subList(0, names.length - 1)) {
                group = group.asMap()
                        .computeIfAbsent(name, missing -> new JsonObject())
                        .getAsJsonObject();
            }
            group.addProperty(
                    names[names.length - 1], setting.substring(equals + 1).replace("/PATH", PodPaths.CONFIGURATION));
        }
        return all.toString();
    }
}
