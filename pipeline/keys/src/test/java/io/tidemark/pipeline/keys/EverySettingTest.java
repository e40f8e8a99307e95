package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.ConfigurationReference;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.SettingOrigin;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.TidemarkException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What holds for all settings, and for the reference and the template. The list is complete only here, with the key servers. */
final class EverySettingTest {
    private static final String AWS = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";
    private static final String COMMON = """
            cluster: { prod: { data-directory: /var/lib/postgresql/17/main } }
            repository:
              local: { directory: /backup/tidemark }
            keys:
              provider: { box: { file: /etc/tidemark/box.key }, kms: { file: /etc/tidemark/kms.key } }
              recipients: [ { provider: box } ]
            """;

    @TempDir
    Path directory;

    private EffectiveConfiguration read(String yaml, Map<String, String> environment) throws IOException {
        Path file = Files.writeString(directory.resolve("tidemark.yaml"), yaml);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        return ConfigurationReader.read(file.toString(), List.of(), environment, directory);
    }

    private Configuration read(String yaml) throws IOException {
        return read(yaml, Map.of()).configuration();
    }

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

    /** Each variable in docs/reference/configuration.md must set the key that is printed beside it. */
    @Test
    void everyExampleOfTheReference_setsItsOwnKey() throws IOException {
        List<String> examples = ConfigurationReference.markdown()
                .lines()
                .filter(line -> line.startsWith("- Example: `--set "))
                .toList();

        assertThat(examples).hasSameSizeAs(Settings.ALL);
        for (String example : examples) {
            String[] parts = example.split("`", -1);
            // The test above gives the quotes to a real shell.
            String assignment = parts[1].substring("--set ".length()).replaceAll("^'(.*)'$", "$1");
            String key = assignment.substring(0, assignment.indexOf('='));
            String value = assignment.substring(assignment.indexOf('=') + 1);

            assertThat(keysSetBy(parts[3], value)).as(example).contains(key);
        }
    }

    /** Some settings need others. Then reading fails, and the error must be about the missing ones and not about the key. */
    private List<String> keysSetBy(String variable, String value) throws IOException {
        try {
            return read(COMMON, Map.of(variable, value)).lines().stream()
                    .filter(line -> line.origin().equals(SettingOrigin.environment(variable)))
                    .map(EffectiveConfiguration.Line::key)
                    .toList();
        } catch (TidemarkException incomplete) {
            assertThat(incomplete.getMessage() + incomplete.details()).doesNotContain("no setting", ": expected a");
            return List.of(variable.substring("TIDEMARK_".length())
                    .toLowerCase(Locale.ROOT)
                    .replace("__", ".")
                    .replace('_', '-'));
        }
    }

    @Test
    void template_isAConfigurationThatReads() throws IOException {
        Configuration configuration = read(ConfigurationReference.template());

        assertThat(configuration.cluster("prod").dataDirectory()).isNotNull();
        assertThat(configuration.keys().recipients()).hasSize(2);
    }

    /** The examples in the template must not change defaults: a limit of 50 MiB a second was once active in it. */
    @Test
    void template_usedAsItIs_givesTheDefaults() throws IOException {
        Configuration template = read(ConfigurationReference.template());
        Configuration defaults = read("# nothing yet\n");

        assertThat(template.backup()).isEqualTo(defaults.backup());
        assertThat(template.limits()).isEqualTo(defaults.limits());
        assertThat(template.archivePush()).isEqualTo(defaults.archivePush());
        assertThat(template.archiveGet()).isEqualTo(defaults.archiveGet());
        assertThat(ConfigurationReference.template().lines().map(String::strip))
                .filteredOn(line -> line.matches("[a-z-]+: .*"))
                .containsExactly(
                        "data-directory: /var/lib/postgresql/17/main",
                        "connection: host=/var/run/postgresql",
                        "directory: /var/lib/tidemark",
                        "file: /etc/tidemark/box.key");
    }

    @Test
    void templateWithoutCommentMarks_isAConfigurationThatReads() throws IOException {
        String everything = ConfigurationReference.template().replaceAll("(?m)^( *)#([a-z])", "$1$2");

        Configuration configuration = read(everything);

        assertThat(configuration.cluster("prod").node()).isEqualTo("db1-main");
        assertThat(configuration.compression().level()).isEqualTo(1);
    }

    /** Tries every setting with a key in its place: as the value itself, as a path and as a reference. */
    @Test
    void keyInThePlaceOfAnySetting_isNeitherInErrorsNorInConfigShow() {
        for (Setting<?> setting : Settings.ALL) {
            String key = setting.pattern().replace("*", "a").replace("#", "0");
            for (String value : List.of(AWS, "/" + AWS, "file:/" + AWS, "env:" + AWS, "'" + AWS, AWS + "\n")) {
                String said;
                try {
                    said =
                            ConfigurationReader.read(
                                            null, List.of(key + "=" + value), Map.of("TIDEMARK_CONFIG", ""), directory)
                                    .lines()
                                    .stream()
                                    .map(EffectiveConfiguration.Line::shown)
                                    .toList()
                                    .toString();
                } catch (TidemarkException failure) {
                    said = failure.getMessage() + failure.details() + failure.hint();
                }
                assertThat(said).as(key + "=" + value).doesNotContain("K7MDENG", "wJalr");
            }
        }
    }
}
