package io.tidemark.pipeline.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.Commands;
import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.cli.command.Invocation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the parser with picocli: what the help says of these two commands must be true. */
final class HandParserTest {

    @Test
    void archivePush_isParsedAsPicocliParsesIt() {
        String[][] lines = {
            {"archive-push", "pg_wal/000000010000000000000001"},
            {"--cluster", "prod", "archive-push", "--quiet", "a b"},
            {"archive-push", "--set=a.b=c=d", "x", "--set", "e.f=", "--config", "/etc/x.yaml"},
            {"--config=x", "--set", "archive-get=1", "archive-push", "%p"},
        };
        for (String[] line : lines) {
            Invocation byHand = HandParser.archivePush(line);
            Invocation byPicocli = Commands.parse(line);

            assertThat(byHand.options()).isEqualTo(byPicocli.options());
            assertThat(((ArchivePushCommand) byHand.verb()).path)
                    .isEqualTo(((ArchivePushCommand) byPicocli.verb()).path);
        }
    }

    @Test
    void archiveGet_isParsedAsPicocliParsesIt() {
        String[][] lines = {
            {"archive-get", "000000010000000000000001", "pg_wal/RECOVERYXLOG"},
            {"archive-get", "--repository", "a", "f", "--repository=b", "p", "--through", "00000001000000000000000F"},
            {"archive-get", "--through=000000010000000000000017", "--branch", "tidemark.branch", "f", "p"},
            {"archive-get", "--after-timeline", "3", "f", "p"},
            {"archive-get", "f", "p", "0".repeat(24), "--standby"},
            {"--set", "a=b", "--quiet", "--cluster=c", "archive-get", "f", "p"},
        };
        for (String[] line : lines) {
            Invocation byHand = HandParser.archiveGet(line);
            Invocation byPicocli = Commands.parse(line);
            ((ArchiveGetCommand) byPicocli.verb()).commandLine = List.of(line);

            assertThat(byHand.options()).isEqualTo(byPicocli.options());
            assertThat((ArchiveGetCommand) byHand.verb())
                    .usingRecursiveComparison()
                    .isEqualTo(byPicocli.verb());
        }
    }

    @Test
    void argumentsThatDoNotFit_areRefusedByBoth() {
        String[][] lines = {
            {"archive-push"},
            {"archive-push", "a", "b"},
            {"archive-push", "a", "--quite"},
            {"archive-push", "a", "--quiet=yes"},
            {"archive-push", "a", "--config"},
            {"archive-push", "a", "--repository", "r"},
            {"archive-push", "a", "--branch", "f"},
            {"archive-push", "a", "--after-timeline", "3"},
            {"archive-get", "a"},
            {"archive-get", "a", "b", "c", "d"},
            {"archive-get", "a", "b", "--to", "c"},
        };
        for (String[] line : lines) {
            assertThat(catchThrowable(() -> byHand(line)))
                    .as(String.join(" ", line))
                    .isInstanceOf(UsageError.class);
            assertThat(catchThrowable(() -> Commands.parse(line)))
                    .as(String.join(" ", line))
                    .isInstanceOf(UsageError.class);
        }
    }

    @Test
    void thirdArgumentOfArchiveGet_mustBeARestartPoint() {
        assertThat(catchThrowable(() -> byHand(new String[] {"archive-get", "a", "b", "c"})))
                .isInstanceOf(UsageError.class);
    }

    private static Invocation byHand(String[] line) {
        return CommandWords.command(line).equals("archive-push")
                ? HandParser.archivePush(line)
                : HandParser.archiveGet(line);
    }

    @Test
    void command_isTheFirstWordThatIsNoOptionsValue() {
        assertThat(CommandWords.command(new String[] {"--config", "archive-get", "archive-push", "x"}))
                .isEqualTo("archive-push");
        assertThat(CommandWords.command(new String[] {"--config=archive-get"})).isEmpty();
        assertThat(CommandWords.command(new String[] {})).isEmpty();
    }

    @Test
    void endOfStreamedWal_isReadForArchiveGetAlone() {
        assertThat(((ArchiveGetCommand)
                                HandParser.archiveGet(new String[] {"archive-get", "--streamed", "0/3000148", "a", "b"})
                                        .verb())
                        .streamed)
                .isEqualTo("0/3000148");
        assertThatThrownBy(() -> HandParser.archivePush(new String[] {"archive-push", "--streamed", "0/3000148", "a"}))
                .isInstanceOf(UsageError.class);
    }

    @Test
    void valueOfAnUnknownOption_isNotRepeated() {
        Throwable error =
                catchThrowable(() -> HandParser.archivePush(new String[] {"archive-push", "x", "--password=geheim"}));

        assertThat(error).hasMessageContaining("--password").hasMessageNotContaining("geheim");
    }
}
