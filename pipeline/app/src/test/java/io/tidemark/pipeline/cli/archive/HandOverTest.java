package io.tidemark.pipeline.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.cli.command.Contract;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class HandOverTest {
    @Test
    void recovery_takesOnlyFoundAbsentAndDoubt() {
        assertThat(answers(Contract.RESTORE_COMMAND)).isEqualTo(Map.of(100, 0, 101, 1, 205, 205, 206, 206));
    }

    @Test
    void archiving_succeedsOnlyIfTheDaemonSaysSo() {
        Map<Integer, Integer> answers = answers(Contract.ARCHIVE_COMMAND);

        assertThat(answers).containsOnlyKeys(100, 102, 103, 104, 105, 106, 107, 108, 109, 110, 170);
        answers.forEach((ofClient, code) -> assertThat(code).isEqualTo(ofClient - 100));
    }

    @Test
    void clientThatIsMissingOrEndsWithZero_givesNoAnswer() {
        List<String> call = List.of("archive-push", "pg_wal/000000010000000000000001");

        assertThat(HandOver.through(Path.of("/nowhere/client"), call)).isEmpty();
        assertThat(HandOver.through(Path.of("/bin/true"), call)).isEmpty();
    }

    /** Returns the command's exit code for each code of the client that counts. */
    private static Map<Integer, Integer> answers(Contract contract) {
        Map<Integer, Integer> answers = new TreeMap<>();
        for (int number = 0; number < 256; number++) {
            int ofClient = number;
            HandOver.answer(contract, ofClient).ifPresent(code -> answers.put(ofClient, contract.number(code)));
        }
        return answers;
    }
}
