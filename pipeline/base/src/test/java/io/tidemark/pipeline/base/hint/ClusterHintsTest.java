package io.tidemark.pipeline.base.hint;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterHintsTest {
    private static final ClusterHints SALES = ClusterHints.of(null, "sales", 2);

    /** The sign § stands where the option belongs. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "`tidemark backup§`",
                "HINT: `tidemark wal gaps§` lists it.",
                "take a new backup now (`tidemark backup§`). `tidemark verify§` says what is affected",
                "name its timeline: `tidemark timeline§ --abandon 2 --undo`",
                "repository \"a\" doesn't answer: `tidemark copy§ --to a` brings what \"b\" has",
                "a lone \" in the line before\nHINT: `tidemark check§` names \"it\"",
                "on the server: `tidemark archive-push§ pg_wal/00000002.history`",
                "nothing is in /backup/a; `tidemark init§` makes it",
                "`tidemark check§`; or say which with --cluster",
                "`tidemark info§` or `tidemark check --cluster main`",
                "`tidemark restore§ --to DIR --name 'before `tidemark backup`'`",
                "`tidemark keys recovery-key` makes one, `tidemark keys rotate§` adds it"
            })
    void commandOfOneCluster_getsTheOptionOnce(String marked) {
        String expected = marked.replace("§", " --cluster sales");

        assertThat(SALES.in(marked.replace("§", ""))).isEqualTo(expected);
        assertThat(SALES.in(expected)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "`tidemark daemon status` or `tidemark config reference`",
                "`tidemark kmip locate`, `tidemark tde checksums /data`",
                "`tidemark restore --help` has the options",
                "`tidemark --cluster main restore --to DIR`",
                "`tidemark init --new-system --cluster=main`",
                "  tidemark restore --config /dev/null --to /PATH/DATA --start \\",
                "archive_command is tidemark archive-push --quiet %p",
                "there were: dropped public.\"run `tidemark backup` first\"",
                "--before 'drop table tidemark backup'",
                "/backup/tidemark backup, or /srv/old tidemark backup does not exist",
                "tidemark backups, tidemark backup/a, tidemark check.log, my-tidemark check",
                "tidemark: backup has failed",
                "a message that was cut: `tidemark back",
                "`tidemark backup 'a`"
            })
    void otherText_stays(String text) {
        assertThat(SALES.in(text)).isEqualTo(text);
    }

    @Test
    void commandThatNamesItsCluster_stillGetsTheFile() {
        assertThat(ClusterHints.of(Path.of("/etc/db.yaml"), "sales", 2)
                        .in("`tidemark restore --cluster main --become sales` or `tidemark --cluster main info`"))
                .isEqualTo("`tidemark restore --config /etc/db.yaml --cluster main --become sales`"
                        + " or `tidemark --config /etc/db.yaml --cluster main info`");
    }

    @Test
    void withOneCluster_nothingChanges() {
        assertThat(ClusterHints.of(null, "main", 1).in("run `tidemark backup`")).isEqualTo("run `tidemark backup`");
    }

    @Test
    void fileThatTheUserHasNamed_isNamedWithOneClusterToo() {
        assertThat(ClusterHints.of(Path.of("/etc/my db.yaml"), "main", 1).in("run `tidemark backup`"))
                .isEqualTo("run `tidemark backup --config '/etc/my db.yaml'`");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "two words", "it's", "`id`", "$(id); a|b", "\"", "back\\slash", "", "a\nb", "'`'"})
    void anyWord_survivesTheWrittenForm(String word) {
        ShownCommand command = ShownCommand.of("restore", "--name", word);

        assertThat(ShownCommand.read(command.toString())).isEqualTo(command);
        List<String> parts = new ArrayList<>();
        SALES.onPage("run " + command + " now", parts::add, parts::add);
        assertThat(parts)
                .containsExactly(
                        "run ",
                        ShownCommand.of("restore", "--cluster", "sales", "--name", word)
                                .line(),
                        " now");
    }
}
