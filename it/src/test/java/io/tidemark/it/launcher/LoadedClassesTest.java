package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most of a short command's time is the loading of classes. So each command must load only what it uses. */
final class LoadedClassesTest {
    @TempDir
    private Path scratch;

    @ParameterizedTest
    @ValueSource(strings = {"--version", "--help"})
    void versionAndHelp_loadNoLibrary(String option) throws IOException, InterruptedException {
        List<String> loaded = loaded(option);

        assertThat(loaded).noneMatch(name -> name.matches("(picocli|ch|org.slf4j|io.netty|software|com.google)\\..*"));
        assertThat(loaded).hasSizeLessThan(1000);
    }

    @Test
    void info_loadsNoOtherCommand_andNoParserOfXml() throws IOException, InterruptedException {
        Path frozen = Installation.sourceTree().resolve("it/src/test/resources/frozen");
        Path key = Files.copy(frozen.resolve("box.key"), scratch.resolve("box.key"));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        // The command writes an index, so it gets a copy.
        try (Stream<Path> all = Files.walk(frozen.resolve("repository"))) {
            for (Path one : all.toList()) {
                Files.copy(one, scratch.resolve(frozen.relativize(one)));
            }
        }
        Path configuration =
                Files.writeString(scratch.resolve("tidemark.yaml"), """
                cluster: { frozen: { data-directory: "%s/data" } }
                repository: { local: { directory: "%s/repository" } }
                keys: { memory: "%s", provider: { box: { file: "%s" } }, recipients: [{ provider: box }] }
                """.formatted(scratch, scratch, scratch, key));

        List<String> loaded = loaded("info", "--config", configuration.toString());

        assertThat(loaded)
                .filteredOn(name -> name.matches("io\\.tidemark\\.pipeline\\.cli\\..*Command"))
                .containsOnly("io.tidemark.pipeline.cli.RootCommand", "io.tidemark.pipeline.cli.info.InfoCommand");
        assertThat(loaded).noneMatch(name -> name.matches("(org\\.xml|javax\\.xml|java\\.sql|software)\\..*"));
        assertThat(loaded).hasSizeLessThan(5200);
    }

    /** Java leaves picocli out of the class data without a word if the list of classes makes it link them. */
    @Test
    void picocli_comesFromTheClassData() throws IOException, InterruptedException {
        // The build makes class data only for the Java that the launcher chooses by itself.
        List<String> lines = logOfLoading(launch("backup", "--help").with("TIDEMARK_JAVA", ""));
        assumeTrue(
                lines.contains("io.tidemark.pipeline.Main source: shared objects file"),
                "this build has no class data");

        assertThat(lines).contains("picocli.CommandLine source: shared objects file");
    }

    private List<String> loaded(String... arguments) throws IOException, InterruptedException {
        List<String> names = logOfLoading(launch(arguments)).stream()
                .map(line -> line.split(" ", 2)[0])
                .toList();
        assertThat(names).contains("io.tidemark.pipeline.Main");
        return names;
    }

    private static Launch launch(String... arguments) {
        return Launch.of(Installation.sourceTree().resolve("deploy/bin/tidemark"), arguments);
    }

    private List<String> logOfLoading(Launch launch) throws IOException, InterruptedException {
        Path log = scratch.resolve("classes");
        Launch.Ended ended = launch.with("TIDEMARK_JAVA_OPTS", "-Xlog:class+load:file=" + log + ":none")
                .run();
        assertThat(ended.code()).as(ended.said()).isZero();
        return Files.readAllLines(log);
    }
}
