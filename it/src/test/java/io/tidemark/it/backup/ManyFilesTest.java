package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The service backs up a cluster with very many files while Java sees 16 processors. At effort 100 these are 800 000 files. */
@ExtendWith(TestEnvironment.Provided.class)
final class ManyFilesTest {
    private static final int FILES = Effort.scaled(2_000, 800_000);
    private static final int IN_A_DIRECTORY = 20_000;

    @Test
    void scheduledBackup_ofVeryManyFiles_leavesTheServiceAlive_andARestoreHasEveryFile(TestEnvironment environment)
            throws Exception {
        assumeTrue(Effort.atLeast(2), "runs with -Dtidemark.effort=2 and above");
        try (Cluster cluster = Cluster.of(environment).withOwnProcesses()) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            for (int number = 0; number < FILES; number++) {
                Path file = server.dataDirectory().resolve(name(number));
                if (number % IN_A_DIRECTORY == 0) {
                    Files.createDirectories(file.getParent());
                }
                Files.writeString(file, content(number));
            }
            Product product = cluster.product()
                    .with(environment
                            .programs()
                            .with(Map.of(
                                    "TIDEMARK_KEYS__MEMORY",
                                    cluster.directory() + "/state",
                                    "TIDEMARK_JAVA_OPTS",
                                    "-XX:ActiveProcessorCount=16")));

            // The schedule's last date has always been missed, so the backup begins at once.
            Programs.Running service = product.start(
                    "daemon",
                    "--set=daemon.metrics=off",
                    "--set=cluster.prod.connection=" + cluster.connection(server),
                    "--set=cluster.prod.backup.schedule=0 0 1 1 *",
                    "--set=backup.checkpoint=fast");
            for (int seconds = 0; !hasManifest(cluster); seconds++) {
                assertThat(service.process().isAlive() && seconds < 3_600)
                        .as("the service takes the backup")
                        .isTrue();
                LockSupport.parkNanos(1_000_000_000);
            }
            Cluster.await(
                    server, () -> service.process().children().findAny().isEmpty(), "the backup's process has ended");
            cluster.run("daemon", "stop");
            assertThat(service.outcome(Duration.ofMinutes(1)).errors())
                    .contains("TM-SCH-002")
                    .doesNotContain("TM-SCH-003");

            Path copy = cluster.newDirectory("copy");
            Programs.Outcome restore = product.start("restore", "--to", copy.toString(), "--immediate")
                    .outcome(Duration.ofHours(1));
            assertThat(restore.exit()).as(restore.said()).isZero();
            for (int number = 0; number < FILES; number++) {
                assertThat(Files.readString(copy.resolve(name(number)))).isEqualTo(content(number));
            }
        }
    }

    private static String name(int number) {
        return "many/" + number / IN_A_DIRECTORY + "/file-" + number;
    }

    /** In a cluster with that many tables, many files are empty. */
    private static String content(int number) {
        return number % 2 == 0 ? "" : (number + "\n").repeat(1 + number % 7);
    }

    private static boolean hasManifest(Cluster cluster) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.directory().resolve("local"))) {
            return files.anyMatch(file -> file.endsWith("manifest"));
        } catch (UncheckedIOException renamedMeanwhile) {
            return false;
        }
    }
}
