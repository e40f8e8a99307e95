package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The command {@code tidemark} itself, with the options that every command inherits. */
@Command(
        name = "tidemark",
        description =
                "Continuous backup for PostgreSQL: encrypted base backups and WAL, and restores to any point in time.",
        mixinStandardHelpOptions = false)
final class RootCommand {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Configuration file. Default: $TIDEMARK_CONFIG, or /etc/tidemark/tidemark.yaml.")
    @Nullable
    String config;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            scope = ScopeType.INHERIT,
            parameterConsumer = SetOption.class,
            description = "One setting, which overrides file and environment; may be repeated.")
    List<String> set = new ArrayList<>();

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description =
                    "The cluster's name in the configuration; not needed if only one is configured, or for default-cluster.")
    @Nullable
    String cluster;

    @Option(
            names = "--quiet",
            scope = ScopeType.INHERIT,
            description =
                    "Print nothing after success, and warnings and errors on standard error. The output of info, --json and --dry-run is still printed.")
    boolean quiet;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show the version.")
    boolean version;

    GlobalOptions options() {
        return new GlobalOptions(config, set, cluster, quiet ? Verbosity.QUIET : Verbosity.NORMAL);
    }
}
