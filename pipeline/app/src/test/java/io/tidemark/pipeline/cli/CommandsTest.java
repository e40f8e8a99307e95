package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.daemon.DaemonCommand;
import io.tidemark.pipeline.cli.text.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;

final class CommandsTest {
    @Test
    void quickHelp_isThatOfPicocli() throws IOException {
        String coloured = new HelpText(Commands.commandLine()).text(Ansi.ON);
        Files.writeString(Path.of("target/help.txt"), coloured.replace("\033", QuickAnswers.ESCAPE));

        assertThat(QuickAnswers.help())
                .as("after a change, copy pipeline/app/target/help.txt over the resource cli/help.txt")
                .isEqualTo(coloured);
        assertThat(QuickAnswers.withoutColours(coloured))
                .isEqualTo(new HelpText(Commands.commandLine()).text(Ansi.OFF));
    }

    /** {@code Main} switches these converters off. */
    @Test
    void options_needNoConverterOfTimeOrSql() {
        for (CommandLine line : all(Commands.commandLine())) {
            assertThat(line.getCommandSpec().args())
                    .flatExtracting(option -> List.of(option.auxiliaryTypes()))
                    .noneMatch(type -> type.getName().matches("java\\.(sql|time)\\..*"));
        }
    }

    private static TidemarkException failure(String... args) {
        return catchThrowableOfType(TidemarkException.class, () -> Commands.parse(args));
    }

    private static List<CommandLine> all(CommandLine line) {
        List<CommandLine> all = new ArrayList<>(List.of(line));
        line.getSubcommands().values().forEach(sub -> all.addAll(all(sub)));
        return all;
    }

    @Test
    void unknownCommand_isAnErrorWithTheNearest() {
        assertThat(failure("confg")).isInstanceOf(UsageError.class).hasMessageContaining("nearest: config");
        assertThat(failure("config", "shwo")).isInstanceOf(UsageError.class).hasMessageContaining("nearest: show");
        assertThat(failure("config", "show", "--jsno"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("nearest: --json");
        assertThat(failure()).isInstanceOf(UsageError.class);
        assertThat(failure("config"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("show, set, unset, reference, template, import");
    }

    @Test
    void help_forACommandThatDoesNotExist_fails() {
        for (String line : List.of("bakup --help", "help bakup", "--help bakup", "keys rotat --help")) {
            assertThat(failure(line.split(" ")))
                    .as(line)
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("nearest: ");
        }
    }

    @Test
    void help_givesEachCommandOneLine() {
        String help = new HelpText(Commands.commandLine()).text(Ansi.OFF);

        assertThat(help.substring(0, help.indexOf("Options of every command"))
                        .lines()
                        .filter(line -> line.startsWith(" ")))
                .hasSize(Commands.all().values().stream().mapToInt(List::size).sum())
                .allMatch(line -> line.matches("  [a-z-]+ +[A-Z].*\\."));
    }

    @Test
    void help_ofEveryCommand_isCompleteAndFitsTheScreen() {
        for (CommandLine line : all(Commands.commandLine())) {
            String name = line.getCommandSpec().qualifiedName();
            String help = new HelpText(line).text(Ansi.OFF);

            assertThat(help).as(name).startsWith("Usage: " + name).contains("Options of every command:", "--config");
            assertThat(help.lines()).as(name).allMatch(text -> text.length() <= 100, "fits into 100 columns");
            assertThat(withoutNesting(help)).as(name).doesNotContain("%%", "@|", "null");
            assertThat(line.getCommandSpec().usageMessage().description())
                    .as(name + " says what it does")
                    .isNotEmpty();
            for (OptionSpec option : line.getCommandSpec().options()) {
                assertThat(option.description())
                        .as(name + " " + option.longestName())
                        .isNotEmpty();
            }
            if (line.getCommand() instanceof Verb) {
                assertThat(help).as(name).contains("Exit codes:");
            }
        }
    }

    @Test
    void help_ofTheDaemon_saysThatItNeedsNoFurtherCommand() {
        CommandLine daemon = Commands.commandLine().getSubcommands().get("daemon");

        assertThat(new HelpText(daemon).text(Ansi.OFF)).startsWith("Usage: tidemark daemon [COMMAND] [options]");
    }

    /** Removes the only examples in which doubled percent signs are correct: a command inside an archive_command. */
    static String withoutNesting(String text) {
        return text.replaceAll("\"cp %%p /archive/%%f\"|\"cp /archive/%%f %%p\"|%% is a percent sign", "");
    }

    @Test
    void everyCommand_isAVerbOrAGroupOfVerbs_andTheDaemonBoth() {
        for (CommandLine line : all(Commands.commandLine())) {
            if (line.getCommand() instanceof DaemonCommand) {
                assertThat(line.getSubcommands()).containsOnlyKeys("status", "pause", "stop", "may-remove");
                continue;
            }
            assertThat(line.getCommand() instanceof Verb)
                    .as(line.getCommandSpec().qualifiedName())
                    .isEqualTo(line.getSubcommands().isEmpty());
        }
    }

    @Test
    void globalOptions_mayStandBeforeAndAfterTheCommand() {
        GlobalOptions options = Commands.parse(
                        new String[] {"--config", "c", "config", "--set", "a=b", "show", "--set=c=d", "--quiet"})
                .options();

        assertThat(options)
                .isEqualTo(new GlobalOptions("c", List.of("a=b", "c=d"), null, GlobalOptions.Verbosity.QUIET));
    }

    /** "tidemark --help backup" once started a backup. */
    @Test
    void helpAndVersion_mayBeAskedForBeforeAndAfterTheCommand() {
        for (String line :
                new String[] {"--help backup", "backup --help", "help backup", "-h archive-get", "help keys rotate"}) {
            assertThat(Commands.parse(line.split(" ")).verb()).as(line).isInstanceOf(HelpText.class);
        }
        for (String line : new String[] {"--version backup", "backup --version", "-V", "archive-push --version"}) {
            assertThat(Commands.parse(line.split(" ")).verb()).as(line).isInstanceOf(VersionText.class);
        }
    }

    @Test
    void valuesOnTheCommandLine_areNotRepeatedInErrors() {
        for (String line : new String[] {
            "config show --password=geheim",
            "config show --password geheim",
            "config show geheim geheim",
            "completion bash geheim"
        }) {
            TidemarkException failure = failure(line.split(" "));

            assertThat(failure).as(line).isInstanceOf(UsageError.class);
            assertThat(ErrorText.of(failure)).as(line).doesNotContain("geheim");
        }
    }

    @Test
    void fileWithArguments_isNotRead() {
        assertThat(failure("config", "show", "@/etc/passwd")).isInstanceOf(UsageError.class);
    }
}
