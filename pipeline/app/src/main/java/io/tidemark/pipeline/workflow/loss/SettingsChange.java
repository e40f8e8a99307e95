package io.tidemark.pipeline.workflow.loss;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.backup.request.Exclusions;
import io.tidemark.pipeline.backup.source.NeededFiles;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import reactor.core.publisher.Mono;

/** Judges a change of the configuration file. The next archive_command reads the file, so a valid change can still stop archiving or backups. */
public record SettingsChange(Site site, EffectiveConfiguration before, Configuration after) {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /** Blocks. */
    public void requireProtectionGoesOn() {
        Configuration old = before.configuration();
        if (after.repositories().isEmpty() && !old.repositories().isEmpty()) {
            throw new RefusedForSafety(
                    "no repository would be left, and archiving would stop",
                    "add the new one first: docs/operate/repositories.md");
        }
        for (ClusterSettings cluster : old.clusters().values()) {
            ClusterSettings changed = after.clusters().get(cluster.name());
            if (changed != null && !cluster.excluded().containsAll(changed.excluded())) {
                requireNeededKept(changed);
            }
            String root = changed == null ? null : changed.root();
            if (root != null && !root.equals(cluster.root())) {
                old.repositories().values().stream()
                        .filter(one -> after.repositories().values().stream()
                                .anyMatch(kept -> kept.place().equals(one.place())))
                        .forEach(one -> requireRoot(cluster, one, root));
            }
        }
    }

    private static void requireNeededKept(ClusterSettings cluster) {
        Path data = cluster.dataDirectory();
        try {
            if (data != null) {
                Exclusions.of(cluster.excluded()).requireKept(data, NeededFiles.in(data, cluster.configFiles()));
            }
        } catch (IOException notHere) {
            // Each backup asks the server the same question.
        }
    }

    /** Refuses a root that the repository does not have. If the repository does not open today, the new root may be the right one. */
    private void requireRoot(ClusterSettings cluster, RepositorySettings settings, String root) {
        Site present = site.with(before, Occasion.COMMAND, event -> {});
        try (Repository repository = awaitOptional(Mono.defer(() -> present.open(cluster, settings))
                        .timeout(PATIENCE, site.files())
                        .onErrorComplete())
                .orElse(null)) {
            if (repository != null && !repository.derivations().rootHex().equalsIgnoreCase(root)) {
                throw new RefusedForSafety(
                        repository + " has the root " + repository.derivations().rootHex()
                                + ", so archiving would stop",
                        "the root of an export or of a re-encrypted repository belongs only into the configuration that names that one. If you suspect a forged keyset, edit the file itself");
            }
        } finally {
            present.close();
        }
    }
}
