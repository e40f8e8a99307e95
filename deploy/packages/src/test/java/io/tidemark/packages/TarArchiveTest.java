package io.tidemark.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Installs the tar archive on a system without Java, as docs/start/install.md says. */
final class TarArchiveTest {
    @Test
    void tarArchive_backsUpAndRestores_withNothingElseInstalled() throws IOException, InterruptedException {
        try (CleanSystem system = CleanSystem.start()) {
            assertThat(system.run("command -v java").code()).isNotZero();
            system.succeed("mkdir -p /opt/tidemark && tar -xzf " + CleanSystem.packaged(".tar.gz")
                    + " -C /opt/tidemark && ln -sfn $(ls /opt/tidemark) /opt/tidemark/current");
            String tidemark = "/opt/tidemark/current/bin/tidemark";
            assertThat(system.asPostgres("TIDEMARK_JAVA_OPTS=-Xlog:class+load " + tidemark + " archive-push --help"))
                    .as("the class-data archive fits where it is unpacked")
                    .contains("io.tidemark.pipeline.Main source: shared objects file");

            FirstSteps steps = new FirstSteps(system, tidemark);
            steps.archive();
            steps.backUpAndRestore();
        }
    }
}
