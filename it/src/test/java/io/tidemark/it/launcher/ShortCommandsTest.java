package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs archive-push and archive-get by hand, with the source tree's launcher and the class-data archive that the build has
 * made. These commands load only few classes, so a real start must prove that help and errors work too.
 */
final class ShortCommandsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "archive-push --help | 0 | Usage: tidemark archive-push %p",
                "archive-get -h | 0 | Usage: tidemark archive-get %f %p",
                "--help archive-get | 0 | Usage: tidemark archive-get %f %p",
                "archive-push --version | 0 | tidemark ",
                "archive-get --version | 0 | tidemark ",
                "archive-push | 2 | archive-push takes 1 argument, not 0",
                "archive-push a b | 2 | archive-push takes 1 argument, not 2",
                "archive-push --verbose a | 2 | unknown option --verbose",
                "archive-get | 205 | archive-get takes 2 arguments, not 0",
                "archive-get a | 205 | archive-get takes 2 arguments, not 1",
                "archive-get --verbose a b | 205 | unknown option --verbose",
                "status | 2 | info",
                "info --config /dev/null | 2 | `tidemark setup` writes",
                "archive-push --help a | 2 | no file was archived",
                "archive-get --help a b | 205 | no file was archived or fetched",
            })
    void helpAndWrongArguments_giveAMessage_andNoBugReport(String arguments, int code, String said)
            throws IOException, InterruptedException {
        Launch.Ended ended = Launch.of(Installation.sourceTree().resolve("deploy/bin/tidemark"), arguments.split(" "))
                .run();

        assertThat(ended.said()).contains(said).doesNotContain("this is a bug", "Error", "is not a file with content");
        assertThat(ended.code()).as(ended.said()).isEqualTo(code);
    }

    @Test
    void readerThatHasHadEnough_causesNoMessage() throws IOException, InterruptedException {
        Launch.Ended ended = Launch.of(Installation.sourceTree().resolve("deploy/bin/tidemark"), "config", "reference")
                .through("\"$@\" | true")
                .run();

        assertThat(ended.said()).isEmpty();
    }
}
