package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Keeps the promises to scripts: no released command, option, default or exit code goes away or changes. New ones may come. */
final class ReleasedDefaultsTest {
    @TempDir
    Path directory;

    @Test
    void optionsSettingsAndExitCodes_ofReleasedVersions_areUnchanged() throws IOException {
        List<String> now = new ArrayList<>();
        describe(Commands.commandLine(), now);
        for (ExitCode code : ExitCode.values()) {
            now.add("exit code " + code.name() + " = " + code.number());
        }
        String setting = "";
        for (String line : new TestCommands(directory)
                .run("config", "reference")
                .out()
                .lines()
                .toList()) {
            if (line.startsWith("### ")) {
                setting = "setting " + line.substring(4).replace("`", "");
                now.add(setting);
            } else if (line.startsWith("- Default: `")) {
                now.add(setting + " = " + line.split("`", -1)[1]);
            }
        }

        Files.write(Files.createDirectories(Path.of("target/released")).resolve("defaults.txt"), now);
        assertThat(Files.readAllLines(Path.of("src/test/resources/released/defaults.txt")))
                .isNotEmpty()
                .isSubsetOf(now);
    }

    private static void describe(CommandLine command, List<String> lines) {
        String name = command.getCommandSpec().qualifiedName();
        lines.add(name);
        for (CommandLine.Model.OptionSpec option : command.getCommandSpec().options()) {
            Object initial = option.defaultValue() == null ? option.initialValue() : option.defaultValue();
            for (String spelling : option.inherited() ? new String[0] : option.names()) {
                lines.add(name + " " + spelling + " takes " + option.arity()
                        + (initial == null ? "" : ", default " + initial));
            }
        }
        command.getSubcommands().values().forEach(below -> describe(below, lines));
    }
}
