package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class HintedCommandsTest {
    private static final ClusterHints SALES = ClusterHints.of(null, "sales", 2);
    private static final String OF_NO_CLUSTER =
            "tidemark (demo|config|completion|daemon|notify|kmip|tde|archive-get|keys recovery-key)( .*)?";

    /** A new command fails here until somebody has decided whether it works on one cluster. */
    @Test
    void eachCommandOfOneCluster_getsTheOption_andNoOther() {
        assertThat(leaves(Commands.commandLine()))
                .isNotEmpty()
                .allSatisfy(command -> assertThat(SALES.line(ShownCommand.read("`" + command + "`")))
                        .isEqualTo(command.matches(OF_NO_CLUSTER) ? command : command + " --cluster sales"));
    }

    private static Stream<String> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName())
                : command.getSubcommands().values().stream()
                        .filter(below -> !below.getCommandSpec().usageMessage().hidden())
                        .flatMap(HintedCommandsTest::leaves);
    }

    record Part(@Message List<String> notes) {}

    record Result(
            String name, List<Part> all, double a, @Message String b) {}

    @Test
    void console_changesMessages_butNoData() {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(said, true, StandardCharsets.UTF_8);
        Console console =
                new Console(stream, Console.Sink.OTHER, stream, Console.Sink.OTHER, Verbosity.NORMAL).with(() -> SALES);
        String json =
                "{\"name\":\"`tidemark backup`\",\"all\":[{\"notes\":[\"<tidemark> `tidemark check%s`\"]}],\"a\":1.5,\"b\":null}";

        console.err().println("HINT: `tidemark backup`");
        console.out()
                .json(new Result(
                        "`tidemark backup`", List.of(new Part(List.of("<tidemark> `tidemark check`"))), 1.5, null));
        console.verbatim().out().println("`tidemark backup`");

        assertThat(said.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "HINT: `tidemark backup --cluster sales`",
                        json.formatted(" --cluster sales"),
                        "`tidemark backup`");
    }
}
