package io.tidemark.pipeline.restore.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class TemporaryUntilTest {
    private static final ServerSetting TEMPORARY = new ServerSetting("restore_command", "a 'b' \\ [.*] $f\n");

    @TempDir
    private Path data;

    private static String file(TemporaryUntil until, String present) {
        return "work_mem = '8MB' # \u00fc\n" + present + "\n"
                + until.mark(TEMPORARY).line() + "\n";
    }

    @ParameterizedTest
    @EnumSource
    void line_goesAtItsOwnTime_andOnlyWhileItEqualsItsMark(TemporaryUntil until) {
        for (TemporaryUntil now : TemporaryUntil.values()) {
            String text = file(until, TEMPORARY.line());
            assertThat(now.without(text)).isEqualTo(now == until ? "work_mem = '8MB' # \u00fc\n" : text);
        }
        assertThat(until.without(file(until, "restore_command = 'a'"))).endsWith("\nrestore_command = 'a'\n");
    }

    @ParameterizedTest
    @EnumSource
    void commandOfThePromotion_removesWhatJavaWould(TemporaryUntil until) throws Exception {
        Path conf = data.resolve("postgresql.auto.conf");
        for (String present : List.of(TEMPORARY.line(), "restore_command = 'a'")) {
            String text = file(until, present);
            Files.writeString(conf, text + "recovery_end_command = 'x'\n", StandardCharsets.ISO_8859_1);

            assertThat(new ProcessBuilder("sh", "-c", TemporaryUntil.AT_PROMOTION)
                            .directory(data.toFile())
                            .start()
                            .waitFor())
                    .isZero();

            assertThat(Files.readString(conf, StandardCharsets.ISO_8859_1))
                    .isEqualTo(TemporaryUntil.PROMOTION.without(text));
        }
    }

    @Test
    void linesOfAGate_goAlsoAfterAlterSystemHasCopiedThem() throws IOException {
        Path conf = Files.writeString(data.resolve("postgresql.auto.conf"), "dynamic_library_path = '/own'\n");
        Gate.withoutSubscriptions(data, "/own").readOnly().close(data);
        Files.writeString(
                conf,
                Files.readString(conf).replaceFirst("(?m)^include_if_exists.*\n", "")
                        + Files.readString(data.resolve(UnfinishedRestore.GATE)));

        Gate.remove(data);

        assertThat(conf).hasContent("dynamic_library_path = '/own'\n");
    }
}
