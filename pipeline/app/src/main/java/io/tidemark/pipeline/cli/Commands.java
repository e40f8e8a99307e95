package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.cli.archive.ArchiveGetCommand;
import io.tidemark.pipeline.cli.archive.ArchivePushCommand;
import io.tidemark.pipeline.cli.archive.HandParser;
import io.tidemark.pipeline.cli.archive.ReceiveCommand;
import io.tidemark.pipeline.cli.backup.BackupCommand;
import io.tidemark.pipeline.cli.check.CheckCommand;
import io.tidemark.pipeline.cli.check.ConfigCommand;
import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.daemon.DaemonCommand;
import io.tidemark.pipeline.cli.daemon.NotifyCommand;
import io.tidemark.pipeline.cli.daemon.ScheduledBackupCommand;
import io.tidemark.pipeline.cli.extras.DemoCommand;
import io.tidemark.pipeline.cli.info.InfoCommand;
import io.tidemark.pipeline.cli.info.TimelineCommand;
import io.tidemark.pipeline.cli.keys.KeysCommand;
import io.tidemark.pipeline.cli.kmip.KmipCommand;
import io.tidemark.pipeline.cli.repository.CopyCommand;
import io.tidemark.pipeline.cli.repository.ExpireCommand;
import io.tidemark.pipeline.cli.repository.InitCommand;
import io.tidemark.pipeline.cli.repository.RepairCommand;
import io.tidemark.pipeline.cli.repository.VerifyCommand;
import io.tidemark.pipeline.cli.restore.ExtractCommand;
import io.tidemark.pipeline.cli.restore.PatroniCommand;
import io.tidemark.pipeline.cli.restore.RehearseCommand;
import io.tidemark.pipeline.cli.restore.RestoreCommand;
import io.tidemark.pipeline.cli.setup.SetupCommand;
import io.tidemark.pipeline.cli.tde.TdeCommand;
import io.tidemark.pipeline.cli.wal.WalCommand;
import io.tidemark.pipeline.failure.UsageError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/**
 * The list of all commands. {@link Verb} says how to add one. archive-push and archive-get do not load this class, so that they
 * start quickly; {@link HandParser} parses their arguments.
 */
public final class Commands {
    private Commands() {}

    /** Returns all commands, in the groups and in the order in which the help shows them. */
    static Map<String, List<Object>> all() {
        Map<String, List<Object>> groups = new LinkedHashMap<>();
        groups.put("Try it", List.of(new DemoCommand()));
        groups.put(
                "Set up", List.of(new SetupCommand(), new InitCommand(), new ConfigCommand(), new CompletionCommand()));
        groups.put(
                "Archiving, run by PostgreSQL",
                List.of(new ArchivePushCommand(), new ArchiveGetCommand(), new ReceiveCommand(), new DaemonCommand()));
        groups.put(
                "Back up and restore",
                List.of(
                        new BackupCommand(),
                        new RestoreCommand(),
                        new ExtractCommand(),
                        new PatroniCommand(),
                        new InfoCommand(),
                        new TimelineCommand()));
        groups.put(
                "Check", List.of(new CheckCommand(), new VerifyCommand(), new RehearseCommand(), new NotifyCommand()));
        groups.put(
                "Maintain repositories",
                List.of(new ExpireCommand(), new WalCommand(), new CopyCommand(), new RepairCommand()));
        groups.put("Manage keys", List.of(new KeysCommand(), new KmipCommand(), new TdeCommand()));
        return groups;
    }

    static CommandLine commandLine() {
        List<Object> commands = new ArrayList<>();
        all().values().forEach(commands::addAll);
        commands.add(new ManPagesCommand());
        commands.add(new ScheduledBackupCommand());
        return commandLine(commands);
    }

    private static CommandLine commandLine(List<Object> commands) {
        CommandLine line = new CommandLine(new RootCommand());
        commands.forEach(line::addSubcommand);
        line.setExpandAtFiles(false);
        return line;
    }

    /**
     * Adds only the command that was typed, if it is known. To let picocli read all commands takes longer than most commands
     * run.
     */
    private static CommandLine commandLine(String name) {
        return all().values().stream()
                .flatMap(List::stream)
                .filter(command -> command.getClass()
                        .getAnnotation(CommandLine.Command.class)
                        .name()
                        .equals(name))
                .findFirst()
                .map(command -> commandLine(List.of(command)))
                .orElseGet(Commands::commandLine);
    }

    /** Parses the arguments. Help and version are commands too, and {@code tidemark help X} means {@code tidemark X --help}. */
    public static Invocation parse(String[] args) {
        String command = CommandWords.command(args);
        CommandLine line = commandLine(command);

        try {
            ParseResult result = line.parseArgs(command.equals("help") ? asOption(args) : args);
            ParseResult asked = result;
            while (result.hasSubcommand()) {
                result = result.subcommand();
                // "tidemark --help backup" shows the help of backup; it does not start a backup.
                asked = isAnswered(asked) ? asked : result;
            }
            requireKnownCommand(result);
            RootCommand root = (RootCommand) line.getCommandSpec().userObject();
            Verb verb = verb(result, asked);
            boolean isForAFile =
                    isAnswered(asked) && !result.matchedPositionals().isEmpty();
            return new Invocation(
                    isForAFile && Contract.of(args).isPostgres() ? withoutSuccess(verb) : verb, root.options());
        } catch (CommandLine.ParameterException e) {
            throw PicocliErrors.translate(e);
        }
    }

    /**
     * Shows the help or version, then fails. Otherwise PostgreSQL would take exit code 0 as proof that the file was archived.
     */
    private static Verb withoutSuccess(Verb text) {
        return context -> {
            text.run(context);
            throw new UsageError(
                    "no file was archived or fetched, because the command has the option --help or --version",
                    "remove that option from archive_command or restore_command");
        };
    }

    /** picocli overlooks unknown words when it is asked for help, and would show the help of the command before them. */
    private static void requireKnownCommand(ParseResult result) {
        List<String> unknown = result.unmatched();
        if (!result.commandSpec().subcommands().isEmpty()
                && !unknown.isEmpty()
                && !unknown.get(0).startsWith("-")) {
            throw new CommandLine.UnmatchedArgumentException(
                    result.commandSpec().commandLine(), unknown);
        }
    }

    /** A dry run writes nothing, not even what it has found out about damage. */
    private static Verb withoutRecords(Verb verb) {
        return context -> {
            context.recordNoDamage();
            return verb.run(context);
        };
    }

    private static String[] asOption(String[] args) {
        List<String> words = new ArrayList<>(List.of(args));
        words.set(words.indexOf("help"), "--help");
        return words.toArray(String[]::new);
    }

    private static boolean isAnswered(ParseResult result) {
        return result.isUsageHelpRequested() || result.isVersionHelpRequested();
    }

    /** @param asked the command at which the option for help or version was given, if there was one */
    private static Verb verb(ParseResult result, ParseResult asked) {
        CommandLine leaf = result.commandSpec().commandLine();
        if (asked.isUsageHelpRequested()) {
            return new HelpText(leaf);
        }
        if (asked.isVersionHelpRequested()) {
            return new VersionText();
        }
        if (leaf.getCommand() instanceof Verb verb) {
            return result.hasMatchedOption("--dry-run") ? withoutRecords(verb) : verb;
        }
        throw new UsageError(
                leaf.getCommandSpec().qualifiedName() + " needs a command: "
                        + String.join(", ", leaf.getSubcommands().keySet()),
                leaf.getCommandSpec().qualifiedName() + " --help");
    }
}
