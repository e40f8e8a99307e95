package io.tidemark.pipeline.cli.setup;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.restore.saved.NewestSettings;
import io.tidemark.pipeline.restore.saved.OfferedSettings;
import io.tidemark.pipeline.restore.saved.RestoredServer;
import io.tidemark.pipeline.setup.LocalServer;
import io.tidemark.pipeline.setup.ServerChoice;
import io.tidemark.pipeline.setup.adoption.AdoptionSources;
import io.tidemark.pipeline.workflow.keys.KeysOperation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads what an adoption begins with. It uses only what the user has typed or written, and changes nothing. */
final class AdoptionReader {
    /** The settings of a restore that lead to the repository and open it. */
    private static final Pattern OF_THE_SHEET = Pattern.compile(
            "cluster\\.[^.]+\\.root|(repository|proxy|keys\\.tde|keys\\.provider)\\..+|keys\\.(memory|recovery-.*)");

    /** A configuration that archives has its own repositories and keys. */
    private static final Pattern OF_ONE_CLUSTER = Pattern.compile("cluster\\.[^.]+\\.root|keys\\.recovery-.*");

    private AdoptionReader() {}

    /** @param opening the options with which a configuration opens the keyset before this host has a key of its own */
    record Found(AdoptionSources sources, NewestSettings newest, List<String> opening) {}

    /**
     * @param recoveryKey null for the one that the restore has used
     * @param keyFile null unless the user has asked for one
     */
    static Found read(
            CommandContext context, Path file, LocalServer server, @Nullable Path recoveryKey, @Nullable Path keyFile) {
        RestoredServer restored = RestoredServer.in(server.dataDirectory());
        restored.requireSuccessor();
        EffectiveConfiguration.Text text = Files.exists(file)
                ? ConfigurationReader.readFile(file.toString(), Map.of(), context.workingDirectory())
                : new EffectiveConfiguration.Text(file.toString(), "");
        EffectiveConfiguration present =
                ConfigurationReader.readAgain(text, List.of(), Map.of(), context.workingDirectory());
        Map<String, String> typed = ofTheSheet(restored, present);
        Map<String, String> given = RestoredServer.byKey(context.options().set());
        typed.putAll(given);
        if (recoveryKey != null) {
            typed.put("keys.recovery-key", recoveryKey.toString());
        }
        CommandContext reading = SetupSteps.with(context, text, assignments(typed));
        // The reader of the configuration has made relative paths absolute, and lists of values with commas.
        typed.clear();
        reading.effective().lines().stream()
                .filter(line -> line.origin().isOption())
                .forEach(line -> typed.put(line.key(), line.value()));
        ClusterSettings cluster = cluster(reading, restored);
        ServerChoice.requireStopped(cluster, server.dataDirectory(), "stop it first");
        NewestSettings newest = newest(reading, cluster, server);
        List<String> opening = reading.effective().lines().stream()
                .filter(line -> line.key().startsWith("keys.recovery-")
                        || line.key().startsWith("keys.provider.") && typed.containsKey(line.key()))
                .map(line -> line.key() + "=" + line.value())
                .toList();
        // A restore may also have named a key ring for pg_tde, which the server's own files lead to.
        typed.keySet()
                .removeIf(key -> key.startsWith("keys.provider.")
                        && given.keySet().stream()
                                .noneMatch(one -> OfferedSettings.isIn(one, OfferedSettings.partOf(key)))
                        && !isRecipient(key.split("\\.", -1)[2], newest));
        return new Found(
                new AdoptionSources(
                        file,
                        present,
                        cluster.name(),
                        server,
                        typed,
                        newest.settings(),
                        newest.format(),
                        reading.site().keys().publicHalfOfRecoveryKey().orElse(null),
                        new KeysOperation(reading.site(), cluster).recipients(),
                        keyServer(reading, cluster, server),
                        keyFile,
                        context.site().engine().environment(),
                        context.files()),
                newest,
                opening);
    }

    private static Map<String, String> ofTheSheet(RestoredServer restored, EffectiveConfiguration present) {
        boolean archives = !present.configuration().keys().recipients().isEmpty();
        Map<String, String> typed = new LinkedHashMap<>(restored.settings());
        typed.keySet()
                .removeIf((archives ? OF_ONE_CLUSTER : OF_THE_SHEET)
                        .asMatchPredicate()
                        .negate());
        String recoveryKey = typed.get("keys.recovery-key");
        if (archives && recoveryKey != null && !Files.exists(Path.of(recoveryKey))) {
            // It is back in its safe, and the repository key of this host may do.
            typed.keySet().removeIf(key -> key.startsWith("keys.recovery-"));
        }
        return typed;
    }

    private static List<String> assignments(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .toList();
    }

    private static ClusterSettings cluster(CommandContext reading, RestoredServer restored) {
        if (reading.configuration().repositories().isEmpty()) {
            throw new UsageError(
                    "setup --adopt does not know the repository, because no command of a recovery sheet has restored the server in "
                            + restored.dataDirectory(),
                    "restore it with the sheet's command first, or add the sheet's --set options to this one");
        }
        String name = restored.cluster().orElse(null);
        if (name != null
                && reading.options().cluster() == null
                && reading.configuration().clusters().size() > 1) {
            throw new UsageError(
                    "several clusters are configured, and --adopt does not take the default", "add --cluster " + name);
        }
        return reading.cluster();
    }

    private static NewestSettings newest(CommandContext reading, ClusterSettings cluster, LocalServer server) {
        RepositorySettings first =
                reading.configuration().repositories(List.of()).get(0);
        try (Repository repository = await(reading.site().open(cluster, first))) {
            SetupSteps.requireAdmitted(reading, first, server);
            NewestSettings newest = NewestSettings.newer(null, repository);
            for (RepositorySettings other : reading.configuration().repositories(List.of())) {
                try (Repository opened = other.equals(first)
                        ? null
                        : awaitOptional(reading.site().open(cluster, other).onErrorComplete())
                                .orElse(null)) {
                    newest = opened == null ? newest : NewestSettings.newer(newest, opened);
                }
            }
            return newest == null ? NewestSettings.in(repository) : newest;
        }
    }

    private static boolean isRecipient(String provider, NewestSettings newest) {
        return newest.settings().values().entrySet().stream()
                .anyMatch(saved -> saved.getKey().matches("keys\\.recipients\\.[0-9]+\\.provider")
                        && saved.getValue().equals(provider));
    }

    /** The restored server has the settings of its providers in its own files, so they need no confirmation. */
    private static @Nullable KeyServerOfPgTde keyServer(
            CommandContext reading, ClusterSettings cluster, LocalServer server) {
        return KeyServerOfPgTde.of(
                        server.dataDirectory(),
                        cluster.tde(),
                        reading.configuration().keys())
                .stream()
                .findFirst()
                .orElse(null);
    }
}
