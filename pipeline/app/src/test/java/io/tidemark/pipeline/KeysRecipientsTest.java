package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.ProgramUnderTest.Ended;
import io.tidemark.pipeline.keys.provider.KeyFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code keys recipients} on a repository with a key file and without a recovery key. */
@Tag("slow")
final class KeysRecipientsTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void initialise() throws Exception {
        new KeyFiles(directory.resolve("box.key")).write(new byte[32]);
        Files.createDirectory(directory.resolve("repository"));
        assertThat(run(0, "init", "--without-recovery-key")).contains("generation 1");
    }

    @Test
    void recipients_asConfigured_canOpenTheGenerationThatCounts() throws Exception {
        assertThat(run(0, "keys", "recipients"))
                .contains("generation 1, which counts", "recipient key file \"box\"")
                .contains("configured key file of provider \"box\": can decrypt it");
        assertThat(run(0, "keys", "recipients", "--json"))
                .contains("\"kind\":\"file\"", "\"standing\":\"recipient\"", "\"used\":1");
    }

    @Test
    void recipients_oneConfiguredSince_cannotOpenItUntilItIsApplied() throws Exception {
        byte[] other = new byte[32];
        other[0] = 1;
        new KeyFiles(directory.resolve("other.key")).write(other);
        String[] added = {
            "--set",
            "keys.provider.other.file=" + directory.resolve("other.key"),
            "--set",
            "keys.recipients.1.provider=other"
        };

        assertThat(run(0, with(added, "keys", "recipients")))
                .contains(
                        "configured key file of provider \"other\": CANNOT decrypt it: `tidemark keys recipients --apply`");
        assertThat(run(0, with(added, "keys", "recipients", "--apply")))
                .contains("generation 2 made with the same 1 key,", "recipient key file \"other\"");
        assertThat(run(0, with(added, "keys", "recipients", "--apply", "--json")))
                .contains("\"outcome\":\"unchanged\"");

        assertThat(run(0, with(added, "keys", "recipients")))
                .contains("generation 1, until `tidemark keys prune` deletes it", "generation 2, which counts")
                .contains("configured key file of provider \"other\": can decrypt it");
    }

    @Test
    void recipients_missingKeyFile_isReportedWithExitCode5() throws Exception {
        String[] added = {
            "--set",
            "keys.provider.other.file=" + directory.resolve("gone.key"),
            "--set",
            "keys.recipients.1.provider=other"
        };

        assertThat(run(5, with(added, "keys", "recipients")))
                .contains("configured key file of provider \"other\": is not available");
    }

    private static String[] with(String[] more, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    private String run(int code, String... words) {
        List<String> settings = List.of(
                "cluster.prod.data-directory=" + directory.resolve("data"),
                "repository.local.directory=" + directory.resolve("repository"),
                "keys.provider.box.file=" + directory.resolve("box.key"),
                "keys.recipients.0.provider=box",
                "keys.memory=" + directory.resolve("memory"));
        Ended ended = new ProgramUnderTest(directory, Map.of()).runIn(directory, settings, words);
        assertThat(ended.code()).as(ended.said()).isEqualTo(code);
        return ended.said();
    }
}
