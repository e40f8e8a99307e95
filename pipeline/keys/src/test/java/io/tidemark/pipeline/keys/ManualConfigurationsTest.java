package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.config.RecipientSettings.OfProvider.How;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.vault.VaultSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Every YAML block in the documentation must be valid: as a configuration of Tidemark, or as a file of the program that the
 * block names.
 */
final class ManualConfigurationsTest {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));
    private static final Pattern YAML = Pattern.compile("(?ms)^( *)```yaml\n(.*?)^ *```");

    /** A block for another program names its file in its first line. */
    private static final Pattern OF_ANOTHER_PROGRAM = Pattern.compile("# (?!/etc/tidemark/)[\\w./-]+\\.ya?ml\n(?s:.*)");

    @TempDir
    private Path directory;

    private static List<String> blocks() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
        }
        List<String> blocks = new ArrayList<>();
        for (Path page : pages) {
            for (Matcher block = YAML.matcher(Files.readString(page)); block.find(); ) {
                blocks.add(block.group(2).replaceAll("(?m)^" + block.group(1), ""));
            }
        }
        return blocks;
    }

    private List<Configuration> configurations() throws IOException {
        List<Configuration> read = new ArrayList<>();
        for (String block : blocks()) {
            if (!OF_ANOTHER_PROGRAM.matcher(block).matches()) {
                read.add(configuration(block));
            }
        }
        return read;
    }

    private Configuration configuration(String text) throws IOException {
        Path file = Files.writeString(Files.createTempFile(directory, "block", ".yaml"), text);
        return ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory)
                .configuration();
    }

    private static Object otherProgram(String name) throws IOException {
        String text = blocks().stream()
                .filter(block -> block.startsWith("# " + name + "\n"))
                .findFirst()
                .orElseThrow();
        return new Load(LoadSettings.builder().build()).loadFromString(text);
    }

    @Test
    void everyBlockOfYaml_isAConfiguration() throws IOException {
        assertThat(configurations()).hasSizeGreaterThanOrEqualTo(7);
    }

    @Test
    void keysInAKms_haveBothKindsOfServersAndARecoveryKey() throws IOException {
        KeySettings keys = configurations().stream()
                .map(Configuration::keys)
                .filter(settings -> settings.providers().containsKey("kms"))
                .findFirst()
                .orElseThrow();

        assertThat(keys.providers().get("kms")).isInstanceOfSatisfying(KmipServerSettings.class, kmip -> {
            assertThat(kmip.hosts()).hasSize(2);
            assertThat(kmip.key()).isNotNull();
        });
        assertThat(keys.providers().get("vault")).isInstanceOf(VaultSettings.class);
        assertThat(keys.recipients())
                .contains(new RecipientSettings.OfProvider("kms", "tidemark-prod", How.GET))
                .hasAtLeastOneElementOfType(RecipientSettings.Recovery.class);
    }

    @Test
    void scrapeConfiguration_isYaml() throws IOException {
        assertThat(otherProgram("prometheus.yml"))
                .asInstanceOf(InstanceOfAssertFactories.MAP)
                .containsKeys("rule_files", "scrape_configs");
    }

    @Test
    void playbookOfAnsible_writesAConfiguration() throws IOException {
        List<String> written = new ArrayList<>();
        for (Object play : (List<?>) otherProgram("tidemark-servers.yml")) {
            for (Object task : (List<?>) ((Map<?, ?>) play).get("tasks")) {
                if (((Map<?, ?>) task).get("ansible.builtin.copy") instanceof Map<?, ?> copy
                        && "/etc/tidemark/tidemark.yaml".equals(copy.get("dest"))) {
                    written.add((String) copy.get("content"));
                }
            }
        }

        assertThat(written).hasSize(1);
        assertThat(configuration(written.get(0)).clusters()).containsKey("main");
    }
}
