package io.tidemark.pipeline.api;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.SuppressForbidden;
import io.tidemark.pipeline.version.ProductBuild;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How a {@link Tidemark} is opened. Each method returns a changed copy. */
public final class TidemarkOptions {
    private final Path file;
    private final List<String> settings;
    private final Map<String, String> environment;
    private final @Nullable Path launcher;
    private final Consumer<LogEntry> log;

    private TidemarkOptions(
            Path file,
            List<String> settings,
            Map<String, String> environment,
            @Nullable Path launcher,
            Consumer<LogEntry> log) {
        this.file = file;
        this.settings = settings;
        this.environment = environment;
        this.launcher = launcher;
        this.log = log;
    }

    public static TidemarkOptions of(Path configuration) {
        return new TidemarkOptions(configuration.toAbsolutePath(), List.of(), System.getenv(), null, entry -> {});
    }

    /** Overrides one setting, as {@code --set} does. */
    public TidemarkOptions withSetting(String key, String value) {
        return new TidemarkOptions(
                file,
                Stream.concat(settings.stream(), Stream.of(key + "=" + value)).toList(),
                environment,
                launcher,
                log);
    }

    /** Replaces the variables of this process, such as {@code TIDEMARK_*} and {@code PG*}. AWS's default chain of credentials does not see them. */
    public TidemarkOptions withEnvironment(Map<String, String> variables) {
        return new TidemarkOptions(file, settings, Map.copyOf(variables), launcher, log);
    }

    /** Names the program {@code tidemark}, with which a restored server fetches its WAL. By default it is searched on the {@code PATH}. */
    public TidemarkOptions withLauncher(Path program) {
        return new TidemarkOptions(file, settings, environment, program.toAbsolutePath(), log);
    }

    /** The listener gets what the commands would log. It is called from several threads, and must not block. Its exceptions are ignored. */
    public TidemarkOptions withLog(Consumer<LogEntry> listener) {
        return new TidemarkOptions(file, settings, environment, launcher, listener);
    }

    /** Blocks. */
    @SuppressForbidden("this is where the API gets its clock")
    Site site() {
        Path here = Path.of("").toAbsolutePath();
        EffectiveConfiguration read = ConfigurationReader.read(file.toString(), settings, environment, here);
        return new Site(
                new Engine(Clock.systemUTC(), environment, ProductBuild::line),
                new Site.Paths(file, here, this::findLauncher),
                () -> read,
                Occasion.COMMAND,
                () -> this::report);
    }

    private void report(Event event) {
        try {
            log.accept(LogEntry.of(event));
        } catch (RuntimeException ofListener) {
            // A broken log must not stop archiving.
        }
    }

    private Path findLauncher() {
        Stream<Path> candidates = launcher != null
                ? Stream.of(launcher)
                : Stream.of(environment.getOrDefault("PATH", "").split(":", -1))
                        .map(directory -> Path.of(directory, "tidemark"));
        return candidates
                .filter(program -> program.isAbsolute() && Files.isRegularFile(program) && Files.isExecutable(program))
                .findFirst()
                .orElseThrow(() -> new UsageError(
                        "a restored server fetches its WAL with the program tidemark, which is not "
                                + (launcher == null ? "on the PATH" : "at " + launcher),
                        "install Tidemark on this host, and give its bin/tidemark to TidemarkOptions.withLauncher"));
    }
}
