package io.tidemark.pipeline.cli.setup;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.keys.RecoveryKeyPlace;
import io.tidemark.pipeline.repository.catalog.Repository;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The repositories of a cluster that {@code setup} is to add. They may be those of a lost host, which only its keys and the recovery key decrypt. */
record EarlierCluster(CommandContext added) {
    /** Returns why this host cannot decrypt them; empty if it can, or if they are new. */
    Optional<String> whyClosed() {
        ClusterSettings cluster = added.cluster();
        for (RepositorySettings repository : added.configuration().repositories(List.of())) {
            if (await(added.site().hasMarker(cluster, repository))) {
                try (Repository unused = await(added.site().open(cluster, repository))) {
                    return Optional.empty();
                } catch (KeysFailed closed) {
                    if (closed.isTransient() || closed.reason() == KeysFailed.Reason.UNTRUSTED) {
                        throw closed;
                    }
                    return Optional.of(
                            "nothing was set up: " + repository.place().of(cluster.name())
                                    + " has the backups of an earlier cluster " + cluster.name()
                                    + ", such as a lost host's, and the keys of this host do not decrypt them");
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the end of a hint, with the two ways that always work. */
    String otherWays(OwnCommand typed) {
        String name = added.cluster().name();
        return "To begin with new backups, and leave those alone: "
                + new ShownCommand(renamed(typed, name, freeName(name)))
                + ". To bring the lost server back with its data, run the two commands under THE REAL CASE on the recovery sheet of "
                + name;
    }

    private static List<String> renamed(OwnCommand typed, String name, String other) {
        return typed.with(new OwnCommand.Option("--cluster", other)).words().stream()
                .map(word -> word.replaceFirst(
                        "^(--set=)?cluster\\." + Pattern.quote(name) + "\\.", "$1cluster." + other + "."))
                .toList();
    }

    private String freeName(String name) {
        return IntStream.iterate(2, i -> i + 1)
                .mapToObj(i -> name + "-" + i)
                .filter(other -> !added.configuration().clusters().containsKey(other))
                .filter(other -> added.configuration().repositories(List.of()).stream()
                        .noneMatch(repository -> await(added.site()
                                .hasMarker(new ClusterSettings(other, null, null, null, null), repository))))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the options with which the recovery key opens the repositories. The root proves that nobody has forged their keyset. */
    List<OwnCommand.Option> opening() {
        String key = added.configuration().keys().recipients().stream()
                .flatMap(one -> one instanceof RecipientSettings.Recovery recovery
                        ? RecoveryKeyPlace.stillHere(recovery.publicKey()).stream()
                        : Stream.empty())
                .map(Path::toString)
                .findFirst()
                .orElse("/PATH/recovery.key");
        return List.of(
                new OwnCommand.Option("--recovery-key", key),
                new OwnCommand.Option(
                        "--set",
                        "cluster." + added.cluster().name() + ".root="
                                + requireNonNullElse(added.cluster().root(), "ROOT")));
    }
}
