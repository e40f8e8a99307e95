package io.tidemark.pipeline.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A key that was written by mistake in the place of a name or a path must not be shown. Names that people choose must be. */
final class KeyLikeTextTest {
    private static final String AWS = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";

    @TempDir
    Path directory;

    @Test
    void keys_asToolsMakeThem_areHidden() {
        Random random = new Random(7);
        byte[] key = new byte[32];
        for (int i = 0; i < 1000; i++) {
            random.nextBytes(key);
            assertThat(KeyLikeText.hidden("no setting " + HexFormat.of().formatHex(key) + "; known: keys"))
                    .isEqualTo("no setting …; known: keys");
            assertThat(KeyLikeText.hidden(Base64.getEncoder().encodeToString(key)))
                    .isEqualTo("…");
        }
        assertThat(KeyLikeText.hidden("\"" + AWS + "\"")).isEqualTo("\"…\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keys.provider.box.file: expected an absolute path",
                "/var/lib/postgresql/17/main",
                "/mnt/Backup2026/TidemarkProductionParis",
                "Europe/Berlin",
                "tidemark-prod-2026-12-24",
                "https://kms-1.Example.com:8200",
                "000000010000000A000000FF"
            })
    void namesAndPaths_thatPeopleChoose_areShown(String text) {
        assertThat(KeyLikeText.hidden(text)).isEqualTo(text);
    }

    @Test
    void pathThatLooksLikeAKey_isShownOnlyIfItExists() throws Exception {
        Path there = Files.createDirectories(directory.resolve("K7MDENG1bPxRfiCY2EXAMPLEKEY"));

        assertThat(KeyLikeText.shown(Path.of("/" + AWS))).isEqualTo("/…");
        assertThat(KeyLikeText.shown(there)).isEqualTo(there.toString());
        assertThat(KeyLikeText.shown(there.resolve("none"))).isEqualTo(there + "/none");
    }

    @Test
    void referenceToAFileThatIsReallyTheSecret_isNotShown() {
        for (String place : List.of("file:/" + AWS, "env:" + AWS)) {
            KeysFailed failure = catchThrowableOfType(
                    KeysFailed.class,
                    () -> SecretReference.parse(place).orElseThrow().read("passphrase", Map.of()));

            assertThat(failure).hasMessageNotContaining("K7MDENG").hasMessageNotContaining("wJalr");
        }
    }
}
