package io.tidemark.pipeline.cli.command;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.scheduler.Scheduler;

/** What a command works with: its options, its console, and the {@link Site} that it gives to operations. */
public final class CommandContext {
    private final Caller caller;
    private final Console console;
    private volatile Site site;

    /**
     * How a command was called.
     *
     * @param workingDirectory where relative paths on the command line start
     * @param installation where this Tidemark is installed; asked for only by commands that need it
     */
    public record Caller(
            GlobalOptions options, Console console, Path workingDirectory, Supplier<Installation> installation) {}

    /** @param log makes the log for this command's console, when the first part needs it */
    public CommandContext(Engine engine, Caller caller, Occasion occasion, Function<Console, EventLog> log) {
        GlobalOptions options = caller.options();
        Path directory = caller.workingDirectory();
        this.caller = caller;
        this.console = caller.console().with(this::hints);
        this.site = new Site(
                engine,
                new Site.Paths(
                        options.file(directory), directory, () -> installation().launcher()),
                () -> withWarnings(
                        ConfigurationReader.read(options.config(), options.set(), engine.environment(), directory)),
                occasion,
                () -> log.apply(console));
    }

    private CommandContext(Caller caller, Site site) {
        this.caller = caller;
        this.console = caller.console().with(this::hints);
        this.site = site;
    }

    private EffectiveConfiguration withWarnings(EffectiveConfiguration read) {
        read.remarks().forEach(remark -> console.err().println("tidemark: warning: " + remark));
        return read;
    }

    /** Returns a context for the same command with another site. */
    public CommandContext with(Site other) {
        return new CommandContext(caller, other);
    }

    /** Returns a context for the same command with another console. */
    public CommandContext with(Console other) {
        return new CommandContext(new Caller(options(), other, workingDirectory(), caller.installation()), site);
    }

    /** Returns a context for another command that this one runs. The caller closes its site. */
    public CommandContext with(GlobalOptions options, Console other) {
        return new CommandContext(
                site.engine(),
                new Caller(options, other, workingDirectory(), caller.installation()),
                Occasion.COMMAND,
                any -> site.events());
    }

    public Site site() {
        return site;
    }

    public GlobalOptions options() {
        return caller.options();
    }

    public Console console() {
        return console;
    }

    public Path workingDirectory() {
        return caller.workingDirectory();
    }

    public Installation installation() {
        return caller.installation().get();
    }

    /** Lets a command that needs no settings go on without the default file, if this user cannot use that. */
    public void doWithoutUnreadableDefault() {
        Map<String, String> environment = site.engine().environment();
        if (site.configurationIfRead().isEmpty()
                && ConfigurationReader.isDefaultUnusable(options().config(), environment)) {
            Path file = ConfigurationReader.file(null, Map.of(), workingDirectory());
            console.remark("going on without " + file + ", which this user cannot use");
            site = site.with(
                    ConfigurationReader.read("/dev/null", options().set(), environment, workingDirectory()),
                    Occasion.COMMAND,
                    site.events());
        }
    }

    public EffectiveConfiguration effective() {
        return site.effective();
    }

    public Configuration configuration() {
        return site.configuration();
    }

    /** Returns the cluster that {@code --cluster} names, or the only one. */
    public ClusterSettings cluster() {
        return configuration().cluster(options().cluster());
    }

    private ClusterHints hints() {
        return options().hints(site.configurationIfRead().orElse(null), workingDirectory());
    }

    public Clock clock() {
        return site.clock();
    }

    public Scheduler files() {
        return site.files();
    }
}
