package io.tidemark.pipeline.cli;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.GroupedOptions;
import io.tidemark.pipeline.cli.command.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Prints the help of one command: usage, description, its own options before the common ones, examples (from the command's
 * {@code footer}) and exit codes.
 */
final class HelpText implements Verb {
    private static final int WIDTH = 100;

    private final CommandLine line;

    HelpText(CommandLine line) {
        this.line = line;
    }

    @Override
    public ExitCode run(CommandContext context) {
        context.console().out().verbatim().print(text(context.console().outIsColoured() ? Ansi.ON : Ansi.OFF));
        return ExitCode.DONE;
    }

    String text(Ansi colours) {
        CommandSpec spec = line.getCommandSpec();
        boolean root = spec.parent() == null;
        spec.usageMessage().width(WIDTH).sortOptions(false);
        line.setHelpSectionKeys(List.of(
                UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                UsageMessageSpec.SECTION_KEY_PARAMETER_LIST,
                UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                UsageMessageSpec.SECTION_KEY_FOOTER,
                UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST));
        Map<String, CommandLine.IHelpSectionRenderer> sections = line.getHelpSectionMap();
        sections.put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, help -> synopsis(help.commandSpec(), help));
        sections.put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, help -> "\n" + help.description());
        sections.put(
                UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                help -> root ? grouped(help) : titled(help, "Commands", help.commandList()));
        sections.put(
                UsageMessageSpec.SECTION_KEY_PARAMETER_LIST, help -> titled(help, "Arguments", help.parameterList()));
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpText::options);
        sections.put(
                UsageMessageSpec.SECTION_KEY_FOOTER,
                help -> spec.userObject() instanceof GroupedOptions ? "" : examples(help));
        sections.put(UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST, help -> exitCodes(help, spec));
        return line.getUsageMessage(colours);
    }

    private static String title(CommandLine.Help help, String title) {
        return "\n" + help.createHeading("@|bold " + title + ":|@%n");
    }

    private static String titled(CommandLine.Help help, String title, String content) {
        return content.isEmpty() ? "" : title(help, title) + content;
    }

    private static String synopsis(CommandSpec spec, CommandLine.Help help) {
        StringBuilder text = new StringBuilder(spec.qualifiedName());
        if (!spec.subcommands().isEmpty()) {
            text.append(isVerb(spec) ? " [COMMAND]" : " COMMAND");
        }
        for (PositionalParamSpec parameter : spec.positionalParameters()) {
            text.append(' ').append(parameter.paramLabel());
        }
        for (OptionSpec option : spec.options()) {
            if (option.required()) {
                text.append(' ').append(option.longestName()).append(' ').append(option.paramLabel());
            }
        }
        return help.createHeading("@|bold Usage:|@ %s [options]%n", text.toString());
    }

    /** Lists the command's own options first, because the others are the same for every command. */
    private static String options(CommandLine.Help help) {
        List<OptionSpec> own = new ArrayList<>();
        List<OptionSpec> common = new ArrayList<>();
        for (OptionSpec option : help.commandSpec().options()) {
            if (!option.hidden()) {
                (option.scopeType() == CommandLine.ScopeType.INHERIT ? common : own).add(option);
            }
        }
        if (help.commandSpec().userObject() instanceof GroupedOptions grouped) {
            StringBuilder text = new StringBuilder(examples(help));
            for (GroupedOptions.Group group : grouped.groups()) {
                List<OptionSpec> some = Stream.of(group.names().split(" "))
                        .map(help.commandSpec()::findOption)
                        .toList();
                own.removeAll(some);
                text.append(list(help, group.title(), some));
            }
            return text + list(help, "Other options", own) + list(help, "Options of every command", common);
        }
        return list(help, "Options", own) + list(help, "Options of every command", common);
    }

    private static String list(CommandLine.Help help, String title, List<OptionSpec> options) {
        if (options.isEmpty()) {
            return "";
        }
        CommandLine.Help.Layout layout = help.createDefaultLayout();
        layout.addOptions(options, help.createDefaultParamLabelRenderer());
        return title(help, title) + layout;
    }

    /** Lists the commands in the groups of {@link Commands#all}. */
    private static String grouped(CommandLine.Help help) {
        StringBuilder text = new StringBuilder();
        Map<String, CommandLine> byName = help.commandSpec().subcommands();
        Commands.all().forEach((group, commands) -> {
            CommandLine.Help.TextTable table = CommandLine.Help.TextTable.forColumns(
                    help.colorScheme(),
                    new CommandLine.Help.Column(16, 2, CommandLine.Help.Column.Overflow.SPAN),
                    new CommandLine.Help.Column(WIDTH - 16, 2, CommandLine.Help.Column.Overflow.WRAP));
            for (String command : commands) {
                CommandSpec known = requireNonNull(byName.get(command)).getCommandSpec();
                table.addRowValues(
                        known.name(), String.join(" ", known.usageMessage().header()));
            }
            text.append(title(help, group)).append(table);
        });
        return text.toString();
    }

    private static String examples(CommandLine.Help help) {
        StringBuilder text = new StringBuilder();
        for (String example : help.commandSpec().usageMessage().footer()) {
            text.append("  ").append(example.replace("%%", "%")).append('\n');
        }
        return text.isEmpty() ? "" : title(help, "Examples") + text;
    }

    /** Returns whether the command does something itself. Other commands only group subcommands. */
    static boolean isVerb(CommandSpec spec) {
        return spec.userObject() instanceof Verb;
    }

    /** Lists the exit codes. A command that only groups subcommands has none. */
    private static String exitCodes(CommandLine.Help help, CommandSpec spec) {
        if (spec.parent() != null && !isVerb(spec)) {
            return "";
        }
        StringBuilder text = new StringBuilder();
        for (ExitCode code : exitCodes(spec)) {
            text.append(String.format(Locale.ROOT, "  %3d  %s%n", code.number(), code.meaning()));
        }
        return title(help, "Exit codes") + text;
    }

    /** Returns the exit codes with which the command can end. */
    static List<ExitCode> exitCodes(CommandSpec spec) {
        Contract contract = Contract.of(spec.name());
        return Stream.of(ExitCode.values())
                .filter(code -> contract == Contract.RESTORE_COMMAND
                        ? code == ExitCode.DONE || code == ExitCode.ABSENT || code == ExitCode.DOUBT
                        : code.isOfTheTable() && code != ExitCode.ABSENT && code != ExitCode.DOUBT)
                .toList();
    }
}
