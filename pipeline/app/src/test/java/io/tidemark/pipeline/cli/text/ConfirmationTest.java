package io.tidemark.pipeline.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.UsageError;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Schedulers;

final class ConfirmationTest {
    private final ByteArrayOutputStream asked = new ByteArrayOutputStream();

    @ParameterizedTest
    @ValueSource(strings = {"y\n", "Yes\n", " YES \r\n", "y"})
    void yes_goesOn(String answer) {
        ask(typed(answer));

        assertThat(asked.toString(StandardCharsets.UTF_8)).endsWith("[y/N] ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "n\n", "yesterday\n"})
    void anythingElse_restoresNothing(String answer) {
        assertThatThrownBy(() -> ask(typed(answer)))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("nothing was restored");
    }

    @Test
    void withoutATerminal_nobodyIsAsked() {
        assertThatThrownBy(() -> ask(null))
                .isInstanceOfSatisfying(
                        UsageError.class,
                        refused -> assertThat(refused.hint().orElse("")).contains("--yes"));
        assertThat(asked.size()).isZero();
    }

    private static InputStream typed(String answer) {
        return new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8));
    }

    private void ask(@Nullable InputStream person) {
        assertThat(new Confirmation(
                                new PrintStream(asked, true, StandardCharsets.UTF_8), person, Schedulers.immediate())
                        .ask("restore --before")
                        .blockOptional(Duration.ofSeconds(30)))
                .isEmpty();
    }
}
