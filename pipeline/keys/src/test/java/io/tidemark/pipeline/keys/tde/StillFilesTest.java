package io.tidemark.pipeline.keys.tde;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The key files of a server that creates and drops tables all the time. */
final class StillFilesTest {
    private static final Instant NOW = Instant.parse("2026-11-27T02:00:00Z");

    private final StillFiles still = new StillFiles();

    @Test
    void add_whenAnotherFileChangesEachTime_acceptsEachFileOnceItIsUnchanged() {
        assertThat(still.add(reading("5_keys", "a", "6_keys", "x", "1664_providers", "p")))
                .isFalse();
        assertThat(still.add(reading("5_keys", "a", "6_keys", "y", "1664_providers", "p")))
                .isFalse();
        assertThat(still.taken()).containsExactly("5_keys");
        assertThat(still.add(reading("6_keys", "y", "1664_providers", "p"))).isTrue();

        assertThat(text("5_keys")).isEqualTo("a");
        assertThat(text("6_keys")).isEqualTo("y");
        assertThat(text("1664_providers")).isEqualTo("p");
        assertThat(still.files().changed()).isEqualTo(NOW);
    }

    @Test
    void add_takesProvidersAsTheyAreAfterTheKeysThatReferToThem() {
        still.add(reading("5_keys", "a", "1664_providers", "old"));
        still.add(reading("5_keys", "b", "1664_providers", "old"));
        assertThat(still.add(reading("5_keys", "b", "1664_providers", "new"))).isFalse();
        assertThat(still.add(reading("1664_providers", "new"))).isTrue();

        assertThat(text("5_keys")).isEqualTo("b");
        assertThat(text("1664_providers")).isEqualTo("new");
    }

    @Test
    void add_withoutAFile_acceptsThatAfterTwoReadings() {
        still.add(reading("5_keys", "a", "6_keys", "x"));
        assertThat(still.add(reading("5_keys", "a"))).isFalse();
        assertThat(still.add(reading())).isTrue();

        assertThat(still.files().names()).containsExactly("5_keys");
    }

    @Test
    void add_ofAFileThatIsRenamedIntoItsPlace_waitsForIt() {
        still.add(reading("5_keys", "a", "6_keys", "x"));
        still.add(reading("5_keys", "a"));
        assertThat(still.add(reading("6_keys", "y"))).isFalse();
        assertThat(still.add(reading("6_keys", "y"))).isTrue();

        assertThat(text("6_keys")).isEqualTo("y");
    }

    private String text(String name) {
        ByteBuffer content = still.files().content(name).orElseThrow();
        return StandardCharsets.US_ASCII.decode(content).toString();
    }

    /** @param files names and contents in turn */
    private static TdeFiles reading(String... files) {
        Map<String, byte[]> contents = new HashMap<>();
        for (int i = 0; i < files.length; i += 2) {
            contents.put(files[i], files[i + 1].getBytes(StandardCharsets.US_ASCII));
        }
        return TdeFiles.of(contents, NOW);
    }
}
