package io.tidemark.pipeline.cli;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.UsageError;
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
import io.tidemark.pipeline.cli.daemon.CnpgCommand;
import io.tidemark.pipeline.cli.daemon.DaemonCommand;
import io.tidemark.pipeline.cli.daemon.NotifyCommand;
import io.tidemark.pipeline.cli.daemon.ScheduledBackupCommand;
import io.tidemark.pipeline.cli.daemon.WithOwnDaemon;
import io.tidemark.pipeline.cli.info.InfoCommand;
import io.tidemark.pipeline.cli.info.TimelineCommand;
import io.tidemark.pipeline.cli.keys.KeysCommand;
import io.tidemark.pipeline.cli.kmip.KmipCommand;
import io.tidemark.pipeline.cli.repository.CopyCommand;
import io.tidemark.pipeline.cli.repository.ExpireCommand;
import io.tidemark.pipeline.cli.repository.InitCommand;
import io.tidemark.pipeline.cli.repository.LeaveCommand;
import io.tidemark.pipeline.cli.repository.ReencryptCommand;
import io.tidemark.pipeline.cli.repository.RepairCommand;
import io.tidemark.pipeline.cli.repository.SheetCommand;
import io.tidemark.pipeline.cli.repository.VerifyCommand;
import io.tidemark.pipeline.cli.restore.ExtractCommand;
import io.tidemark.pipeline.cli.restore.FillingCommand;
import io.tidemark.pipeline.cli.restore.PatroniCommand;
import io.tidemark.pipeline.cli.restore.PromoteCommand;
import io.tidemark.pipeline.cli.restore.RehearseCommand;
import io.tidemark.pipeline.cli.restore.RestoreCommand;
import io.tidemark.pipeline.cli.setup.SetupCommand;
import io.tidemark.pipeline.cli.tde.TdeCommand;
import io.tidemark.pipeline.cli.tools.DemoCommand;
import io.tidemark.pipeline.cli.wal.WalCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/**
 * The list of all commands. {@link Verb} says how to add one. archive-push and archive-get do not load this class, so that they
 * start quickly; {@link HandParser} parses their arguments.
 */
public final class Commands {
    private Commands() {}

    /** Returns the names of all commands, in the groups and in the order in which the help shows them. */
    static Map<String, List<String>> all() {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        groups.put("Try it", List.of("demo"));
        groups.put("Set up", List.of("setup", "init", "sheet", "config", "completion"));
        groups.put("Archiving, run by PostgreSQL", List.of("archive-push", "archive-get", "receive", "daemon"));
        groups.put(
                "Back up and restore",
                List.of("backup", "restore", "filling", "extract", "promote", "patroni", "info", "timeline"));
        groups.put("Check", List.of("check", "verify", "rehearse", "notify", "report"));
        groups.put("Maintain repositories", List.of("expire", "wal", "copy", "leave", "repair"));
        groups.put("Manage keys", List.of("keys", "reencrypt", "kmip", "tde"));
        return groups;
    }

    /** Returns a new command; null for an unknown name. Java loads only the class of that command. */
    private static @Nullable Object named(String name) {
        return switch (name) {
            case "demo" -> new DemoCommand();
            case "setup" -> new SetupCommand();
            case "init" -> new InitCommand();
            case "config" -> new ConfigCommand();
            case "completion" -> new CompletionCommand();
            case "archive-push" -> new ArchivePushCommand();
            case "archive-get" -> new ArchiveGetCommand();
            case "receive" -> new ReceiveCommand();
            case "daemon" -> new DaemonCommand();
            case "backup" -> new BackupCommand();
            case "restore" -> new RestoreCommand();
            case "filling" -> new FillingCommand();
            case "extract" -> new ExtractCommand();
            case "patroni" -> new PatroniCommand();
            case "info" -> new InfoCommand();
            case "timeline" -> new TimelineCommand();
            case "check" -> new CheckCommand();
            case "verify" -> new VerifyCommand();
            case "promote" -> new PromoteCommand();
            case "rehearse" -> new RehearseCommand();
            case "notify" -> new NotifyCommand();
            case "report" -> new ReportCommand();
            case "expire" -> new ExpireCommand();
            case "wal" -> new WalCommand();
            case "sheet" -> new SheetCommand();
            case "leave" -> new LeaveCommand();
            case "copy" -> new CopyCommand();
            case "repair" -> new RepairCommand();
            case "keys" -> new KeysCommand();
            case "reencrypt" -> new ReencryptCommand();
            case "kmip" -> new KmipCommand();
            case "tde" -> new TdeCommand();
            default -> null;
        };
    }

    static CommandLine commandLine() {
        List<Object> commands = new ArrayList<>();
        all().values().forEach(names -> names.forEach(name -> commands.add(requireNonNull(named(name)))));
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
        Object command = switch (name) {
            case "scheduled-backup" -> new ScheduledBackupCommand();
            // Only this command has the plugin's jars, so no list has it.
            case "cnpg" -> new CnpgCommand();
            default -> named(name);
        };
        return command == null ? commandLine() : commandLine(List.of(command));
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
            Verb named = verb(result, asked);
            Verb verb = named.recovers() ? new WithOwnDaemon(named) : named;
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
            context.site().recordNoDamage();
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
