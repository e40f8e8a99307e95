package io.tidemark.pipeline.cli.check;

import io.tidemark.pipeline.base.config.ConfigurationReference;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.tools.ConfigImportCommand;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code config}: shows the configuration in force, describes all settings, and writes a file to start from. */
@Command(
        name = "config",
        header = "Shows or changes the configuration, or makes a new one.",
        description =
                "Shows or changes the configuration, prints the reference of settings or a template, or imports another tool's configuration.",
        subcommands = {
            ConfigCommand.Show.class,
            ConfigChange.SetCommand.class,
            ConfigChange.UnsetCommand.class,
            ConfigCommand.Reference.class,
            ConfigCommand.Template.class,
            ConfigImportCommand.class
        })
public final class ConfigCommand {

    /**
     * The command {@code config show}. It prints no secrets: settings contain only the names of files with secrets, and these
     * files are not read.
     */
    @Command(
            name = "show",
            description = "Prints the effective configuration.",
            footer = {"tidemark config show --origin    with file and line, variable, option or default"})
    static final class Show implements Verb {
        @Option(names = "--origin", description = "Also show where each value comes from.")
        boolean origin;

        @Option(names = "--json", description = "Print one JSON object.")
        boolean json;

        @Override
        public ExitCode run(CommandContext context) {

            Output out = context.console().out();
            if (json) {
                out.json(new Result(context.effective().lines().stream()
                        .map(line -> new Setting(
                                line.key(), line.shown(), line.origin().text()))
                        .toList()));
            } else {
                context.effective().lines().forEach(line -> out.println(text(line)));
            }
            return ExitCode.DONE;
        }

        private String text(EffectiveConfiguration.Line line) {
            String setting = line.key() + ": " + Printable.of(line.shown());
            return origin ? setting + "    # " + Printable.of(line.origin().text()) : setting;
        }

        private record Result(List<Setting> settings) {}

        private record Setting(String key, String value, String origin) {}
    }

    /** The command {@code config reference}, which prints docs/reference/configuration.md. */
    @Command(name = "reference", description = "Prints the reference of every setting (Markdown).")
    static final class Reference implements Verb {
        @Override
        public ExitCode run(CommandContext context) {

            context.console().out().verbatim().print(ConfigurationReference.markdown());
            return ExitCode.DONE;
        }
    }

    /** The command {@code config template}. */
    @Command(
            name = "template",
            description = "Prints a commented tidemark.yaml to start from.",
            footer = {"tidemark config template > /etc/tidemark/tidemark.yaml"})
    static final class Template implements Verb {
        @Override
        public ExitCode run(CommandContext context) {

            context.console().out().verbatim().print(ConfigurationReference.template());
            return ExitCode.DONE;
        }
    }
}
