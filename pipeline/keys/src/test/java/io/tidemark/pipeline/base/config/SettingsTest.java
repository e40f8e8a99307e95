package io.tidemark.pipeline.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.declaration.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SettingsTest {
    @TempDir
    private Path directory;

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
    void examplesInTheReference_reachTheProgramThroughAShell_asOneSettingWithItsValue()
            throws IOException, InterruptedException {
        List<String> examples = Pattern.compile("(?m)^- Example: `(--set [^`]*)`")
                .matcher(ConfigurationReference.markdown())
                .results()
                .map(example -> example.group(1))
                .toList();
        assertThat(examples).hasSameSizeAs(Settings.ALL);

        for (int i = 0; i < examples.size(); i++) {
            Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + examples.get(i))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            String words = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(words)
                    .as(examples.get(i))
                    .matches("--set\n[a-z0-9_.-]+="
                            + Pattern.quote(Settings.ALL.get(i).example()) + "\n");
            assertThat(shell.waitFor()).isZero();
        }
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
