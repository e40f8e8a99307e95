package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code config set} and {@code config unset} change only the bytes that they are asked to, however the file was saved. */
final class ConfigBytesTest {
    private static final String SITE = """
            # für den Shop
            cluster:
              shop:
                data-directory: /srv/shop\t# dort
            \t# a comment after a tab
                check:
                  # why we are silent
                  silence:   # keep this short
                    - wal-old  # idle at night
                    # the disk is slow
                    - rto-missed # für immer
                retention: { window: "14d" }   # sehr schön
            repository:
              main:
                directory: /backup # the share,
                                   # which is slow""";

    private ReleasedRepository site;
    private Path file;

    /** How an editor saves a text. */
    private enum Saved {
        PLAIN("", "\n", StandardCharsets.UTF_8),
        NOTEPAD("\ufeff", "\r\n", StandardCharsets.UTF_8),
        UTF_16_LE("\ufeff", "\r\n", StandardCharsets.UTF_16LE),
        UTF_16_BE("\ufeff", "\n", StandardCharsets.UTF_16BE);

        private final String mark;
        private final String lineEnd;
        private final Charset charset;

        Saved(String mark, String lineEnd, Charset charset) {
            this.mark = mark;
            this.lineEnd = lineEnd;
            this.charset = charset;
        }

        byte[] bytes(String text) {
            return (mark + text.replace("\n", lineEnd)).getBytes(charset);
        }
    }

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        site = new ReleasedRepository(directory, "1568e9f");
        file = directory.resolve("tidemark.yaml");
    }

    static Stream<Arguments> changes() {
        String silence = "set cluster.shop.check.silence=";
        return Stream.of(
                arguments("set cluster.shop.retention.window=30d", "\"14d\"", "30d"),
                arguments("set cluster.shop.retention.window=14d", "14d", "14d"),
                arguments("set cluster.shop.node=db1", "sehr schön\n", "sehr schön\n    node: db1\n"),
                arguments("set repository.main.required=true", "which is slow", "which is slow\n    required: true"),
                arguments(silence + "wal-old,rto-missed", "wal-old", "wal-old"),
                arguments(silence + "wal-old,rto-missed,rpo-missed", "immer\n", "immer\n        - rpo-missed\n"),
                arguments(silence + "wal-old,rpo-missed,rto-missed", "night\n", "night\n        - rpo-missed\n"),
                arguments(silence + "rpo-missed,wal-old,rto-missed", "short\n", "short\n        - rpo-missed\n"),
                arguments(silence + "rto-missed", "- wal-old  #", "#"),
                arguments(silence + "wal-old,rpo-missed", "rto-missed", "rpo-missed"),
                arguments("unset cluster.shop.data-directory", "    data-directory: /srv/shop\t# dort\n", ""),
                arguments(
                        "unset cluster.shop.check",
                        SITE.substring(SITE.indexOf("    check:"), SITE.indexOf("    retention:")),
                        "      # why we are silent\n        # the disk is slow\n"));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void change_leavesAllOtherBytes(String command, String old, String changed) throws IOException {
        for (Saved saved : Saved.values()) {
            Files.write(file, saved.bytes(SITE));

            site.run(0, "config " + command);

            assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                    .as(saved.name())
                    .isEqualTo(new String(saved.bytes(SITE.replace(old, changed)), StandardCharsets.ISO_8859_1));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[ wal-old ] # mine | wal-old,rto-missed | [ wal-old, rto-missed ] # mine",
                "[wal-old,rto-missed] # mine | rto-missed | [rto-missed] # mine",
                "[ wal-old, ] # mine | rto-missed,wal-old | [ rto-missed, wal-old, ] # mine",
                "[] # mine | wal-old | [ wal-old ] # mine",
                "wal-old # mine | wal-old,rto-missed | [ wal-old, rto-missed ] # mine"
            })
    void listOnOneLine_staysWhereItIs(String old, String items, String changed) throws IOException {
        String text = "cluster:\n  shop:\n    check:\n      silence: %s\n      max-key-age: 90d\n";
        Files.writeString(file, text.formatted(old));

        site.run(0, "config set cluster.shop.check.silence=" + items);

        assertThat(file).hasContent(text.formatted(changed));
    }

    @Test
    void fileWithACommentInLatin1_isNotChanged() throws IOException {
        byte[] saved = SITE.getBytes(StandardCharsets.ISO_8859_1);
        Files.write(file, saved);

        assertThat(site.run(2, "config set cluster.shop.node=db1").err())
                .contains("tidemark.yaml:1: has bytes that are not UTF-8");
        assertThat(file).hasBinaryContent(saved);
    }

    @Test
    void valueOnSeveralLines_isReplaced_andItsCommentStays() throws IOException {
        String text = "cluster:\n  shop:\n    connection: %s\n\n    # next\n    node: db1\n";
        Files.writeString(file, text.formatted(">-  # mine\n      host=/tmp\n      port=5"));

        site.run(0, "config set cluster.shop.connection=port=6");

        assertThat(file).hasContent(text.formatted("port=6  # mine"));
    }
}
