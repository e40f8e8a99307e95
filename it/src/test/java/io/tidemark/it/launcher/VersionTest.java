package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The built program names its version and its commit. */
final class VersionTest {
    private static final Path ROOT = Installation.sourceTree();

    @TempDir
    private Path scratch;

    @Test
    void version_isThatOfTheHelmChart_andNamesTheCommit() throws IOException, InterruptedException {
        String line = tidemark("--version");

        assertThat(line).matches("tidemark \\S+ \\(commit ([0-9a-f]{12,}(, modified)?|unknown, built without git)\\)");
        String version = line.split(" ")[1];
        for (String chart : new String[] {"tidemark", "tidemark-cnpg"}) {
            assertThat(Files.readAllLines(ROOT.resolve("deploy/helm/" + chart + "/Chart.yaml")))
                    .contains("version: " + version, "appVersion: " + version);
        }
    }

    @Test
    void newManifest_namesTheBuild_andRecoverPyReadsIt() throws IOException, InterruptedException {
        assumeTrue(shell("/usr/bin/python3 -c 'import cryptography'").code() == 0, "needs: python3, cryptography");
        Path frozen = ROOT.resolve("it/src/test/resources/frozen");
        assertThat(shell("cp -R %1$s/repository %1$s/box.key . && chmod 600 box.key".formatted(frozen))
                        .code())
                .isZero();
        String configuration = Files.writeString(scratch.resolve("tidemark.yaml"), """
                cluster: { frozen: { data-directory: "%1$s/data" } }
                repository: { local: { directory: "%1$s/repository" } }
                keys: { memory: "%1$s", provider: { box: { file: "%1$s/box.key" } }, recipients: [{ provider: box }] }
                """.formatted(scratch))
                .toString();
        String data = scratch.resolve("data").toString();
        tidemark("restore", "--config", configuration, "--to", data, "--immediate", "--as-copy");
        assertThat(shell(frozen + "/fill-in data").code()).isZero();
        List<Path> before = manifests();

        tidemark("backup", "--config", configuration, "--from-directory", data);

        Path manifest = manifests().stream()
                .filter(one -> !before.contains(one))
                .findFirst()
                .orElseThrow();
        Launch.Ended read = shell("/usr/bin/python3 %s repository/frozen %s --key box.key --facts"
                .formatted(
                        ROOT.resolve("deploy/recover.py"),
                        scratch.resolve("repository/frozen").relativize(manifest)));
        assertThat(read.said()).contains("\"tool\":\"" + tidemark("--version") + "\"", "(commit ", "\"format\":2");
        assertThat(read.code()).isZero();
    }

    private List<Path> manifests() throws IOException {
        try (Stream<Path> all = Files.walk(scratch.resolve("repository"))) {
            return all.filter(file -> file.endsWith("manifest")).toList();
        }
    }

    private Launch.Ended shell(String script) throws IOException, InterruptedException {
        return Launch.of(Path.of("/bin/sh"), "-c", "cd \"$0\" && " + script, scratch.toString())
                .run();
    }

    private static String tidemark(String... arguments) throws IOException, InterruptedException {
        Launch.Ended ended =
                Launch.of(ROOT.resolve("deploy/bin/tidemark"), arguments).run();
        assertThat(ended.code()).as(ended.said()).isZero();
        return ended.said().strip();
    }
}
