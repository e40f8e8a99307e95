package io.tidemark.pipeline.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

final class DemoOutputTest {
    private final List<String> lines = new ArrayList<>();
    private final DemoOutput story = new DemoOutput(lines::add, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));

    @Test
    void output_hasNumberedChaptersIndentedSentencesAndQuotes() {
        story.title("Tidemark demo");
        story.chapter("A server");
        story.say("made\nstarted");
        story.command("tidemark init", List.of());
        story.quote("\ndone\n");
        story.quote("backup 1\n  files 3\n  took 2 files ", "files ");

        assertThat(lines)
                .containsExactly(
                        "Tidemark demo",
                        " 1  A server",
                        "    made",
                        "    started",
                        "    $ tidemark init",
                        "    | done",
                        "    | files 3");
        assertThat(story.chapter()).isEqualTo(1);
    }

    @Test
    void command_thatIsLong_canBeTypedAsItIsShown() {
        story.command("tidemark restore", List.of("--to", "d".repeat(60), "--before", "delete from cargo"));

        assertThat(lines)
                .containsExactly(
                        "    $ tidemark restore --to " + "d".repeat(60) + " \\",
                        "        --before 'delete from cargo'");
    }

    @Test
    void compare_withOtherRows_saysSoAndFails() {
        TableState ship = new TableState("ship", 2, "a".repeat(64));
        List<TableState> expected = List.of(ship, new TableState("cargo", 3, "b".repeat(64)));
        List<TableState> found = List.of(ship, new TableState("cargo", 3, "c".repeat(64)));

        assertThatThrownBy(() -> story.compare(expected, found)).isInstanceOf(IntegrityFailed.class);
        assertThat(lines.get(0)).endsWith(", the same");
        assertThat(lines.get(1)).endsWith(", NOT the same");
    }

    @Test
    void figures_areTheSameInEveryLocale() {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.GERMANY);
        try {
            assertThat(DemoOutput.mebibytes(3 << 19)).isEqualTo("1.5 MiB");
            assertThat(DemoOutput.count(1_234_567)).isEqualTo("1,234,567");
        } finally {
            Locale.setDefault(before);
        }
    }
}
