package io.tidemark.pipeline.config.declaration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.config.NearestWord;
import io.tidemark.pipeline.config.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SettingsTest {

    @Test
    void defaultsAndExamples_areOfTheirSettingsType() {
        for (Setting<?> setting : Settings.ALL) {
            assertThat(setting.type().parse(setting.example()))
                    .as(setting.pattern())
                    .isPresent();
            if (setting.byDefault() != null) {
                assertThat(setting.type().parse(setting.byDefault()))
                        .as(setting.pattern())
                        .isPresent();
            }
            assertThat(setting.documentation()).as(setting.pattern()).endsWith(".");
        }
    }

    /** If this fails, run {@code tidemark config reference > docs/reference/configuration.md}. */
    @Test
    void reference_inTheSourceTree_isWhatTheDeclarationsSay() throws IOException {
        Path file = Path.of(System.getProperty("tidemark.root"), "docs/reference/configuration.md");

        assertThat(Files.readString(file)).isEqualTo(ConfigurationReference.markdown());
    }

    @Test
    void reference_hasPlaceholdersOnlyInCode_whereMarkdownShowsThem() {
        assertThat(ConfigurationReference.markdown().replaceAll("`[^`]*`", "")).doesNotContainPattern("<\\w+>");
    }

    @Test
    void nodeName_byDefault_isTheHostAndADigestOfTheRealPath() {
        String node = NodeName.of("DB-1.example.com", Path.of("/var/lib/postgresql/17/main"));

        // The expected digest comes from: printf /var/lib/postgresql/17/main | sha256sum
        assertThat(node).isEqualTo("db-1-803977");
        assertThat(NodeName.of("Ünï_host", Path.of("/"))).startsWith("-n--host-");
        assertThat(NodeName.of("h".repeat(200), Path.of("/"))).hasSize(63);
    }

    @Test
    void nearest_findsMisspeltWords_butNoOtherWords() {
        List<String> known = List.of("backup", "restore", "info", "init", "keys");

        assertThat(NearestWord.of("bakcup", known)).contains("backup");
        assertThat(NearestWord.of("resore", known)).contains("restore");
        assertThat(NearestWord.of("inti", known)).contains("init");
        assertThat(NearestWord.of("delete-everything", known)).isEmpty();
    }
}
