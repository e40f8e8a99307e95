package io.tidemark.pipeline.restore.settings;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@code restore_command} of the restored cluster. PostgreSQL replaces {@code %f}, {@code %p}, {@code %r} and {@code
 * %%} and gives the result to a shell. So each word is quoted for the shell, and then each {@code %} in it is doubled. Source:
 * PostgreSQL 17, {@code BuildRestoreCommand} (src/common/archive.c).
 *
 * @param launcher an absolute path, because the server runs the command in its data directory, with an unknown PATH
 * @param configuration returns the options that lead to the current configuration: {@code --config}, {@code --set} and {@code
 *     --cluster}. Called when a plan is made, because the repositories are open then
 */
public record RestoreCommandLine(Path launcher, Supplier<List<String>> configuration) {
    /** The option among those of {@code configuration} with which the repositories are read as they were at a time. */
    public static final String AS_OF = "--repository-as-of";

    public RestoreCommandLine {
        if (!launcher.isAbsolute()) {
            throw new IllegalArgumentException("launcher at relative path '" + launcher + "'");
        }
    }

    /**
     * Returns the command.
     *
     * @param repositories the repositories that have the WAL of the plan. Only these are asked. Empty for all configured ones
     */
    public String text(List<String> repositories, RecoveryRules rules) {
        return text(repositories, List.of(), rules);
    }

    /**
     * Returns the command for a recovery that must replay nothing from the archive. It still fetches history files, and the WAL of
     * later timelines, which a standby of the restored server needs.
     */
    public String textWithoutWalOf(TimelineId timeline, List<String> repositories, ChosenBranch branch) {
        return text(
                repositories,
                List.of("--after-timeline", Long.toString(timeline.number())),
                new RecoveryRules(null, null, branch));
    }

    private String text(List<String> repositories, List<String> options, RecoveryRules rules) {
        List<String> words = new ArrayList<>();
        words.add(launcher.toString());
        words.addAll(configuration.get());
        words.add("archive-get");
        for (String repository : repositories) {
            words.add("--repository");
            words.add(repository);
        }
        words.addAll(options);
        words.addAll(rules.options());
        StringBuilder text = new StringBuilder();
        for (String word : words) {
            text.append(ShellWord.inServerCommand(word)).append(' ');
        }
        return text.append("%f \"%p\"").toString();
    }

    /** Returns whether the restore and the command read an earlier state of the repositories. */
    public boolean readsEarlierState() {
        return configuration.get().contains(AS_OF);
    }

    /**
     * Returns the options with which a later command finds the same configuration and cluster.
     *
     * @param root in hex, if one was accepted that is not in the configuration; otherwise null
     */
    public static List<String> options(List<String> configuration, String cluster, @Nullable String root) {
        List<String> options = new ArrayList<>(configuration);
        if (root != null) {
            options.add("--set");
            options.add("cluster." + cluster + ".root=" + root);
        }
        options.add("--cluster");
        options.add(cluster);
        return options;
    }
}
