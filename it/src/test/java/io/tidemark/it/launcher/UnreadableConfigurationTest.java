package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.Shipped;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The host has a default configuration that only root may read. Only the commands of this test see it, in a mount namespace. */
@ExtendWith(TestEnvironment.Provided.class)
final class UnreadableConfigurationTest {
    private static final Path RECORDED =
            Path.of(System.getProperty("tidemark.root"), "crypto/src/test/resources/pg_tde/aes256");

    private Cluster cluster;

    @Test
    void tdeCommands_doWithoutTheDefaultFile_unlessTheyNeedIt(TestEnvironment environment) throws Exception {
        assumeTrue(Mounts.succeeds("unshare", "-m", "true"), "needs: mount, for which this is not root");
        try (Cluster made = Cluster.of(environment)) {
            cluster = made;
            Path file = Files.createFile(
                    Files.createDirectories(cluster.directory().resolve("etc/tidemark"))
                            .resolve("tidemark.yaml"),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            cluster.newDirectory("pg_tde");
            for (String name : List.of("keyring.per", "pg_tde/1664_providers", "pg_tde/wal_keys")) {
                cluster.newFile(name, Files.readAllBytes(RECORDED.resolve(name)));
            }

            Programs.Outcome keys = run("tde", "keys", "pg_tde", "--keyring", "keyring.per");

            assertThat(keys.exit()).as(keys.said()).isZero();
            assertThat(keys.said()).contains("without /etc/tidemark/tidemark.yaml");
            assertThat(run("tde", "checksums", ".").said()).contains("without /etc/tidemark/tidemark.yaml");
            assertThat(List.of(
                            run("tde", "keys", "pg_tde", "--key-provider", "ring=ours"),
                            run("tde", "keys", "pg_tde", "--config", file.toString())))
                    .allSatisfy(refused -> {
                        assertThat(refused.exit()).as(refused.said()).isEqualTo(2);
                        assertThat(refused.said()).contains("the configuration file cannot be read");
                    });
        }
    }

    private Programs.Outcome run(String... words) throws IOException, InterruptedException {
        List<String> tidemark =
                new ArrayList<>(List.of(cluster.product().launcher().toString()));
        tidemark.addAll(List.of(words));
        List<String> command = new ArrayList<>(List.of(
                "unshare", "-m", "sh", "-c", "mount -t overlay -o lowerdir=etc:/etc test /etc && exec \"$@\"", "sh"));
        command.addAll(cluster.programs().account().command(tidemark));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(cluster.directory().toFile())
                .redirectErrorStream(true);
        builder.environment().remove("TIDEMARK_CONFIG");
        builder.environment().put("TIDEMARK_JAVA", Shipped.java().toString());
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Programs.Outcome(command, process.waitFor(), said, "", Duration.ZERO);
    }
}
