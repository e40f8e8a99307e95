package io.tidemark.it.s3.commands;

import static java.util.Objects.requireNonNull;

import io.tidemark.it.inprocess.InProcessCommand;
import io.tidemark.it.s3.Identity;
import io.tidemark.pipeline.Wiring;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.sinks.upload.PartMemory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Runs commands with one configuration and one credential. Several threads can use it. */
public final class BucketCommands implements AutoCloseable {
    /** Exit code of archive-get if the file is certainly absent. */
    public static final int ABSENT = 1;

    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration OPERATION = Duration.ofSeconds(20);

    private final Path directory;
    private final List<String> settings;
    private final BucketConnections buckets;

    /**
     * @param directory the working directory
     * @param settings settings as for {@code --set}
     */
    public BucketCommands(Path directory, Map<String, String> settings, Identity identity) {
        this.directory = directory;
        List<String> words = new ArrayList<>();
        settings.forEach((name, value) -> words.addAll(List.of("--set", name + "=" + value)));
        this.settings = List.copyOf(words);
        this.buckets = new BucketConnections(identity, InProcessCommand.ENGINE.files(), OPERATION);
    }

    /** Runs a command to its end. */
    public InProcessCommand.Answer run(String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        all.addAll(settings);
        return InProcessCommand.run(directory, LIMIT, new BucketStores(buckets), all.toArray(String[]::new));
    }

    /** Opens the only repository in the configuration, does the work, and closes it. */
    public <T> T with(Function<Repository, Mono<T>> work) {
        List<String> words = new ArrayList<>(List.of("info"));
        words.addAll(settings);
        CommandContext command = InProcessCommand.context(
                Wiring.parse(words.toArray(String[]::new)).options(), directory, System.out, new BucketStores(buckets));
        ClusterSettings cluster = command.cluster();
        RepositorySettings only =
                command.configuration().repositories(List.of()).get(0);
        return requireNonNull(
                Mono.usingWhen(command.site().open(cluster, only), work, opened -> Mono.fromRunnable(opened::close))
                        .block(LIMIT));
    }

    /** Returns whether uploads have released all memory. */
    public boolean memoryIsFree() {
        return buckets.freeMemory() == PartMemory.BYTES;
    }

    @Override
    public void close() {
        buckets.close();
    }
}
