package io.tidemark.pipeline.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.TidemarkException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads configuration files and variables in the many forms that editors, web pages, Windows and people's habits give them.
 * Each one is either read correctly or refused with advice.
 */
final class ConfigurationAsSavedTest {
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

    private EffectiveConfiguration read(byte[] content, Map<String, String> environment) throws IOException {
        Path file = Files.write(directory.resolve("tidemark.yaml"), content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        return ConfigurationReader.read(file.toString(), List.of(), environment, directory);
    }

    /** Returns the value in force for the key, as {@code config show} prints it. */
    private static String shown(EffectiveConfiguration effective, String key) {
        return effective.lines().stream()
                .filter(line -> line.key().equals(key))
                .map(EffectiveConfiguration.Line::value)
                .findFirst()
                .orElse("nothing");
    }

    private String fault(String yaml) throws IOException {
        try {
            return "taken: "
                    + read(yaml.getBytes(StandardCharsets.UTF_8), Map.of()).lines();
        } catch (TidemarkException refused) {
            List<String> lines = new ArrayList<>(refused.details());
            lines.add(0, String.valueOf(refused.getMessage()));
            return String.join("\n", lines).replace(directory + "/", "");
        }
    }

    private record Saved(String how, Charset charset, UnaryOperator<String> change) {
        @Override
        public String toString() {
            return how;
        }
    }

    static Stream<Saved> waysToSave() {
        return Stream.of(
                new Saved("Windows' line ends", StandardCharsets.UTF_8, text -> text.replace("\n", "\r\n")),
                new Saved("a byte order mark", StandardCharsets.UTF_8, text -> "\ufeff" + text),
                new Saved("Windows' Unicode", StandardCharsets.UTF_16LE, text -> "\ufeff" + text.replace("\n", "\r\n")),
                new Saved(
                        "a comment in Latin-1",
                        StandardCharsets.ISO_8859_1,
                        text -> "# f\u00fcr die Kasse\n"
                                + text.replace(
                                        "directory: /backup/tidemark }",
                                        "directory: /backup/tidemark } # \u00e9t\u00e9")),
                new Saved(
                        "no-break spaces in comments",
                        StandardCharsets.UTF_8,
                        text -> "# a\u00a0b \u201cc\u201d\n" + text),
                new Saved("blanks at the ends", StandardCharsets.UTF_8, text -> text.replace("\n", "  \n")),
                new Saved("tabs before comments", StandardCharsets.UTF_8, text -> text.replace("\n", "\t# x\n")),
                new Saved("lines of tabs", StandardCharsets.UTF_8, text -> text.replace("\n", "\t\n\t\n \t# x\n")),
                new Saved("tabs after colons", StandardCharsets.UTF_8, text -> text.replace(": ", ":\t")),
                new Saved("no last line end", StandardCharsets.UTF_8, String::strip),
                new Saved("marks of a document", StandardCharsets.UTF_8, text -> "---\n" + text + "...\n"));
    }

    @ParameterizedTest
    @MethodSource("waysToSave")
    void file_savedAnotherWay_meansTheSame(Saved saved) throws IOException {
        for (String yaml : List.of(COMMON, ConfigurationReference.template())) {
            byte[] content = saved.change().apply(yaml).getBytes(saved.charset());

            assertThat(read(content, Map.of()).configuration())
                    .isEqualTo(read(yaml.getBytes(StandardCharsets.UTF_8), Map.of())
                            .configuration());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "repository.local.required|True|true",
                "repository.local.required|no|false",
                "repository.local.required|ON|true",
                "cluster.prod.tde.state|false|off",
                "cluster.prod.tde.state|Auto|auto",
                "daemon.metrics|False|off",
                "daemon.start|off|never",
                "backup.checkpoint|FAST|fast",
                "backup.max-rate|50MB/s|50MB/s",
                "backup.max-rate|50M|50M",
                "limits.memory|1 GB|1 GB",
                "limits.memory|512m|512m",
                "limits.workers|Auto|Auto",
                "archive-push.deadline|90 seconds|90 seconds",
                "archive-push.deadline|5min|5min",
                "archive-get.patience|0|0",
                "cluster.prod.retention.window|2w|2w",
            })
    void values_asPeopleWriteThem_areRead(String key, String written, String shown) throws IOException {
        List<String> set = List.of("repository.local.directory=/b", key + "=" + written);
        Path file = Files.writeString(directory.resolve("some.yaml"), "cluster: { prod: {} }\n");

        EffectiveConfiguration effective = ConfigurationReader.read(file.toString(), set, Map.of(), directory);

        assertThat(shown(effective, key)).isEqualTo(shown);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "pg-backups/prod|write bucket: pg-backups",
                "pg-backups/|it has no slash, and what follows one belongs to prefix: write bucket: pg-backups",
                "s3://pg-backups/prod|write bucket: pg-backups",
                "s3://pg-backups|write bucket: pg-backups",
                "https://pg-backups.s3.eu-west-3.amazonaws.com/|the address of the store belongs to endpoint",
            })
    void bucket_withMoreThanItsName_isRefusedWithWhatToWrite(String bucket, String words) throws IOException {
        String yaml = "repository:\n  paris:\n    s3:\n      bucket: " + bucket + "\n      prefix: ok/\n";

        assertThat(fault(yaml))
                .contains("tidemark.yaml:4: repository.paris.s3.bucket: expected the name of a bucket, not")
                .contains(words);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "keys:\\n  recipients: { provider: box }|tidemark.yaml:2: keys.recipients is a list: write - { provider: … } below it",
                "keys:\\n  recipients: box|tidemark.yaml:2: keys.recipients is a list: write - { provider: … } below it",
                "cluster: { prod: {\\n  data-directory: [ /a ] } }|tidemark.yaml:2: cluster.prod.data-directory takes one value, and no list",
                "cluster:\\n  prod:\\n\u00a0 \u00a0 node: a\\n    root: b|tidemark.yaml:3: has a no-break space (U+00A0)",
                "cluster:\\n  prod:\\n    node:\u00a0a\\n    root: b|tidemark.yaml:4: is not valid YAML: mapping values are not allowed here; check the indentation, the quotes and the space after each colon, here and in the line before",
                "limits:\\n  memory: \u201c64MiB\u201d|not \"\u201c64MiB\u201d\"; it has a left double quotation mark (U+201C)",
                "repository:\\n  a:\\n    directory: /backup\u00a0|tidemark.yaml:3: repository.a.directory: expected an absolute path",
                "cluster:\\n  prod:\\n    node:a|tidemark.yaml:3: a space is missing after the colon; cluster.prod is not a setting itself",
                "cluster:\\n  prod:\\n    node:a\\n    root: b|tidemark.yaml:4: is not valid YAML: mapping values are not allowed here",
                "cluster:\\n  prod:\\n   node: a\\n    root: b|tidemark.yaml:4: is not valid YAML: mapping values are not allowed here; check the indentation",
                "repository:\\n  - local: { directory: /x }|tidemark.yaml:2: repository is not a list: write a name and a colon",
                "repository: /backup|repository is not a setting itself; it is followed by a name that you choose, and below that: directory",
                "cluster\uff1a\\n  prod: x|has a fullwidth colon (U+FF1A)",
                "limits:\\n\tmemory: 64MiB|tidemark.yaml:2: is not valid YAML: found character '\\t(TAB)'",
            })
    void mistakeInTheFile_isReportedWithItsLineAndAdvice(String yaml, String words) throws IOException {
        assertThat(fault(yaml.replace("\\n", "\n"))).contains(words);
    }

    @Test
    void valueInLatin1_isRefusedWithItsLine() {
        byte[] saved =
                "# f\u00fcr uns\nrepository:\n  a: { directory: /b\u00fcro }\n".getBytes(StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> read(saved, Map.of()))
                .isInstanceOfSatisfying(
                        TidemarkException.class,
                        refused -> assertThat(refused.getMessage() + refused.details())
                                .contains("tidemark.yaml:3: has bytes that are not UTF-8"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "TIDEMARK_BACKUP_MAX_RATE|backup.max-rate is TIDEMARK_BACKUP__MAX_RATE",
                "TIDEMARK_CLUSTER_PROD_DATA_DIRECTORY|is TIDEMARK_CLUSTER__PROD__DATA_DIRECTORY",
                "TIDEMARK_REPOSITORY_OFF_SITE_S3_BUCKET|is TIDEMARK_REPOSITORY__OFF_SITE__S3__BUCKET",
                "TIDEMARK_KEYS_RECIPIENTS_0_PROVIDER|is TIDEMARK_KEYS__RECIPIENTS__0__PROVIDER",
                "TIDEMARK_BACKUP_MAXRATE|is TIDEMARK_BACKUP__MAX_RATE",
                "TIDEMARK_MAX_RATE|is TIDEMARK_BACKUP__MAX_RATE",
                "tidemark_backup__max_rate|is TIDEMARK_BACKUP__MAX_RATE",
                "TIDEMARK_CONFIG_FILE|the variable is called TIDEMARK_CONFIG",
                "TIDEMARK_JAVA_OPT|the variable is called TIDEMARK_JAVA_OPTS",
                "TIDEMARK_CLUSTER|say --cluster",
            })
    void variableMeantForASetting_causesAWarningWithTheRightName(String variable, String words) throws IOException {
        assertThat(read(COMMON.getBytes(StandardCharsets.UTF_8), Map.of(variable, "50MiB"))
                        .remarks())
                .singleElement()
                .asString()
                .startsWith("environment " + variable + " sets nothing: ")
                .contains(words);
    }

    /** Kubernetes makes variables from the names of services, and people name their own variables after the product. */
    @Test
    void variablesOfOtherPrograms_causeNoWarning() throws IOException {
        Map<String, String> others = Map.of(
                "TIDEMARK_CONFIG", "tidemark.yaml",
                "TIDEMARK_JAVA", "/usr/bin/java",
                "TIDEMARK_JAVA_OPTS", "-Xmx1g",
                "TIDEMARK_SERVICE_HOST", "10.0.0.1",
                "TIDEMARK_PORT_9797_TCP_ADDR", "10.0.0.1",
                "TIDEMARK_BACKUP_SERVICE_PORT", "1",
                "TIDEMARK_VERSION", "1",
                "TIDEMARK_HOME", "/opt/tidemark");

        assertThat(read(COMMON.getBytes(StandardCharsets.UTF_8), others).remarks())
                .isEmpty();
    }

    /**
     * Docker passes on values from a file of variables with their quotes, and with the carriage return if the file comes from
     * Windows.
     */
    @Test
    void variableFromAnEnvironmentFile_isReadWithoutItsQuotes() throws IOException {
        Map<String, String> environment =
                Map.of("TIDEMARK_BACKUP__MAX_RATE", "\"50MiB\"\r", "TIDEMARK_REPOSITORY__LOCAL__DIRECTORY", "'/else'");

        EffectiveConfiguration effective = read(COMMON.getBytes(StandardCharsets.UTF_8), environment);

        assertThat(shown(effective, "backup.max-rate")).isEqualTo("50MiB");
        assertThat(shown(effective, "repository.local.directory")).isEqualTo("/else");
    }
}
