package io.tidemark.pipeline.cli.repository;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.keyset.KeyFile;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.keys.KeysCommand;
import io.tidemark.pipeline.cli.keys.RecoverySheet;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.engine.operation.DataDirectorySystem;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.maintenance.init.InitTarget;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.maintenance.init.Initialise.RecoveryKey;
import io.tidemark.pipeline.maintenance.init.MountPoints;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The command {@code init}: creates the cluster's root in each repository, and prints the recovery sheet. */
@Command(
        name = "init",
        description =
                "Makes a cluster's root in each repository: marker, keyset, a probe of the store. Run again, it completes "
                        + "what is missing. Prints the recovery sheet.",
        footer = {
            "tidemark init --cluster prod",
            "tidemark init --dry-run              says what it would make",
            "tidemark init --create-keys          has Tidemark's key in Vault made first",
            "tidemark init --json                 the same for scripts: .setting is what --set takes",
            "tidemark init --new-system           after pg_upgrade: lets the new system identifier in"
        })
public final class InitCommand implements Verb {
    @Option(
            names = "--without-recovery-key",
            description = "Go on without a recovery key: if the daily keys are lost, so is every backup.")
    boolean withoutRecoveryKey;

    @Option(
            names = "--create-keys",
            description = "Create the keys that keys.recipients names and that their servers do not have yet.")
    boolean createKeys;

    @Option(
            names = "--new-system",
            description = "Let the data directory's system identifier into repositories that hold other systems only.")
    boolean newSystem;

    @Option(
            names = "--new-root",
            description =
                    "Make a repository even where a file system seems not to be mounted, or where one was before.")
    boolean newRoot;

    @Option(names = "--json", description = "Report as one JSON object.")
    boolean json;

    @Option(names = "--dry-run", description = "Say what would be made, and make nothing.")
    boolean dryRun;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        ClusterSettings cluster = context.cluster();
        List<RepositorySettings> repositories = context.configuration().repositories(List.of());
        return Mono.<Void>fromRunnable(() -> requirePlaces(context, cluster, repositories))
                .subscribeOn(context.files())
                .then(Mono.defer(
                        () -> dryRun ? plan(context, cluster, repositories) : make(context, cluster, repositories)));
    }

    /** Refuses an empty directory whose file system is probably not mounted. */
    private void requirePlaces(CommandContext context, ClusterSettings cluster, List<RepositorySettings> repositories) {
        for (RepositorySettings repository : repositories) {
            if (newRoot
                    || !(repository.place() instanceof RepositoryPlace.Directory place)
                    || Files.exists(place.directory().resolve(cluster.name()).resolve("tidemark.json"))) {
                continue;
            }
            MountPoints.ofThisHost().requireMounted(repository.name(), place.directory());
            String location = context.store(cluster, repository).location();
            if (context.keys().memory(context.events()).hasUsed(location)) {
                throw new RefusedForSafety(
                        "this host has used repository \"" + repository.name() + "\" (" + location
                                + ") before, and no repository is there now",
                        "is its file system mounted? if the old backups are gone for good, --new-root begins anew");
            }
        }
    }

    private Mono<ExitCode> make(
            CommandContext context, ClusterSettings cluster, List<RepositorySettings> repositories) {
        KeysetAccess access = context.keysets(cluster);
        List<InitTarget> targets = repositories.stream()
                .map(repository -> new InitTarget(
                        repository.name(), repository.requirement(), context.newRoot(cluster, repository)))
                .toList();
        return (createKeys ? KeysCommand.createMissingKeys(context) : Mono.empty())
                .then(Mono.defer(() -> warnOfWeakKeyFiles(context)))
                .then(Mono.zip(context.keys().recipients(), system(context, cluster)))
                .flatMap(known -> new Initialise(
                                cluster.name(),
                                access,
                                context.repositories(cluster),
                                new GenerationMaker(known.getT1(), context.clock(), context.cpu()),
                                new InitAdmission(
                                        known.getT2().orElse(null),
                                        newSystem ? InitAdmission.Mode.ADMIT : InitAdmission.Mode.REFUSE,
                                        context.clock(),
                                        ProductVersion.text(),
                                        context.cpu()),
                                context.clock(),
                                context.random())
                        .run(targets, withoutRecoveryKey ? RecoveryKey.WAIVED : RecoveryKey.REQUIRED))
                .map(report -> {
                    print(context, report);
                    return ExitCode.DONE;
                });
    }

    /** Warns of a key file that is weaker than its owner thinks, because before a repository exists the key is easy to change. */
    private static Mono<Void> warnOfWeakKeyFiles(CommandContext context) {
        return Flux.fromIterable(context.keys().wanted())
                .filter(wanted -> wanted.provider() instanceof FileKeyProvider)
                .transform(inTurn(wanted -> Mono.usingWhen(
                                wanted.provider().fetch(wanted.key()),
                                key -> Mono.just(KeyFile.isOfDigits(key.bytes())),
                                key -> Mono.fromRunnable(key::close))
                        .filter(digits -> digits)
                        .doOnNext(digits -> context.console()
                                .err()
                                .println("tidemark: warning: the key file of provider \""
                                        + wanted.provider().name() + "\" " + KeyFile.OF_DIGITS))
                        // an unreadable key is reported when it is used
                        .onErrorComplete()))
                .then();
    }

    private void print(CommandContext context, InitReport report) {
        if (json) {
            context.console().out().println(RecoverySheet.json(report));
        } else {
            RecoverySheet.lines(report).forEach(context.console().out()::println);
        }
    }

    private static Mono<ExitCode> plan(
            CommandContext context, ClusterSettings cluster, List<RepositorySettings> repositories) {
        return Flux.fromIterable(repositories)
                .transform(inTurn(repository -> context.open(cluster, repository)
                        .map(opened -> {
                            int generation = opened.keyring().generation();
                            opened.close();
                            return "is there, keyset generation " + generation + ": nothing to make";
                        })
                        .onErrorResume(
                                RuntimeException.class,
                                failure -> Mono.just("would be made or completed: " + failure.getMessage()))
                        .map(text -> "repository \"" + repository.name() + "\" ("
                                + repository.place().of(cluster.name()) + ") " + text)))
                .doOnNext(line -> context.console().out().println(Printable.of(line)))
                .then(Mono.just(ExitCode.DONE));
    }

    /** Returns the system identifier of the data directory. Empty if none is configured, or initdb has not run yet. */
    private static Mono<Optional<SystemIdentifier>> system(CommandContext context, ClusterSettings cluster) {
        Path dataDirectory = cluster.dataDirectory();
        return dataDirectory == null
                ? Mono.just(Optional.empty())
                : Mono.fromCallable(() -> DataDirectorySystem.read(dataDirectory))
                        .subscribeOn(context.files());
    }
}
